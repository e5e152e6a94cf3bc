package dev.millrace.targets.crate;

import dev.millrace.config.CheckpointConfig;
import dev.millrace.config.ClusterConfig;
import dev.millrace.config.CollectionAddress;
import dev.millrace.config.CollectionNames;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.HttpConfig;
import dev.millrace.config.LimitsConfig;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.config.SourceConfig;
import dev.millrace.config.Variables;
import dev.millrace.json.JsonMode;
import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.settings.DatabaseLogin;
import dev.millrace.settings.IgnoredSetting;
import dev.millrace.settings.Secret;
import dev.millrace.settings.Values;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.CopyPlan.Snapshot;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.IgnoredUriParts;
import dev.millrace.source.mongo.MongoUri;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Configures a pipeline from one collection to one CrateDB table. It reads environment variables
 * with the names and defaults of the Python relay that {@code cdc-relay} replaces.
 */
final class CdcRelayReader {
  private static final String MONGO_URI = "MONGO_URI";
  private static final String SCHEMA = "CRATEDB_SCHEMA";
  private static final String USER = "CRATEDB_USERNAME";
  private static final String PASSWORD = "CRATEDB_PASSWORD";

  private final Map<String, String> environment;
  private final Variables variables;

  CdcRelayReader(Map<String, String> environment) {
    this.environment = environment;
    this.variables = new Variables(environment);
  }

  /**
   * Whether the variables configure {@code cdc-relay}. If {@code MONGO_URI} is set, they configure
   * the NATS connector instead.
   */
  static boolean isMeantBy(Map<String, String> environment) {
    Variables variables = new Variables(environment);
    return !variables.hasSecret(MONGO_URI)
        && variables.hasSecret(CollectionAddress.URL)
        && CdcRelay.CRATE_URLS.stream().anyMatch(variables::hasSecret);
  }

  ConfigResult read(CdcRelay relay) {
    CollectionAddress.faults(environment)
        .forEach(fault -> variables.fault(fault.key(), fault.found(), fault.expected()));
    Namespace collection = CollectionAddress.namespace(environment);
    Namespace positions = new Namespace(collection.database(), variables.positions());
    checkCollectionName(collection, positions);
    Secret uri =
        new Secret(
            variables
                .secret(CollectionAddress.URL)
                .map(CollectionAddress::connectionString)
                .orElse(""));
    List<CrateUrl> nodes = nodes();
    CrateTableAddress table = table(nodes);
    CrateTarget sink =
        new CrateTarget(
            nodes.stream().map(CrateUrl::node).toList(),
            login(nodes),
            table
                .schema()
                .or(() -> nodes.stream().flatMap(node -> node.schema().stream()).findFirst())
                .or(() -> ofToolkit(SCHEMA))
                .orElse(CrateType.DEFAULT_SCHEMA),
            new TableOptions(JsonMode.RELAXED, new TableName(table.name()), false, false),
            CrateObjects.DYNAMIC,
            OnMisfit.TEXT,
            relay.replacesTable() ? OnForeignTable.SET_ASIDE : OnForeignTable.REFUSE,
            variables.value(CdcRelay.NATIVE, Values::truth, "true or false"),
            Optional.empty());
    CopyPlan copy = Variables.copy(relay.snapshot(), true);
    CheckpointConfig.Source inSource = new CheckpointConfig.Source(positions);
    CheckpointConfig checkpoint =
        variables.text(Variables.POSITIONS).isPresent()
            ? inSource
            : CheckpointConfig.byDefault(sink, inSource);
    PipelineConfig pipeline =
        new PipelineConfig(
            CdcRelay.NAME + "." + collection,
            source(uri, collection),
            checkpoint,
            sink,
            LimitsConfig.DEFAULT,
            copy);
    HttpConfig http = variables.http();
    Optional<ClusterConfig> cluster = variables.cluster(1, CdcRelay.NAME, pipeline);
    if (!variables.faults().isEmpty()) {
      return new ConfigResult.Faulty(variables.faults());
    }
    reportIgnored(uri, collection, nodes, sink);
    return variables.reading(
        new MillraceConfig(
            List.of(pipeline),
            cluster,
            http,
            LogConfig.DEFAULT,
            List.of(
                describeRoute(uri, collection, sink, table),
                describeStart(relay.snapshot(), checkpoint))),
        others -> new CdcRelayReader(others).read(relay));
  }

  private void reportIgnored(
      Secret uri, Namespace collection, List<CrateUrl> nodes, CrateTarget sink) {
    IgnoredUriParts.of(
            uri.reveal(),
            collection.database()::equals,
            CollectionAddress.DATABASE,
            CollectionAddress.COLLECTION)
        .forEach(it -> variables.ignored(CollectionAddress.URL, it));
    List<String> keys = CdcRelay.CRATE_URLS.stream().filter(variables::hasSecret).toList();
    String used = keys.getFirst();
    nodes.forEach(node -> node.ignoredBy(sink).forEach(it -> variables.ignored(used, it)));
    keys.stream()
        .skip(1)
        .forEach(key ->
            variables.ignored(
                key, IgnoredSetting.because(used + " is set too", "Unset one of them")));
  }

