package dev.millrace.targets.nats;

import dev.millrace.config.CheckpointConfig;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.LimitsConfig;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.config.SourceConfig;
import dev.millrace.config.Variables;
import dev.millrace.config.VariablesProfile;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.settings.Secret;
import dev.millrace.settings.Values;
import dev.millrace.settings.Words;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.IgnoredUriParts;
import dev.millrace.source.mongo.MongoUri;
import dev.millrace.targets.nats.connection.StreamAddress;
import dev.millrace.targets.nats.message.MessageKinds;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Configures one pipeline from the environment variables of mongodb-nats-connector, so that
 * Millrace can replace that program. {@code docs/guides/from-nats-connector.md} lists the
 * differences.
 */
public final class ConnectorVariables implements VariablesProfile {
  private static final int DEFAULT_SIZE = 3;
  private static final String DEFAULT_STREAM = "cs";
  private static final String URI = "MONGO_URI";

  @Override
  public boolean isMeantBy(Map<String, String> environment) {
    return true;
  }

  @Override
  public boolean isDefault() {
    return true;
  }

  @Override
  public List<String> help() {
    return List.of(
        "NATS_SERVER_URL  NATS servers, separated by commas. Default: nats://127.0.0.1:4222.",
        "NATS_STREAM_NAME  Start of each subject, and the name of the pipeline and of a new stream. Default: cs.",
        "NATS_REPLICAS  Replicas of a new stream, 1 to 5. Default: 3 in a cluster if the account has no storage limit, otherwise 1.",
        "NATS_JS_DOMAIN  JetStream domain of the stream, if the server is a leaf node.",
        "NATS_TLS_CA  PEM file with the authority of the NATS server's certificate. Enables TLS.",
        "NATS_ON_MISFIT  If a document does not fit in a NATS message: stop, or dead_letter to set it aside and continue. Default: stop.");
  }

  @Override
  public List<String> example() {
    return List.of(
        "export MONGO_URI='mongodb://localhost:27017/shop?replicaSet=rs0'",
        "export NATS_SERVER_URL=nats://localhost:4222 MONGO_SNAPSHOT=true",
        "RAFT_CLUSTER_SIZE=1 ./millrace run");
  }

  @Override
  public ConfigResult read(Map<String, String> environment) {
    Variables variables = new Variables(environment);
    String uri = uri(variables);
    String database = MongoUri.database(uri).orElse("");
    IgnoredUriParts.of(uri, any -> true, URI, "MONGO_WATCH_COLLECTIONS")
        .forEach(it -> variables.ignored(URI, it));
    String stream =
        variables
            .value(
                "NATS_STREAM_NAME",
                ConnectorVariables::prefix,
                "the start of a subject, without spaces, * and >")
            .orElse(DEFAULT_STREAM);
    String name = StreamAddress.nameFor(stream);
    List<String> collections =
        variables.text("MONGO_WATCH_COLLECTIONS").map(Values::list).orElse(List.of());
    Set<Operation> operations = operations(variables);
    CopyPlan copy = copy(variables);
    PipelineConfig pipeline =
        new PipelineConfig(
            name,
            new SourceConfig(
                new Secret(uri),
                Optional.of(database),
                collections,
                Subset.ALL,
                operations,
                FullDocument.LOOKUP,
                PreImage.OFF,
                new StartFrom.Now()),
            new CheckpointConfig.Source(new Namespace(database, variables.positions())),
            target(variables, stream, new MessageKinds(collections, operations, copy.isOn())),
            LimitsConfig.DEFAULT,
            copy);
    return variables.reading(
        new MillraceConfig(
            List.of(pipeline),
            variables.cluster(DEFAULT_SIZE, name, pipeline),
            variables.http(),
            LogConfig.DEFAULT,
            List.of()),
        this::read);
  }

