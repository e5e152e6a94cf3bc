package dev.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.settings.Secret;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.CopyPlan.HistoryLost;
import dev.millrace.source.CopyPlan.Snapshot;
import dev.millrace.source.StartFrom;
import dev.millrace.targets.crate.CrateTarget;
import dev.millrace.targets.nats.NatsTarget;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigVariablesTest {
  private static final String URI = "mongodb://root:hunter2@h1:27017/shop?authSource=admin";

  @Test
  void variablesNeedOnlyTheUri() {
    MillraceConfig config = valid(Map.of("MONGO_URI", URI));

    assertThat(config.http()).isEqualTo(new HttpConfig("0.0.0.0", 3000));
    PipelineConfig pipeline = config.pipelines().getFirst();
    assertThat(pipeline.name()).isEqualTo("cs");
    assertThat(pipeline.source().database()).contains("shop");
    assertThat(pipeline.source().collections()).isEmpty();
    assertThat(pipeline.source().operations())
        .containsExactlyInAnyOrder(
            Operation.INSERT, Operation.UPDATE, Operation.REPLACE, Operation.DELETE);
    assertThat(pipeline.source().start()).isInstanceOf(StartFrom.Now.class);
    assertThat(pipeline.checkpoint())
        .isEqualTo(new CheckpointConfig.Source(new Namespace("shop", "cs_resume_tokens")));
    assertThat(pipeline.limits()).isEqualTo(LimitsConfig.DEFAULT);
    assertThat(pipeline.copy())
        .isEqualTo(new CopyPlan(Snapshot.NEVER, 4, 32 << 20, false, HistoryLost.FAIL));
    NatsTarget nats = (NatsTarget) pipeline.target();
    assertThat(nats.servers()).containsExactly(new Secret("nats://127.0.0.1:4222"));
    assertThat(nats.stream()).isEqualTo("cs");
    assertThat(nats.databaseInSubject()).isFalse();
    assertThat(config.own()).containsExactly(new Namespace("shop", "cs_resume_tokens"));
  }

  @Test
  void readsEveryVariable() {
    MillraceConfig config =
        valid(
            Map.of(
                "MONGO_URI", URI,
                "MONGO_WATCH_COLLECTIONS", "orders_*, users,",
                "MONGO_WATCH_OPERATIONS", "insert,DELETE,dropDatabase",
                "MONGO_RESUME_TOKENS_COLLECTION", "tokens",
                "NATS_SERVER_URL", "nats://a:1,tls://b:2",
                "NATS_STREAM_NAME", "COLL",
                "HTTP_PORT", "0",
                "RAFT_CLUSTER_SIZE", "1"));

    PipelineConfig pipeline = config.pipelines().getFirst();
    assertThat(pipeline.name()).isEqualTo("COLL");
    assertThat(pipeline.source().collections()).containsExactly("orders_*", "users");
    assertThat(pipeline.source().operations())
        .containsExactlyInAnyOrder(Operation.INSERT, Operation.DELETE, Operation.DROP_DATABASE);
    assertThat(pipeline.checkpoint())
        .isEqualTo(new CheckpointConfig.Source(new Namespace("shop", "tokens")));
    assertThat(((NatsTarget) pipeline.target()).servers())
        .containsExactly(new Secret("nats://a:1"), new Secret("tls://b:2"));
    assertThat(config.http().port()).isZero();
    assertThat(config.notes()).isEmpty();
  }

  @Test
  void variablesEnableSnapshotAndCommitPoints() {
    MillraceConfig config =
        valid(
            Map.of(
                "MONGO_URI", URI,
                "MONGO_SNAPSHOT", "TRUE",
                "MONGO_COMMIT_POINTS", "true",
                "HTTP_TOKEN", "hunter2"));

    assertThat(config.pipelines().getFirst().copy())
        .isEqualTo(
            new CopyPlan(
                Snapshot.INITIAL, 4, 32 << 20, true, HistoryLost.RESNAPSHOT_UNLESS_RESTORED));
    assertThat(config.http().token()).contains(new Secret("hunter2"));
    assertThat(config.toString()).doesNotContain("hunter2");
    assertThat(
            faults(
                Map.of(
                    "MONGO_URI", URI,
                    "MONGO_SNAPSHOT", "initial",
                    "MONGO_COMMIT_POINTS", "1",
                    "HTTP_TOKEN", "hunter2 ü")))
        .extracting(ConfigProblem::key)
        .containsExactlyInAnyOrder("MONGO_SNAPSHOT", "MONGO_COMMIT_POINTS", "HTTP_TOKEN");
  }

  @Test
  void rejectedDocumentsStopThePipelineUnlessDeadLettersAreEnabled() {
    assertThat(misfits(Map.of("MONGO_URI", URI))).isEqualTo(MisfitPolicy.STOP);
    assertThat(misfits(Map.of("MONGO_URI", URI, "NATS_ON_MISFIT", "dead_letter")))
        .isEqualTo(MisfitPolicy.DEAD_LETTER);
    assertThat(faults(Map.of("MONGO_URI", URI, "NATS_ON_MISFIT", "skip")))
        .extracting(ConfigProblem::key)
        .containsExactly("NATS_ON_MISFIT");
  }

  @Test
  void leavesTheReplicasToMillraceUnlessTheyAreSet() {
    assertThat(nats(Map.of("MONGO_URI", URI)).replicas()).isEmpty();
    assertThat(nats(Map.of("MONGO_URI", URI, "NATS_REPLICAS", "5")).replicas()).hasValue(5);
    assertThat(faults(Map.of("MONGO_URI", URI, "NATS_REPLICAS", "0")))
        .extracting(ConfigProblem::key)
        .containsExactly("NATS_REPLICAS");
  }

  private static NatsTarget nats(Map<String, String> variables) {
    return (NatsTarget) valid(variables).pipelines().getFirst().target();
  }

  private static MisfitPolicy misfits(Map<String, String> variables) {
    return nats(variables).misfits();
  }

  @Test
  void emptyVariablesCountAsUnset() {
    MillraceConfig config =
        valid(Map.of("MONGO_URI", URI, "NATS_STREAM_NAME", "", "HTTP_PORT", " "));

    assertThat(config.pipelines().getFirst().name()).isEqualTo("cs");
    assertThat(config.http().port()).isEqualTo(3000);
  }

  @Test
  void threeInstancesAreTheDefaultAndOneRunsAlone() {
    ClusterConfig cluster = valid(Map.of("MONGO_URI", URI, "HOME", "/h")).cluster().orElseThrow();
    assertThat(cluster.size()).isEqualTo(3);
    assertThat(cluster.name()).isEqualTo("cs");
    assertThat(cluster.log()).isEqualTo(Path.of("/h/.cache/millrace/raft"));
    assertThat(cluster.registry().namespace()).isEqualTo(new Namespace("shop", "cs_resume_tokens"));
    assertThat(valid(Map.of("MONGO_URI", URI, "RAFT_CLUSTER_SIZE", "1")).cluster()).isEmpty();
  }

  @Test
  void rejectsAClusterOfTwoInstances() {
    assertThat(faults(Map.of("MONGO_URI", URI, "RAFT_CLUSTER_SIZE", "2")))
        .singleElement()
        .asString()
        .contains("from 3 to 9");
  }

  @Test
  void rejectsAUriWithoutADatabase() {
    assertThat(faults(Map.of("MONGO_URI", "mongodb://root:hunter2@h:27017/?replicaSet=rs0")))
        .singleElement()
        .asString()
        .contains("without a database")
        .doesNotContain("hunter2");
  }

  @Test
  void reportsAllInvalidVariablesAtOnceWithoutSecrets() {
    List<ConfigProblem> faults =
        faults(
            Map.of(
                "MONGO_URI", "mongodb://root:hunter2/x@h/shop",
                "MONGO_WATCH_OPERATIONS", "insert,upsert",
                "NATS_SERVER_URL", "http://u:hunter2@h",
                "NATS_STREAM_NAME", "a b",
                "HTTP_PORT", "70000",
                "RAFT_CLUSTER_SIZE", "many"));

    assertThat(faults)
        .extracting(ConfigProblem::key)
        .containsExactlyInAnyOrder(
            "MONGO_URI",
            "MONGO_WATCH_OPERATIONS",
            "NATS_SERVER_URL",
            "NATS_STREAM_NAME",
            "HTTP_PORT",
            "RAFT_CLUSTER_SIZE");
    assertThat(faults.toString()).doesNotContain("hunter2");
  }

  // The driver quotes what it stumbles over.
  @Test
  void hidesTheDriversMessageAboutAnInvalidUri() {
    assertThat(faults(Map.of("MONGO_URI", "mongodb://root:hun%Qter@h/shop")))
        .singleElement()
        .asString()
        .contains("percent-encoded")
        .doesNotContain("Q");
  }

  @Test
  void namesUriOptionsThatTheDriverWouldIgnore() {
    assertThat(faults(Map.of("MONGO_URI", "mongodb://h/shop?retryWrite=true")))
        .singleElement()
        .asString()
        .startsWith("MONGO_URI: found the option `retryWrite`")
        .endsWith("expected `retryWrites`");
  }

  private static MillraceConfig valid(Map<String, String> variables) {
    return ConfigFixture.valid(new ConfigReader(variables).variables());
  }

  private static List<ConfigProblem> faults(Map<String, String> variables) {
    return ConfigFixture.faults(new ConfigReader(variables).variables());
  }

  @Test
  void readsTheVariablesOfCdcRelayUnlessMongoUriIsSet() {
    Map<String, String> relay =
        Map.of("MONGODB_URL", "mongodb://localhost:27017", "CRATEDB_SQLALCHEMY_URL", "crate://");
    assertThat(valid(relay).pipelines().getFirst().target()).isInstanceOf(CrateTarget.class);
    Map<String, String> both = new HashMap<>(relay);
    both.put("MONGO_URI", "mongodb://h/shop");
    assertThat(valid(both).pipelines().getFirst().target()).isInstanceOf(NatsTarget.class);
    assertThat(faults(Map.of("MONGODB_URL", "mongodb://h")).toString()).contains("MONGO_URI");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "nats://hunter1,hunter2@h:4222",
        "hunter1,hunter2@h:4222",
        "nats://a:1,nats://hunter1,hunter2@b:2",
        "ann:pw@a:1,hunter1,hunter2@b:2"
      })
  void refusesALoginWithACommaWithoutShowingIt(String url) {
    List<ConfigProblem> faults = faults(Map.of("MONGO_URI", URI, "NATS_SERVER_URL", url));

    assertThat(faults).singleElement().asString().contains("%2C").doesNotContain("hunter");
  }

  @ParameterizedTest
  @ValueSource(strings = {"nats://t@a:1,t@b:2", "t@a:1,u@b:2", "nats://t%2Cu@a:1,nats://v@b:2"})
  void acceptsALoginForEachServer(String url) {
    MillraceConfig config = valid(Map.of("MONGO_URI", URI, "NATS_SERVER_URL", url));

    assertThat(((NatsTarget) config.pipelines().getFirst().target()).servers()).hasSize(2);
  }
}