  private static SourceConfig source(Secret uri, Namespace collection) {
    return new SourceConfig(
        uri,
        Optional.of(collection.database()),
        List.of(collection.collection()),
        Subset.ALL,
        EnumSet.allOf(Operation.class),
        FullDocument.LOOKUP,
        PreImage.OFF,
        new StartFrom.Now());
  }

  private void checkCollectionName(Namespace collection, Namespace positions) {
    String name = collection.collection();
    if (!CollectionNames.isValid(name, false) || NamePattern.isPattern(name)) {
      variables.fault(
          CollectionAddress.COLLECTION,
          Variables.quoted(name),
          "the name of one collection, without $ and *");
    } else if (collection.equals(positions)) {
      variables.fault(
          CollectionAddress.COLLECTION,
          Variables.quoted(name),
          "a collection other than the one that stores resume positions ("
              + Variables.POSITIONS
              + ")");
    }
  }

  private List<CrateUrl> nodes() {
    Optional<String> key = urlVariable();
    if (key.isEmpty()) {
      boolean isOfCloud =
          variables
              .text("CRATEDB_CLUSTER_ID")
              .or(() -> variables.text("CRATEDB_CLUSTER_NAME"))
              .isPresent();
      variables.fault(
          isOfCloud
              ? CdcRelay.TOOLKIT_URLS.getFirst()
              : CdcRelay.SQLALCHEMY_URL + " or CRATEDB_URL",
          "nothing",
          isOfCloud
              ? "the cluster's address, https://host:4200, because Millrace does not look up clusters in CrateDB Cloud"
              : CrateUrl.EXPECTED);
      return List.of();
    }
    return variables.addresses(
        key.get(), hasToolkitUrl() ? CrateUrl::parseOfToolkit : CrateUrl::parse, CrateUrl.EXPECTED);
  }

  private Optional<String> urlVariable() {
    return CdcRelay.CRATE_URLS.stream().filter(variables::hasSecret).findFirst();
  }

  private boolean hasToolkitUrl() {
    return urlVariable().filter(CdcRelay.TOOLKIT_URLS::contains).isPresent();
  }

  /**
   * Beside any other URL, the variable may be meant for another program, and must not move an
   * existing relay.
   */
  private Optional<String> ofToolkit(String key) {
    if (!hasToolkitUrl() && variables.hasSecret(key)) {
      variables.ignored(
          key,
          IgnoredSetting.because(
              "it applies only to CRATEDB_CLUSTER_URL", "Write its value into the URL"));
    }
    return hasToolkitUrl() ? variables.secret(key) : Optional.empty();
  }

  private Optional<DatabaseLogin> login(List<CrateUrl> nodes) {
    Optional<DatabaseLogin> ofUrl =
        nodes.stream().flatMap(node -> node.login().stream()).findFirst();
    return ofUrl
        .filter(it -> !it.password().reveal().isEmpty())
        .or(() ->
            ofUrl
                .map(DatabaseLogin::user)
                .or(() -> ofToolkit(USER))
                .map(user -> new DatabaseLogin(user, new Secret(ofToolkit(PASSWORD).orElse("")))));
  }

  private CrateTableAddress table(List<CrateUrl> nodes) {
    String name =
        nodes.stream()
            .flatMap(node -> node.table().stream())
            .findFirst()
            .orElse(CdcRelay.DEFAULT_TABLE);
    return variables
        .value(CdcRelay.TABLE, CrateTableAddress::parse, CrateTableAddress.EXPECTED)
        .orElse(new CrateTableAddress(Optional.empty(), name));
  }

  private static String describeRoute(
      Secret uri, Namespace collection, CrateTarget sink, CrateTableAddress table) {
    return "source: collection %s (MongoDB at %s); target: table %s (CrateDB at %s)"
        .formatted(
            collection,
            MongoUri.hosts(uri.reveal()),
            new CrateTableAddress(Optional.of(sink.schema()), table.name()),
            sink.nodes().getFirst().getAuthority());
  }

  private static String describeStart(Snapshot snapshot, CheckpointConfig checkpoint) {
    String start =
        switch (snapshot) {
          case INITIAL ->
              "Millrace takes a snapshot of the existing documents and delivers changes at the same time";
          case NEVER ->
              "Millrace takes no snapshot and delivers only changes made after its first start";
          case ONLY -> "Millrace takes a snapshot of the existing documents and then exits";
        };
    return "%s; later starts resume from the position stored in %s"
        .formatted(
            start, checkpoint instanceof CheckpointConfig.Source in ? in.namespace() : "CrateDB");
  }
}
