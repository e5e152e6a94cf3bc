package dev.millrace.conformance;

import com.mongodb.MongoNamespace;
import dev.millrace.conformance.Case.Contents;
import dev.millrace.conformance.Case.Entity;
import dev.millrace.conformance.Case.Events;
import dev.millrace.conformance.Case.Expected;
import dev.millrace.conformance.Case.Step;
import dev.millrace.conformance.Requirements.Alternative;
import dev.millrace.lab.Version;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonDocument;

/** The unified test format, version 1, as far as tests of retryable writes need it. */
final class UnifiedFormat implements TestFiles.Format {
  private final List<Entity> entities;
  private final List<Contents> data;

  /**
   * @param file the file's top-level fields, whose {@link #requirements} have been read
   */
  UnifiedFormat(Fields file) {
    if (!file.text("schemaVersion").startsWith("1.")) {
      throw new Fields.NotUnderstood("schemaVersion " + file.text("schemaVersion"));
    }
    file.find("description");
    // This field only defines YAML anchors.
    file.find("_yamlAnchors");
    this.entities = entities(file.documents("createEntities"));
    this.data = contents(file.documents("initialData"));
    file.finish();
  }

  /** Reads the requirements of a file or of a test. */
  static Requirements requirements(Fields of) {
    return requirements(of.parts("runOnRequirements"), "topologies");
  }

  /**
   * @param topologies the name of the field that lists the topologies
   */
  static Requirements requirements(List<Fields> alternatives, String topologies) {
    return Requirements.anyOf(
        alternatives.stream().map(each -> alternative(each, topologies)).toList());
  }

  private static Alternative alternative(Fields fields, String topologies) {
    return new Alternative(
        fields.findText("minServerVersion").map(Version::in),
        fields.findText("maxServerVersion").map(Version::in).map(UnifiedFormat::next),
        Set.copyOf(fields.texts(topologies)),
        fields.find("auth").map(value -> value.asBoolean().getValue()),
        fields.findText("serverless").filter("require"::equals).isPresent());
  }

  /** Turns an inclusive maximum version into an exclusive one. Patch 99 stands for all patches. */
  private static Version next(Version last) {
    return last.patch() == 99
        ? new Version(last.major(), last.minor() + 1, 0)
        : new Version(last.major(), last.minor(), last.patch() + 1);
  }

  private static List<Contents> contents(List<BsonDocument> collections) {
    return collections.stream()
        .map(each -> {
          Fields fields = new Fields("collection", each);
          MongoNamespace namespace =
              new MongoNamespace(fields.text("databaseName"), fields.text("collectionName"));
          Contents contents = new Contents(namespace, fields.documents("documents"));
          fields.finish();
          return contents;
        })
        .toList();
  }

  /** Reads the entities of a file or of the operation {@code createEntities}. */
  static List<Entity> entities(List<BsonDocument> documents) {
    return documents.stream().map(each -> entity(Fields.only("entity", each))).toList();
  }

  private static Entity entity(Fields fields) {
    String id = fields.text("id");
    Entity entity =
        switch (fields.of()) {
          case "client" -> client(id, fields);
          case "database" ->
              new Entity.Database(id, fields.text("client"), fields.text("databaseName"));
          case "collection" ->
              new Entity.Collection(
                  id, fields.text("database"), fields.text("collectionName"), w(fields));
          default -> throw new Fields.NotUnderstood("entity " + fields.of());
        };
    fields.finish();
    return entity;
  }

  private static Entity client(String id, Fields fields) {
    UriOptions options = UriOptions.of("uriOptions", fields.documentOrNone("uriOptions"));
    Set<String> observed = Set.copyOf(fields.texts("observeEvents"));
    observed.stream()
        .filter(kind -> !EventRecorder.KINDS.contains(kind))
        .findFirst()
        .ifPresent(kind -> {
          throw new Fields.NotUnderstood("observing " + kind);
        });
    return new Entity.Client(id, options, observed, fields.flag("useMultipleMongoses", false));
  }

  private static Optional<Integer> w(Fields collection) {
    Fields options =
        new Fields("collectionOptions", collection.documentOrNone("collectionOptions"));
    Fields concern = new Fields("writeConcern", options.documentOrNone("writeConcern"));
    options.finish();
    Optional<Integer> w = concern.find("w").map(value -> value.asNumber().intValue());
    concern.finish();
    return w;
  }

  @Override
  public Case read(Fields test) {
    return new Case(
        data,
        entities,
        test.documents("operations").stream().map(UnifiedFormat::step).toList(),
        test.documents("expectEvents").stream().map(UnifiedFormat::events).toList(),
        contents(test.documents("outcome")));
  }

  private static Step step(BsonDocument operation) {
    Fields fields = new Fields("operation", operation);
    Expected expected =
        fields
            .find("expectError")
            .<Expected>map(error -> new Expected.Failure(error.asDocument()))
            .or(() -> fields.find("expectResult").map(value -> new Expected.Result(value, false)))
            .orElseGet(Expected.Success::new);
    Step step =
        new Step(
            fields.text("name"),
            fields.text("object"),
            fields.documentOrNone("arguments"),
            expected);
    fields.finish();
    return step;
  }

  private static Events events(BsonDocument expected) {
    Fields fields = new Fields("expectEvents", expected);
    String type = fields.findText("eventType").orElse("command");
    if (!Set.of("command", "cmap").contains(type)) {
      throw new Fields.NotUnderstood("eventType " + type);
    }
    Events events =
        new Events(fields.text("client"), type.equals("cmap"), fields.documents("events"));
    fields.finish();
    return events;
  }
}