  private static NatsTarget target(Variables variables, String stream, MessageKinds kinds) {
    return new NatsTarget(
        servers(variables),
        stream,
        new NatsLogin.None(),
        variables
            .value("NATS_TLS_CA", NatsType::readableFile, NatsType.FILE)
            .map(ca -> new NatsTls(Optional.of(ca), Optional.empty(), Optional.empty())),
        /* databaseInSubject= */ false,
        JsonMode.RELAXED,
        variables
            .value("NATS_REPLICAS", NatsType.REPLICA_COUNTS, NatsType.REPLICA_COUNT)
            .map(OptionalInt::of)
            .orElseGet(OptionalInt::empty),
        misfits(variables),
        variables.value("NATS_JS_DOMAIN", Values::simpleName, NatsType.DOMAIN_NAME).orElse(""),
        kinds);
  }

  /** The connector uses the value only in subjects, so it may have several tokens. */
  private static Optional<String> prefix(String text) {
    boolean hasEmptyToken = List.of(text.split("\\.", -1)).contains("");
    return Values.simpleName(StreamAddress.nameFor(text))
        .filter(any -> !hasEmptyToken)
        .map(any -> text);
  }

  private static String uri(Variables variables) {
    String uri = variables.secret(URI).orElse("");
    if (uri.isEmpty() && variables.hasSecret(URI) && !variables.faults().isEmpty()) {
      // The file that should contain the URI was already reported as a problem. Do not also report
      // the URI as missing.
      return uri;
    }
    if (uri.isEmpty()) {
      variables.fault(
          URI, "nothing", MongoUri.EXPECTED + ", or a configuration file: millrace run file.yaml");
      return uri;
    }
    if (MongoUri.check(
            uri, MongoUri.EXPECTED, (found, expected) -> variables.fault(URI, found, expected))
        && MongoUri.database(uri).isEmpty()) {
      variables.fault(
          URI,
          "a connection string without a database",
          "the name of the database to follow after the host: mongodb://host:27017/database");
    }
    return uri;
  }

  private static Set<Operation> operations(Variables variables) {
    Set<Operation> operations = EnumSet.noneOf(Operation.class);
    for (String name :
        variables.text("MONGO_WATCH_OPERATIONS").map(Values::list).orElse(List.of())) {
      Values.operation(name)
          .ifPresentOrElse(
              operations::add,
              () ->
                  variables.fault(
                      "MONGO_WATCH_OPERATIONS", Variables.quoted(name), Values.OPERATION));
    }
    return operations.isEmpty()
        ? EnumSet.of(Operation.INSERT, Operation.UPDATE, Operation.REPLACE, Operation.DELETE)
        : operations;
  }

  private static List<Secret> servers(Variables variables) {
    List<Secret> servers =
        variables.addresses("NATS_SERVER_URL", NatsType::server, NatsType.SERVER);
    servers.stream()
        .flatMap(it -> NatsType.ignoredParts(it).stream())
        .forEach(it -> variables.ignored("NATS_SERVER_URL", it));
    return servers.isEmpty() ? List.of(new Secret(NatsType.DEFAULT_SERVER)) : servers;
  }

  /**
   * Snapshots and commit points are off by default, because consumers of mongodb-nats-connector do
   * not know these messages.
   */
  private static CopyPlan copy(Variables variables) {
    boolean takesSnapshots =
        variables.value("MONGO_SNAPSHOT", Values::truth, Values.TRUTH).orElse(false);
    return Variables.copy(
        takesSnapshots ? CopyPlan.Snapshot.INITIAL : CopyPlan.Snapshot.NEVER,
        variables.value("MONGO_COMMIT_POINTS", Values::truth, Values.TRUTH).orElse(false));
  }

  /**
   * By default a rejected document stops the pipeline, because consumers that know only change
   * events would not notice a dead letter.
   */
  private static MisfitPolicy misfits(Variables variables) {
    Words<MisfitPolicy> words = Words.of(MisfitPolicy.class);
    return variables
        .value("NATS_ON_MISFIT", words::named, words.expected())
        .orElse(MisfitPolicy.STOP);
  }
}
