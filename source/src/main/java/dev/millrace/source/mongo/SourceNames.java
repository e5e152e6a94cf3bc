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

/** Lists the source's collections, so that a check can find settings that match none of them. */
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

  /** Returns an empty list if MongoDB rejects the request. Throws if a retry may help. */
  static <T> List<T> ifAllowed(Supplier<Stream<T>> request) {
    return MongoRefusals.preferred(
            "a look at the collections",
            "it cannot warn of settings that match nothing",
            () -> request.get().toList())
        .orElse(List.of());
  }

  /**
   * Lists collections, views and time series. For a pipeline of several databases, that includes
   * the databases that it leaves out.
   */
  List<Namespace> all() {
    return list(database -> !Scope.isSystemDatabase(database), Filters.empty());
  }

  /**
   * Lists the collections of the pipeline's databases, and their views and time series if the
   * pipeline can read those. Later calls return the first call's result.
   */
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
