package dev.millrace.targets.crate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.config.CheckpointConfig;
import dev.millrace.config.ConfigProblem;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.HttpConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Namespace;
import dev.millrace.settings.DatabaseLogin;
import dev.millrace.settings.Secret;
import dev.millrace.source.CopyPlan.HistoryLost;
import dev.millrace.source.CopyPlan.Snapshot;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code cdc-relay} is told by variables; no server is asked. */
class CdcRelayConfigTest {
  private static final Map<String, String> NEEDED =
      Map.of("MONGODB_URL", "mongodb://localhost:27017", "CRATEDB_SQLALCHEMY_URL", "crate://");

  private static Map<String, String> with(String... more) {
    Map<String, String> variables = new HashMap<>(NEEDED);
    for (int i = 0; i < more.length; i += 2) {
      variables.put(more[i], more[i + 1]);
    }
    return variables;
  }

  private static MillraceConfig config(Map<String, String> variables, CdcRelay relay) {
    return ((ConfigResult.Valid) new CdcRelayReader(variables).read(relay)).config();
  }

  private static PipelineConfig pipeline(Map<String, String> variables) {
    return config(variables, CdcRelay.USUAL).pipelines().getFirst();
  }

  private static CrateTarget crate(Map<String, String> variables) {
    return (CrateTarget) pipeline(variables).target();
  }

  private static List<ConfigProblem> faults(Map<String, String> variables) {
    return ((ConfigResult.Faulty) new CdcRelayReader(variables).read(CdcRelay.USUAL)).problems();
  }

  @Test
  void reportsAnAddressThatContainsOnlyCommas() {
    assertThat(faults(with("CRATEDB_SQLALCHEMY_URL", " , ,")))
        .extracting(ConfigProblem::key)
        .containsExactly("CRATEDB_SQLALCHEMY_URL");
  }

  @Test
  void needsOnlyTwoAddresses() {
    MillraceConfig config = config(NEEDED, CdcRelay.USUAL);
    assertThat(config.http()).isEqualTo(new HttpConfig("0.0.0.0", 3000));
    PipelineConfig pipeline = config.pipelines().getFirst();
    assertThat(pipeline.name()).isEqualTo("cdc-relay.testdrive.data");
    assertThat(pipeline.source().database()).contains("testdrive");
    assertThat(pipeline.source().collections()).containsExactly("data");
    assertThat(pipeline.checkpoint())
        .isEqualTo(
            new CheckpointConfig.InSink(
                Optional.of(
                    new CheckpointConfig.Source(new Namespace("testdrive", "cs_resume_tokens")))));
    assertThat(pipeline.copy().snapshot()).isEqualTo(Snapshot.INITIAL);
    assertThat(pipeline.copy().historyLost()).isEqualTo(HistoryLost.RESNAPSHOT_UNLESS_RESTORED);
    assertThat(pipeline.target())
        .isEqualTo(
            new CrateTarget(
                List.of(URI.create("http://localhost:4200/")),
                Optional.empty(),
                "doc",
                new TableOptions(JsonMode.RELAXED, new TableName("cdc-testdrive"), false, false),
                CrateObjects.DYNAMIC,
                OnMisfit.TEXT));
    assertThat(config.notes())
        .first()
        .isEqualTo(
            "source: collection testdrive.data (MongoDB at localhost:27017); target: table \"doc\".\"cdc-testdrive\" (CrateDB at localhost:4200)");
  }

