package dev.millrace.source.mongo;

import com.mongodb.client.MongoClient;
import com.mongodb.client.model.Filters;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.options.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/** Lists the names in MongoDB, with which checks compare a pipeline's settings. */
final class SourceNames {
  private final MongoClient client;
  private final Scope scope;
  private final boolean hasViews;
  private @Nullable List<Namespace> existing;

  /**
   * @param hasViews whether the pipeline can read views and time series
   */
  SourceNames(MongoClient client, Scope scope, boolean hasViews) {
    this.client = client;
    this.scope = scope;
    this.hasViews = hasViews;
  }

  /** Returns nothing if the MongoDB user lacks a privilege for the request. */
  static <T> List<T> ifAllowed(Supplier<Stream<T>> request) {
    return MongoRefusals.preferred(
            "a look at the collections",
            "it cannot warn of settings that match nothing",
            () -> request.get().toList())
        .orElse(List.of());
  }

  /** The collections, views and time series, also in the databases that the pipeline leaves out. */
  List<Namespace> all() {
    return list(database -> !Scope.isSystemDatabase(database), Filters.empty());
  }

  /** What the pipeline's databases have, and it could read. MongoDB is asked only once. */
  List<Namespace> existing() {
    if (existing == null) {
      existing =
          list(
              scope::includesDatabase,
              hasViews ? Filters.empty() : Filters.eq("type", "collection"));
    }
    return existing;
  }

  private List<Namespace> list(Predicate<String> databases, Bson kinds) {
    String only = scope.database();
    List<Namespace> names = new ArrayList<>();
    for (String database :
        only != null ? List.of(only) : client.listDatabaseNames().into(new ArrayList<>())) {
      if (databases.test(database)) {
        client
            .getDatabase(database)
            .listCollectionNames()
            .authorizedCollections(true)
            .filter(kinds)
            .map(name -> new Namespace(database, name))
            .into(names);
      }
    }
    return names;
  }
}
