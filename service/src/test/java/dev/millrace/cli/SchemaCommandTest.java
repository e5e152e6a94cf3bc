package dev.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.dialect.Dialects;
import com.networknt.schema.keyword.DisallowUnknownKeywordFactory;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.targets.TargetTypes;
import dev.millrace.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

class SchemaCommandTest {
  private static final JsonNode SCHEMA =
      JsonMapper.shared().readTree(Ran.of(List.of("schema")).out());
  private static final Schema VALIDATOR =
      SchemaRegistry.withDialect(
              Dialect.builder(Dialects.getDraft7())
                  .unknownKeywordFactory(DisallowUnknownKeywordFactory.getInstance())
                  .build())
          .getSchema(SCHEMA);
  private static final Pattern BLOCK = Pattern.compile("(?s)```yaml\n(.*?)```");
  private static final Pattern SECRET_FILE =
      Pattern.compile("(\\w+): \\{file: (\"[^\"]*\"|[^}]*)}");
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)}");

  @TempDir Path folder;

  /** Puts keys of the file, of a pipeline or of a source into a small valid file. */
  private static JsonNode completed(String part) {
    ObjectNode file =
        (ObjectNode)
            YAMLMapper.shared()
                .readTree(
                    "pipelines: [{name: p, source: {uri: 'mongodb://h/d'}, sink: {type: postgres, url: 'postgres://h/d'}}]");
    for (Map.Entry<String, JsonNode> entry : YAMLMapper.shared().readTree(part).properties()) {
      String key = entry.getKey();
      String inPipeline =
          SCHEMA.at("/properties/pipelines/items/properties").has(key)
              ? "/pipelines/0"
              : "/pipelines/0/source";
      ((ObjectNode) file.at(SCHEMA.path("properties").has(key) ? "" : inPipeline))
          .set(key, entry.getValue());
    }
    return file;
  }

  private ConfigResult read(JsonNode file) throws IOException {
    return new ConfigReader(Map.of())
        .file(Files.writeString(folder.resolve("m.yaml"), file.toString()));
  }

  /** All YAML of the manual, except that for Kubernetes and Meltano. */
  static Stream<String> manual() {
    return Repository.manual().stream()
        .flatMap(page -> BLOCK.matcher(Repository.read(page)).results())
        .map(block -> block.group(1))
        // The others are for Kubernetes and Meltano.
        .filter(yaml -> !yaml.matches("(?s)(spec|default_environment|schema|metadata):.*"));
  }

  @ParameterizedTest
  @MethodSource("manual")
  void acceptsTheConfigurationsOfTheManual(String yaml) {
    assertThat(VALIDATOR.validate(completed(yaml))).as(yaml).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("manual")
  void theReadersAcceptTheConfigurationsOfTheManual(String yaml) throws IOException {
    String withoutFiles =
        SECRET_FILE.matcher(yaml).replaceAll(key -> "$1: " + sampleOf(key.group(1)));
    String filled = VARIABLE.matcher(withoutFiles).replaceAll(name -> sampleOf(name.group(1)));
    assertThat(read(completed(filled))).as(yaml).isInstanceOf(ConfigResult.Valid.class);
  }

  private static String sampleOf(String variableOrKey) {
    return switch (variableOrKey) {
      case "MONGO_URI" -> "mongodb://127.0.0.1/shop?replicaSet=rs0";
      case "POSTGRES_URL", "url" -> "postgresql://127.0.0.1/shop";
      case "KAFKA_LOGIN" -> "org.apache.kafka.common.security.scram.ScramLoginModule required;";
      default -> "a-secret-of-some-length";
    };
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "http: {port: '${PORT:80}'}",
        "http: {tls: null}",
        "log:",
        "log: {level: WARN}",
        "cluster: {size: 1}",
        "sink: {type: kafka, servers: 'h:9092', compression: lz4}",
        "snapshot: '${MODE:-never}'",
        "commit_points: 'Off'",
        "audit: null",
        "audit: {interval: 1d, max_lag: PT1M, rate: '5'}",
        "limits: {gather: 0}",
        "limits: {gather: 50ms}",
        "limits: {read_ahead: 1.5GiB, transaction: 1000}",
        "checkpoint: 'file:p.db'",
        "checkpoint: {store: file, file: p.db}",
        "checkpoint: {store: source, database: a, collection: b}",
        "databases: all",
        "start: now",
        "start: {time: 1700000000}",
        "operations: insert, delete",
        "collections: [2024, a]",
        "pre_images: false",
        "full_document: Post-Image",
        "{secondary_reads: all, secondary_tags: [{a: b}, {}]}",
        "sink: {type: '${TYPE:stdout}', json: canonical}",
        "sink: {type: PostgreSQL, url: 'postgres://h/d', collections: {a: {types: {b: jsonb}}}}",
        "sink: {type: iceberg, catalog: {type: rest, uri: 'http://h'}}"
      })
  void acceptsWhatTheReadersAccept(String yaml) throws IOException {
    assertThat(read(completed(yaml))).isInstanceOf(ConfigResult.Valid.class);
    assertThat(VALIDATOR.validate(completed(yaml))).as(yaml).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pipelines: [{name: p}]",
        "pipelines: []",
        "source: {database: d}",
        "source: null",
        "colections: [a]",
        "collections: []",
        "http: {port: 70000}",
        "http: {port: eighty}",
        "cluster: {size: 10}",
        "http: {tls: {key: k}}",
        "snapshot: sometimes",
        "commit_points: maybe",
        "audit: {repare: true}",
        "limits: {read_ahead: much}",
        "limits: {save_every: 5}",
        "copy: {parallelism: 0}",
        "scan_limit: {documents_per_second: 0}",
        "private: {collections: {a: {masks: [b]}}}",
        "sink: {type: mysql}",
        "sink: {type: postgres}",
        "sink: {type: stdout, stream: s}",
        "sink: {type: sqlite, file: f, collections: {a: {histroy: true}}}",
        "sink: {type: postgres, url: 'postgres://h/d', collections: {a: {histroy: true}}}"
      })
  void refusesMistakesAsTheReadersDo(String yaml) throws IOException {
    assertThat(read(completed(yaml))).isInstanceOf(ConfigResult.Faulty.class);
    assertThat(VALIDATOR.validate(completed(yaml))).as(yaml).isNotEmpty();
  }

  @Test
  void describesEverySettingOfEveryTarget() {
    JsonNode byType = SCHEMA.at("/properties/pipelines/items/properties/sink/allOf");
    for (int i = 0; i < TargetTypes.all().size(); i++) {
      JsonNode keys = byType.get(i).at("/then/properties");
      assertThat(TargetTypes.all().get(i).settings())
          .allSatisfy(setting ->
              assertThat(keys.path(setting.key()).path("description").asString("")).isNotEmpty());
    }
  }
}
