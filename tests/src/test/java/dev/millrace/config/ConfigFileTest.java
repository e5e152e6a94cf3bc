package dev.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.settings.Secret;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.nats.NatsLogin;
import dev.millrace.targets.nats.NatsTarget;
import dev.millrace.targets.nats.message.MessageKinds;
import dev.millrace.targets.sqlite.SqliteTarget;
import dev.millrace.targets.stdout.StdoutTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.bson.BsonTimestamp;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The file as a whole. */
class ConfigFileTest extends ConfigFixture {
  private static final String URI = "mongodb://root:hunter2@h1:27017/shop?authSource=admin";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          type: sqlite, file: a.db                 | {}             | 100
          type: mongodb, uri: "mongodb://other/b"  | {}             | 100
          type: nats                               | {}             | 0
          type: stdout                             | {}             | 0
          type: sqlite, file: a.db                 | {gather: 0}    | 0
          type: nats                               | {gather: 20ms} | 20
          type: sqlite, file: a.db, soft_deletes: true                | {} | 0
          type: sqlite, file: a.db, on_drop: keep                     | {} | 0
          type: sqlite, file: a.db, collections: {a: {history: true}} | {} | 0
          """)
  void gathersAsTheTargetPrefersUnlessItIsSet(String sink, String limits, long millis)
      throws IOException {
    PipelineConfig pipeline =
        one(
            "pipelines: [{name: a, source: {uri: 'mongodb://h/shop'}, sink: {%s}, limits: %s}]"
                .formatted(sink, limits));

    assertThat(pipeline.gather()).hasMillis(millis);
  }

  @Test
  void minimalFileIsValid() throws IOException {
    PipelineConfig pipeline =
        one(
            """
            pipelines:
              - name: orders
                source: {uri: "mongodb://h/shop"}
                sink: {type: nats}
            """);

    assertThat(pipeline.source())
        .isEqualTo(
            new SourceConfig(
                new Secret("mongodb://h/shop"),
                Optional.of("shop"),
                List.of(),
                Subset.ALL,
                EnumSet.allOf(Operation.class),
                FullDocument.LOOKUP,
                PreImage.OFF,
                new StartFrom.Now()));
    assertThat(pipeline.checkpoint())
        .isEqualTo(new CheckpointConfig.Source(new Namespace("shop", "cs_resume_tokens")));
    assertThat(pipeline.target())
        .isEqualTo(
            new NatsTarget(
                List.of(new Secret("nats://127.0.0.1:4222")),
                "orders",
                new NatsLogin.None(),
                Optional.empty(),
                false,
                JsonMode.RELAXED,
                OptionalInt.empty(),
                MisfitPolicy.DEAD_LETTER,
                "",
                MessageKinds.ALL));
    assertThat(pipeline.limits()).isEqualTo(LimitsConfig.DEFAULT);
  }

  @Test
  void readsEveryKeyOfAFile() throws IOException {
    Path ca = Files.writeString(folder.resolve("ca.pem"), "x");
    MillraceConfig config =
        valid(
            """
            http: {host: 0.0.0.0, port: "${PORT:3100}"}
            log: {format: json, level: debug}
            pipelines:
              - name: a
                source:
                  uri: ${URI}
                  database: other
                  collections: [orders_*, users]
                  operations: [insert, drop]
                  full_document: post_image_when_available
                  pre_images: required
                  start: {time: 2026-01-01T00:00:00Z}
                checkpoint: {store: source, database: x, collection: y}
                sink:
                  type: nats
                  urls: ["nats://a:1", "nats://b:2"]
                  stream: S
                  user: u
                  password: ${PASSWORD}
                  tls: {ca: %s}
                  json: canonical
                  replicas: 3
                  on_misfit: stop
                limits: {read_ahead: 1MiB, save_every: PT2S, stop_within: 1m}
              - name: b
                source:
                  uri: mongodb://h/
                  databases: all
                  collections: shop.*, crm.users
                  full_document: delta
                  pre_images: off
                  start: {token: 826B0182B1000000022B0229296E04}
                checkpoint: file:/var/lib/b.db
                sink: {type: nats, token: t}
              - name: c
                source: {uri: "mongodb://h/c", start: {time: 1700000000}}
                sink: {type: sqlite, file: c.db, on_drop: keep, soft_deletes: true}
              - name: d
                source: {uri: "mongodb://h/d", start: now}
                sink: {type: stdout, json: canonical}
            """
                .formatted(ca),
            Map.of("URI", URI, "PASSWORD", "hunter2"));

    assertThat(config.http()).isEqualTo(new HttpConfig("0.0.0.0", 3100));
    assertThat(config.log()).isEqualTo(new LogConfig(LogConfig.Format.JSON, LogConfig.Level.DEBUG));
    PipelineConfig a = config.pipelines().get(0);
    assertThat(a.source().database()).contains("other");
    assertThat(a.source().operations()).containsExactlyInAnyOrder(Operation.INSERT, Operation.DROP);
    assertThat(a.source().fullDocument()).isEqualTo(FullDocument.POST_IMAGE_WHEN_AVAILABLE);
    assertThat(a.source().preImage()).isEqualTo(PreImage.REQUIRED);
    assertThat(a.source().start()).isEqualTo(new StartFrom.At(new BsonTimestamp(1_767_225_600, 1)));
    assertThat(a.checkpoint()).isEqualTo(new CheckpointConfig.Source(new Namespace("x", "y")));
    assertThat(a.limits())
        .isEqualTo(
            new LimitsConfig(
                1 << 20,
                16L << 20,
                Duration.ofSeconds(2),
                Duration.ofMinutes(1),
                Optional.empty(),
                true,
                false));
    NatsTarget nats = (NatsTarget) a.target();
    assertThat(nats.login()).isEqualTo(new NatsLogin.UserPassword("u", new Secret("hunter2")));
    assertThat(nats.tls().orElseThrow().ca()).contains(ca);
    assertThat(nats.json()).isEqualTo(JsonMode.CANONICAL);
    assertThat(nats.replicas()).hasValue(3);
    assertThat(nats.misfits()).isEqualTo(MisfitPolicy.STOP);

    PipelineConfig b = config.pipelines().get(1);
    assertThat(b.source().database()).isEmpty();
    assertThat(b.source().collections()).containsExactly("shop.*", "crm.users");
    assertThat(b.source().start()).isInstanceOf(StartFrom.After.class);
    assertThat(b.checkpoint()).isEqualTo(new CheckpointConfig.File(Path.of("/var/lib/b.db")));
    assertThat(((NatsTarget) b.target()).databaseInSubject()).isTrue();
    assertThat(((NatsTarget) b.target()).login()).isEqualTo(new NatsLogin.Token(new Secret("t")));

    PipelineConfig c = config.pipelines().get(2);
    assertThat(c.target())
        .isEqualTo(
            new SqliteTarget(
                Path.of("c.db"),
                new TableOptions(JsonMode.RELAXED, TableName.OF_COLLECTION, true, true)
                    .with(ColumnOptions.USUAL)));
    assertThat(c.checkpoint()).isEqualTo(new CheckpointConfig.InSink());
    assertThat(c.source().start()).isEqualTo(new StartFrom.At(new BsonTimestamp(1_700_000_000, 1)));
    assertThat(config.pipelines().get(3).target()).isEqualTo(new StdoutTarget(JsonMode.CANONICAL));
    assertThat(config.own())
        .containsExactly(new Namespace("x", "y"), new Namespace("d", "cs_resume_tokens"));
    assertThat(config.toString()).doesNotContain("hunter2");
  }

  @Test
  void readsTheTokenFromTheEnvironmentIfTheFileHasNone() throws IOException {
    String yaml = "pipelines: [{name: a, source: {uri: 'mongodb://h/a'}, sink: {type: stdout}}]";

    assertThat(valid(yaml, Map.of("HTTP_TOKEN", "hunter2")).http().token())
        .contains(new Secret("hunter2"));
    assertThat(valid(yaml, Map.of("HTTP_TOKEN", "")).http().token()).isEmpty();
  }

  @Test
  void pipelineOfADeploymentStoresItsPositionInASeparateDatabase() throws IOException {
    PipelineConfig pipeline =
        one(
            """
            pipelines:
              - name: all
                source: {uri: "mongodb://h/", databases: "*"}
                sink: {type: stdout}
            """);

    assertThat(pipeline.checkpoint())
        .isEqualTo(new CheckpointConfig.Source(new Namespace("millrace", "cs_resume_tokens")));
  }

  @Test
  void reportsAllErrorsOfAFileAtOnceWithTheirKeys() throws IOException {
    List<ConfigProblem> faults =
        faults(
            """
            http: {port: high}
            log: {level: loud}
            pipelines:
              - name: Orders
                source:
                  uri: ${NOWHERE}
                  databases: all
                  collections: [users]
                  operation: [insert]
                  start: {time: soon}
                checkpoint: sink
                sink: {type: nats, password: hunter2, file: x.db, replicas: 9}
                limits: {save_every: 300}
              - name: b
                source: {uri: "mongodb://h/b", full_document: delta}
                sink: {type: sqlite}
              - name: c
                sink: {typ: stdout}
            extra: 1
            """);

    assertThat(faults)
        .extracting(ConfigProblem::key)
        .containsExactlyInAnyOrder(
            "http.port",
            "log.level",
            "pipelines[0].name",
            "pipelines[0].source.uri",
            "pipelines[0].source.collections[0]",
            "pipelines[0].source.operation",
            "pipelines[0].source.start.time",
            "pipelines[0].checkpoint",
            "pipelines[0].sink.user",
            "pipelines[0].sink.file",
            "pipelines[0].sink.replicas",
            "pipelines[0].limits.save_every",
            "pipelines[1].sink.file",
            "pipelines[2].source",
            "pipelines[2].sink.type",
            "extra");
    assertThat(faults.toString())
        .contains("a reference to environment variable NOWHERE, which is not set")
        .contains("operations (did you mean this key?)")
        .contains("a key that this type does not have")
        .contains("this target cannot store the resume position")
        .doesNotContain("hunter2");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          type: postgres, url: "postgresql://h/d", schema: "{database}"            | schema
          type: postgres, url: "postgresql://h/d", records_schema: "m_{database}"  | records_schema
          type: sqlite, file: "{tenant}.db"                                        | file
          type: crate, url: "http://h:4200", schema: "{database}"                  | schema
          type: iceberg, warehouse: "lake/{database}"                              | warehouse
          type: nats, stream: "{database}"                                         | stream
          type: mongodb, uri: "mongodb://other", database: "{database}"            | database
          type: mongodb, uri: "mongodb://other", namespaces: {a: "old_{database}"} | namespaces.a
          type: opensearch, url: "opensearch://h", indexes: {a: "{database}"}      | indexes.a
          """)
  void refusesAPlaceholderThatWouldBeTakenLiterally(String sink, String key) throws IOException {
    assertThat(
            faults(
                "pipelines: [{name: a, source: {uri: 'mongodb://h/shop'}, sink: {%s}}]"
                    .formatted(sink)))
        .singleElement()
        .satisfies(it -> assertThat(it.key()).isEqualTo("pipelines[0].sink." + key))
        .satisfies(it -> assertThat(it.found()).contains("placeholder"));
  }

  @Test
  void suggestsTheNearestKeyForAMisspelledOne() throws IOException {
    assertThat(
            faults(
                """
                pipelnies: []
                """))
        .extracting(ConfigProblem::expected)
        .anyMatch(expected -> expected.startsWith("pipelines (did you mean"));
  }

  @Test
  void rejectsTwoPipelinesWithTheSameNameOrStream() throws IOException {
    assertThat(
            faults(
                """
                pipelines:
                  - {name: a, source: {uri: "mongodb://h/a"}, sink: {type: nats, stream: s}}
                  - {name: a, source: {uri: "mongodb://h/b"}, sink: {type: nats, stream: s}}
                """))
        .extracting(ConfigProblem::key)
        .containsExactly("pipelines[1].name", "pipelines[1].sink.stream");
  }

  @Test
  void resolvesReferencesWithDefaultsAndKeepsEscapedOnes() throws IOException {
    PipelineConfig pipeline =
        one(
            """
            pipelines:
              - name: a
                source: {uri: "mongodb://${USER:me}:${PW}@h/a", collections: "${COLLECTIONS}"}
                sink: {type: stdout}
            """,
            Map.of("PW", "hunter2", "COLLECTIONS", "one, two", "USER", ""));

    assertThat(pipeline.source().uri().reveal()).isEqualTo("mongodb://me:hunter2@h/a");
    assertThat(pipeline.source().collections()).containsExactly("one", "two");
    assertThat(new VariableReferences(Map.of()).resolve("a$${x}"))
        .isEqualTo(new VariableReferences.Resolved.Text("a${x}"));
  }

  @Test
  void reportsInvalidYamlOnlyByItsLocation() throws IOException {
    assertThat(faults("pipelines:\n  - name: a\n   password: *hunter2\n"))
        .singleElement()
        .asString()
        .contains("line 3")
        .doesNotContain("hunter2");
    assertThat(faults("http: {port: 1}\nhttp: {port: 2}\n")).isNotEmpty();
    assertThat(faults("")).isNotEmpty();
    assertThat(faults("- a")).isNotEmpty();
  }

  @Test
  void reportsAMissingFile() {
    ConfigResult reading = new ConfigReader(Map.of()).file(folder.resolve("none.yaml"));

    assertThat(((ConfigResult.Faulty) reading).problems())
        .singleElement()
        .asString()
        .contains("no such file");
  }
}
