package dev.millrace.source.mongo.scan;

import com.mongodb.client.MongoClient;
import dev.millrace.model.Namespace;
import dev.millrace.source.Subset;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;

/** Finds the collections whose projections a scanned view could bypass. */
public final class ViewInputs {
  private ViewInputs() {}

  /**
   * Returns what a view reads; empty if the name is not a view. If the user may not see the
   * definition, the view could read anything, so each name in the projections' rules counts. The
   * view's own name then stands for the collections without a rule.
   */
  public static Optional<Set<Namespace>> of(MongoClient client, Namespace name, Subset subset) {
    Map<String, Definition> database =
        DatabaseListing.of(client, name.database(), new BsonDocument()).byName();
    Definition view = database.get(name.collection());
    if (view == null || !view.type().equals("view")) {
      return Optional.empty();
    }
    Stream<Namespace> inputs =
        view.inputs(database).stream().map(it -> new Namespace(name.database(), it));
    Stream<Namespace> possible =
        view.isNameOnly()
            ? subset.rules().stream().map(it -> Namespace.parse(it.collections()))
            : Stream.empty();
    return Optional.of(Stream.concat(inputs, possible).collect(Collectors.toSet()));
  }
}