  @Test
  void readsEveryVariable() {
    MillraceConfig config =
        config(
            with(
                "MONGODB_URL", "mongodb://relay:hunter2@a:1,b:2/admin?replicaSet=rs0",
                "MONGODB_DATABASE", "shop",
                "MONGODB_COLLECTION", "orders.old",
                "CRATEDB_SQLALCHEMY_URL", "crate://ann:hunter3@h:4201/?schema=x&ssl=true",
                "CRATEDB_TABLE", "sales.Orders",
                "MONGO_RESUME_TOKENS_COLLECTION", "tokens",
                "HTTP_PORT", "0",
                "HTTP_TOKEN", "hunter4"),
            new CdcRelay(Snapshot.NEVER, true));
    PipelineConfig pipeline = config.pipelines().getFirst();
    assertThat(pipeline.name()).isEqualTo("cdc-relay.shop.orders.old");
    assertThat(pipeline.source().collections()).containsExactly("orders.old");
    assertThat(pipeline.checkpoint())
        .isEqualTo(new CheckpointConfig.Source(new Namespace("shop", "tokens")));
    assertThat(pipeline.copy().snapshot()).isEqualTo(Snapshot.NEVER);
    assertThat(pipeline.copy().historyLost()).isEqualTo(HistoryLost.FAIL);
    CrateTarget crate = (CrateTarget) pipeline.target();
    assertThat(crate.nodes()).containsExactly(URI.create("https://h:4201/"));
    assertThat(crate.login()).contains(new DatabaseLogin("ann", new Secret("hunter3")));
    assertThat(crate.schema()).isEqualTo("sales");
    assertThat(crate.tables().name()).isEqualTo(new TableName("Orders"));
    assertThat(crate.onForeignTable()).isEqualTo(OnForeignTable.SET_ASIDE);
    assertThat(config.http())
        .isEqualTo(new HttpConfig("0.0.0.0", 0, Optional.of(new Secret("hunter4"))));
    assertThat(config.notes().toString())
        .contains("MongoDB at a:1,b:2", "CrateDB at h:4201")
        .doesNotContain("hunter", "relay:", "ann");
  }

  @ParameterizedTest
  @CsvSource({
    "plain, doc, plain",
    "my_schema.plain, my_schema, plain",
    "'\"my.schema\".\"a \"\"b\"\"\"', my.schema, 'a \"b\"'",
    "Upper-Case, doc, Upper-Case",
  })
  void readsTableNamesAsInSqlStatements(String text, String schema, String name) {
    CrateTarget crate = crate(with("CRATEDB_TABLE", text));
    assertThat(crate.schema()).isEqualTo(schema);
    assertThat(crate.tables().name().template()).isEqualTo(name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a.b.c", ".a", "a.", "{collection}", "\"\"", "\"a"})
  void rejectsInvalidTableNames(String text) {
    assertThat(faults(with("CRATEDB_TABLE", text)))
        .singleElement()
        .satisfies(fault -> assertThat(fault.key()).isEqualTo("CRATEDB_TABLE"));
  }

  @ParameterizedTest
  @CsvSource({
    "crate://, http://localhost:4200/",
    "crate:///?schema=x, http://localhost:4200/",
    "crate://?ssl=true, https://localhost:4200/",
    "crate://crate@/, http://localhost:4200/",
    "crate://crate@localhost:4201, http://localhost:4201/",
  })
  void acceptsSqlAlchemyAddressesWithoutAHost(String url, String node) {
    assertThat(crate(with("CRATEDB_SQLALCHEMY_URL", url)).nodes())
        .containsExactly(URI.create(node));
  }

  @Test
  void acceptsSeveralNodesAndPrefersTheSqlAlchemyVariable() {
    Map<String, String> both = with("CRATEDB_URL", "http://a:1,http://b:2");
    assertThat(crate(both).nodes()).containsExactly(URI.create("http://localhost:4200/"));
    both.put("CRATEDB_SQLALCHEMY_URL", "");
    assertThat(crate(both).nodes())
        .containsExactly(URI.create("http://a:1/"), URI.create("http://b:2/"));
  }

