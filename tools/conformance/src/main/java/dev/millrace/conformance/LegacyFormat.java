package dev.millrace.conformance;

import com.mongodb.MongoNamespace;
import dev.millrace.conformance.Case.Contents;
import dev.millrace.conformance.Case.Entity;
import dev.millrace.conformance.Case.Expected;
import dev.millrace.conformance.Case.Step;
import dev.millrace.conformance.Requirements.Alternative;
import dev.millrace.lab.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * The format of 2018, and the same with {@code runOn} and error labels as of 2019: one collection,
 * one fail point, one operation, one outcome.
 */
final class LegacyFormat implements TestFiles.Format {
  private static final MongoNamespace NAMESPACE = new MongoNamespace(Deployment.DATABASE, "cases");
  private static final String CLIENT = "client";
  private static final String COLLECTION = "collection";

  private final List<BsonDocument> data;

  /**
   * @param file the file's top-level fields, whose {@link #requirements} have been read
   */
  LegacyFormat(Fields file) {
    this.data = file.documents("data");
    file.finish();
  }

  static Requirements requirements(Fields file) {
    return file.has("runOn")
        ? UnifiedFormat.requirements(file.parts("runOn"), "topology")
        : Requirements.anyOf(List.of(replicaSet(file)));
  }

  /** Files of 2018 name no topology, but their description requires a replica set. */
  private static Alternative replicaSet(Fields file) {
    return new Alternative(
        file.findText("minServerVersion").map(Version::in),
        file.findText("maxServerVersion").map(Version::in),
        Set.of("replicaset"),
        Optional.empty(),
        false);
  }

  @Override
  public Case read(Fields test) {
    boolean many = test.flag("useMultipleMongoses", false);
    UriOptions options = UriOptions.of("clientOptions", test.documentOrNone("clientOptions"));
    Entity.Client client = new Entity.Client(CLIENT, options, Set.of(), many);
    List<Step> steps = new ArrayList<>();
    test.find("failPoint").ifPresent(point -> steps.add(failPoint(point)));
    Fields outcome = new Fields("outcome", test.document("outcome"));
    steps.add(operation(new Fields("operation", test.document("operation")), outcome));
    List<Contents> after = outcome.find("collection").map(LegacyFormat::contents).stream().toList();
    outcome.finish();
    return new Case(
        List.of(new Contents(NAMESPACE, data)),
        List.of(
            client,
            new Entity.Database("database", CLIENT, NAMESPACE.getDatabaseName()),
            new Entity.Collection(
                COLLECTION, "database", NAMESPACE.getCollectionName(), Optional.empty())),
        steps,
        List.of(),
        after);
  }

  private static Step failPoint(BsonValue point) {
    BsonDocument arguments =
        new BsonDocument("client", new BsonString(CLIENT)).append("failPoint", point);
    return new Step("failPoint", Entities.RUNNER, arguments, new Expected.Success());
  }

  private static Contents contents(BsonValue collection) {
    Fields fields = new Fields("collection", collection.asDocument());
    Contents contents = new Contents(NAMESPACE, fields.documents("data"));
    fields.finish();
    return contents;
  }

  private static Step operation(Fields operation, Fields outcome) {
    String name = operation.text("name");
    BsonDocument arguments = operation.document("arguments").clone();
    operation.finish();
    BsonValue options = arguments.remove("options");
    if (options != null) {
      arguments.putAll(options.asDocument());
    }
    if (arguments.containsKey("requests")) {
      BsonArray requests = new BsonArray();
      arguments.getArray("requests").forEach(request -> requests.add(request(request)));
      arguments.put("requests", requests);
    }
    return new Step(name, COLLECTION, arguments, expected(name, outcome));
  }

  private static BsonDocument request(BsonValue named) {
    Fields request = new Fields("request", named.asDocument());
    BsonDocument result = new BsonDocument(request.text("name"), request.document("arguments"));
    request.finish();
    return result;
  }

  private static Expected expected(String operation, Fields outcome) {
    Optional<BsonValue> result = outcome.find("result");
    if (!outcome.flag("error", false)) {
      // These operations return a stored document, which must match exactly.
      boolean exact = operation.startsWith("findOneAnd");
      return result
          .<Expected>map(value -> new Expected.Result(value, exact))
          .orElseGet(Expected.Success::new);
    }
    BsonDocument properties = new BsonDocument("isError", BsonBoolean.TRUE);
    result
        .map(BsonValue::asDocument)
        .ifPresent(value -> {
          boolean labels = value.keySet().stream().allMatch(key -> key.startsWith("errorLabels"));
          if (labels) {
            properties.putAll(value);
          } else {
            properties.append("expectResult", value);
          }
        });
    return new Expected.Failure(properties);
  }
}
