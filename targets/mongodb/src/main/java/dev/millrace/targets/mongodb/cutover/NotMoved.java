package dev.millrace.targets.mongodb.cutover;

import com.mongodb.MongoCommandException;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.targets.mongodb.definitions.Definition;
import dev.millrace.targets.mongodb.definitions.SourceDefinitions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonInt32;

/**
 * Lists what a cut-over leaves in the source: users, roles, search indexes, and the collections and
 * databases outside the pipeline.
 */
final class NotMoved {
  private final SourceDefinitions source;
  private final String ownDatabase;
  private final List<String> lines = new ArrayList<>();

  private NotMoved(SourceDefinitions source, String ownDatabase) {
    this.source = source;
    this.ownDatabase = ownDatabase;
  }

  /**
   * @param moved the collections, views and time series that the cut-over moves
   */
  static List<String> list(SourceDefinitions source, String ownDatabase, List<Definition> moved) {
    NotMoved it = new NotMoved(source, ownDatabase);
    Set<String> databases =
        moved.stream()
            .map(one -> one.name().database())
            .collect(Collectors.toCollection(TreeSet::new));
    return SourceDefinitions.readSource(
        "what the source has beside its collections",
        () -> {
          it.accounts(databases);
          it.searchIndexes(moved);
          it.otherNames(
              databases, moved.stream().map(Definition::name).collect(Collectors.toSet()));
          return it.lines;
        });
  }

  private void accounts(Set<String> databases) {
    List<String> all = Stream.concat(Stream.of("admin", "$external"), databases.stream()).toList();
    for (String kind : List.of("users", "roles")) {
      List<String> names = new ArrayList<>();
      List<String> unknown = new ArrayList<>();
      for (String database : all) {
        try {
          source
              .client()
              .getDatabase(database)
              .runCommand(new BsonDocument(kind + "Info", new BsonInt32(1)), BsonDocument.class)
              .getArray(kind)
              .forEach(it -> names.add(it.asDocument().getString("_id").getValue()));
        } catch (MongoCommandException e) {
          MongoFailures.throwIfWorthRetrying(e);
          unknown.add(database);
        }
      }
      if (!unknown.isEmpty()) {
        names.add("Millrace may not list those of " + String.join(", ", unknown));
      }
      lines.add(kind + ": " + (names.isEmpty() ? "Millrace found none" : String.join(", ", names)));
    }
  }

  private void searchIndexes(List<Definition> moved) {
    List<String> names = new ArrayList<>();
    for (Definition each : moved) {
      if (each.kind() != Definition.Kind.COLLECTION) {
        continue;
      }
      try {
        source
            .collection(each.name())
            .listSearchIndexes(BsonDocument.class)
            .forEach(index -> names.add(index.getString("name").getValue() + " of " + each.name()));
      } catch (MongoCommandException e) {
        MongoFailures.throwIfWorthRetrying(e);
        names.add("the source does not list them (code %d)".formatted(e.getErrorCode()));
        break;
      }
    }
    lines.add(
        "search indexes: " + (names.isEmpty() ? "Millrace found none" : String.join(", ", names)));
  }

  private void otherNames(Set<String> databases, Set<Namespace> moved) {
    List<String> others = new ArrayList<>();
    for (String database : databases) {
      source.list(database).keySet().stream()
          .filter(name -> !moved.contains(name))
          .filter(name ->
              !name.collection().startsWith("system.") || name.collection().equals("system.js"))
          .forEach(name -> others.add(name.toString()));
    }
    add("collections outside the pipeline", others);
    // Without the option authorizedDatabases, which Atlas Free and Flex clusters refuse, a user who
    // may not list all databases still gets those that it may use.
    List<String> rest =
        MongoRefusals.preferred(
                "listDatabases",
                "the cut-over cannot name the databases that it does not move",
                () -> source.client().listDatabaseNames().into(new ArrayList<String>()))
            .orElseGet(() -> new ArrayList<>(List.of("Millrace may not list them")));
    rest.removeIf(name -> databases.contains(name) || Scope.isSystemDatabase(name));
    rest.remove(ownDatabase);
    add("databases outside the pipeline", rest);
  }

  private void add(String what, List<String> names) {
    if (!names.isEmpty()) {
      lines.add(what + ": " + String.join(", ", names));
    }
  }
}