  @Test
  void reportsAllErrorsAtOnceWithoutSecrets() {
    List<ConfigProblem> faults =
        faults(
            Map.of(
                "MONGODB_URL", "mongodb://u:hunter2@/",
                "MONGODB_DATABASE", "a b",
                "MONGODB_COLLECTION", "orders_*",
                "CRATEDB_SQLALCHEMY_URL", "postgresql://u:hunter2@h",
                "CRATEDB_TABLE", "a.b.c",
                "HTTP_PORT", "many",
                "HTTP_TOKEN", "hunter2 hunter2"));
    assertThat(faults)
        .extracting(ConfigProblem::key)
        .containsExactlyInAnyOrder(
            "MONGODB_URL",
            "MONGODB_DATABASE",
            "MONGODB_COLLECTION",
            "CRATEDB_SQLALCHEMY_URL",
            "CRATEDB_TABLE",
            "HTTP_PORT",
            "HTTP_TOKEN");
    assertThat(faults.toString()).doesNotContain("hunter2").contains("crate://host:4200");
    assertThat(faults(Map.of()).toString())
        .contains(
            "MONGODB_URL: found nothing", "CRATEDB_SQLALCHEMY_URL or CRATEDB_URL: found nothing");
    assertThat(faults(with("MONGODB_COLLECTION", "cs_resume_tokens"))).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mongodb+srv://u:hunter2@h.example/x",
        "mongodb://u:hunter2@h.example/?appName=a@b",
      })
  void logsTheSourceWithoutSecrets(String url) {
    assertThat(config(with("MONGODB_URL", url), CdcRelay.USUAL).notes().toString())
        .containsAnyOf("MongoDB at h.example)", "MongoDB at a hidden address)")
        .doesNotContain("hunter2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mongodb+srv://u:hunter2@hunter2@h.example",
        "mongodb+srv://u:hunter2/hunter2@h.example/",
        "mongodb+srv://u:hunter2?hunter2@h.example"
      })
  void refusesAnUnencodedPasswordWithoutShowingIt(String url) {
    assertThat(faults(with("MONGODB_URL", url)).toString())
        .contains("percent-encoded")
        .doesNotContain("hunter2");
  }

  @Test
  void refusesAPasswordWithACommaWithoutShowingIt() {
    assertThat(faults(with("CRATEDB_SQLALCHEMY_URL", "crate://ann:4711,hunter2@h:4200")))
        .singleElement()
        .asString()
        .contains("%2C")
        .doesNotContain("4711", "hunter2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"mongodb://h/shop", "mongodb://ann:pw@h/shop?replicaSet=rs0"})
  void asksForTheDatabaseOfANamedCollectionIfTheAddressHasOne(String url) {
    Map<String, String> variables = with("MONGODB_URL", url, "MONGODB_COLLECTION", "orders");
    assertThat(faults(variables))
        .singleElement()
        .asString()
        .contains("MONGODB_DATABASE", "shop", "testdrive");

    variables.put("MONGODB_DATABASE", "testdrive");
    assertThat(pipeline(variables).source().database()).contains("testdrive");
  }

  @ParameterizedTest
  @ValueSource(strings = {"mongodb://h", "mongodb://ann:pw@h/admin", "mongodb://h/testdrive"})
  void takesTheDefaultDatabaseIfTheAddressSuggestsNoOther(String url) {
    assertThat(pipeline(with("MONGODB_URL", url, "MONGODB_COLLECTION", "o")).source().database())
        .contains("testdrive");
  }

  @Test
  void readsTheAddressesAndVariablesOfTheToolkit() {
    Map<String, String> variables =
        Map.of(
            "MONGODB_URL",
            "mongodb+cdc://ann:p%40ss@db:1/shop/my%20orders?batch-size=5&direct=true&timeout=9",
            "CRATEDB_CLUSTER_URL",
            "https://crate:4200/sales/orders",
            "CRATEDB_USERNAME",
            "bob",
            "CRATEDB_PASSWORD",
            "secret",
            "CRATEDB_NATIVE",
            "true");
    assertThat(pipeline(variables).source().uri().reveal())
        .isEqualTo("mongodb://ann:p%40ss@db:1/?directConnection=true");
    assertThat(pipeline(variables).name()).isEqualTo("cdc-relay.shop.my orders");
    assertThat(crate(variables))
        .extracting(
            CrateTarget::schema, it -> it.tables().name().template(), CrateTarget::nativeSetting)
        .containsExactly("sales", "orders", Optional.of(true));
    assertThat(crate(variables).login()).contains(new DatabaseLogin("bob", new Secret("secret")));
  }

  @Test
  void theSchemaOfTheToolkitMovesNoRelayWithAnotherUrl() {
    assertThat(crate(with("CRATEDB_SCHEMA", "sales")).schema()).isEqualTo("doc");
    assertThat(
            crate(
                    with(
                        "CRATEDB_SCHEMA",
                        "sales",
                        "CRATEDB_SQLALCHEMY_URL",
                        "",
                        "CRATEDB_CLUSTER_URL",
                        "crate://"))
                .schema())
        .isEqualTo("sales");
  }

  @Test
  void refusesTwoCollectionsAndAClusterWithoutAnAddress() {
    assertThat(
            faults(
                Map.of(
                    "MONGODB_URL",
                    "mongodb+cdc://db/shop/orders",
                    "MONGODB_COLLECTION",
                    "users",
                    "CRATEDB_CLUSTER_NAME",
                    "mine")))
        .extracting(ConfigProblem::key)
        .containsExactly("MONGODB_COLLECTION", "CRATEDB_CLUSTER_URL");
  }
}
