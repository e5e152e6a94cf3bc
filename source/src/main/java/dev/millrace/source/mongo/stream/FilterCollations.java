package dev.millrace.source.mongo.stream;

import com.mongodb.MongoCommandException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.model.Filters;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.protocol.QueryExpression;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.bson.conversions.Bson;
import org.jspecify.annotations.Nullable;

/**
 * Finds collections whose collation a filter depends on. A query uses that collation, but a change
 * stream compares text byte by byte, so snapshot and stream would select different documents.
 */
public final class FilterCollations {
  private static final String CODE = "MR-FILTER-COLLATION";

  private final MongoClient client;
  private final Scope scope;
  private final Subset subset;

  public FilterCollations(MongoClient client, MongoSourceOptions options) {
    this.client = client;
    this.scope = options.scope();
    this.subset = options.subset();
  }

  /** Throws if the filter of any collection depends on its collation. */
  public void checkAll() {
    if (Stream.concat(Stream.of(subset), subset.rules().stream().map(Subset.Rule::subset))
        .anyMatch(it -> QueryExpression.comparesText(it.filter()))) {
      refuse(withCollation(scope.database(), Filters.empty()));
    }
  }

  /** As {@link #checkAll}, for one collection. */
  void check(Namespace name) {
    if (scope.includes(name) && comparesText(name)) {
      refuse(withCollation(name.database(), Filters.eq("name", name.collection())));
    }
  }

  /**
   * Warns of filters with {@code $expr} on collections with a collation. That is no error, because
   * only the documents show whether the expression compares text.
   */
  public List<Finding> ofExpressions() {
    if (!subset.filtersAny()) {
      return List.of();
    }
    return withCollation(scope.database(), Filters.empty()).stream()
        .filter(name -> subset.of(name).filter().toJson().contains("\"$expr\""))
        .map(name ->
            Warning.of(
                    CODE,
                    "the target can get the wrong documents of {collection} if the $expr of its filter compares text, because a change stream ignores the collection's collation: use $regexMatch for text",
                    name)
                .finding())
        .toList();
  }

  private boolean comparesText(Namespace name) {
    return QueryExpression.comparesText(subset.of(name).filter());
  }

  private void refuse(List<Namespace> collated) {
    List<String> names =
        collated.stream().filter(this::comparesText).map(Namespace::toString).toList();
    if (!names.isEmpty()) {
      throw Failure.fatal(
          CODE,
          "the filter of %s compares text, but a change stream cannot use the collection's collation: test the text with $regex, such as {status: {$regex: '^paid$', $options: i}}"
              .formatted(String.join(", ", names)));
    }
  }

  /**
   * Lists the collections that have a collation. A missing privilege is ignored, because the
   * pipeline then takes no snapshots that could differ from the stream.
   */
  private List<Namespace> withCollation(@Nullable String only, Bson names) {
    List<Namespace> found = new ArrayList<>();
    try {
      for (String database :
          only != null ? List.of(only) : client.listDatabaseNames().into(new ArrayList<>())) {
        if (scope.includesDatabase(database)) {
          client
              .getDatabase(database)
              .listCollections()
              .filter(
                  Filters.and(
                      names, Filters.eq("type", "collection"), Filters.exists("options.collation")))
              .map(info -> new Namespace(database, info.getString("name")))
              .into(found);
        }
      }
    } catch (MongoCommandException notAllowed) {
      MongoRefusals.doWithout(
          notAllowed, "listCollections", "it cannot check the filter against collations");
    }
    return found.stream().filter(scope::includes).sorted().toList();
  }
}
