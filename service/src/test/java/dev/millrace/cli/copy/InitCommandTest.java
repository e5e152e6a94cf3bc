package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.Ran;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.PipelineArguments;
import dev.millrace.config.CheckpointConfig;
import dev.millrace.config.ConfigDraft;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.PipelineConfig;
import dev.millrace.targets.TargetType;
import dev.millrace.targets.TargetTypes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class InitCommandTest {
  private static final String SOURCE = "mongodb://mongo.invalid/Shop";

  private final Map<String, String> environment = new HashMap<>();
  @TempDir Path folder;

  private Path file() {
    return folder.resolve("millrace.yaml");
  }

  private Ran init(String... arguments) {
    environment.put("XDG_STATE_HOME", folder.toString());
    return Ran.with(
        environment,
        Stream.concat(Stream.of("init", "-f", file().toString()), Stream.of(arguments)).toList());
  }

  private PipelineConfig written(String... arguments) throws IOException {
    Files.deleteIfExists(file());
    Ran ran = init(arguments);
    assertThat(ran.code()).as(ran.err()).isZero();
    return ((ConfigResult.Valid) new ConfigReader(environment).file(file()))
        .config()
        .pipelines()
        .getFirst();
  }

  @Test
  void aSearchIndexNeedsNoSettingForItsFormat() throws IOException {
    written(SOURCE, "opensearch://127.0.0.1:1");
    assertThat(file()).content().doesNotContain("native");
    written(SOURCE, "opensearch://127.0.0.1:1", "--set", "native=false");
    assertThat(file()).content().contains("native: \"false\"");
  }

  @Test
  void everyTargetIsSelectedByItsExample() throws IOException {
    for (TargetType type : TargetTypes.all()) {
      if (type.getClass().getPackageName().startsWith("dev.millrace.targets.")) {
        PipelineConfig pipeline = written(SOURCE, type.exampleAddress());
        assertThat(pipeline.target().type()).isEqualTo(type.name());
        assertThat(pipeline.checkpoint()).isNotInstanceOf(CheckpointConfig.Source.class);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "data/SHOP.SQLITE3, sqlite",
    "sqlite:shop, sqlite",
    "postgres://host/shop.db, postgres",
    "iceberg:lake.db, iceberg",
    "https://host:4200, crate",
    "https://host, opensearch",
    "HTTPS://host:9243/, opensearch",
    "'kafka://a:1,b:2', kafka",
    "nats:, nats"
  })
  void recognizesOtherSpellings(String address, String type) throws IOException {
    assertThat(written(SOURCE, address).target().type()).isEqualTo(type);
  }

  @ParameterizedTest
  @CsvSource({
    "postgresql://ada:s3cret@host/db, 0",
    "postgresql://host/db?password=s3cret, 0",
    "nats://s3cret@host, 0",
    "crate://ada:s3cret@host, 0",
    "mongodb://ada:s3cret@host/other, 0",
    "kafka://host:1 --set kafka.sasl.jaas.config=s3cret, 0",
    "iceberg:lake --set catalog.s3.secret-access-key=s3cret, 0",
    "mongodb://ada:1/s3cret?@host/other, 2",
    "postgresql://ada:1/s3cret@host/db, 2",
    "kafka://ada:s3cret@host:1, 2",
    "mysql://ada:s3cret@host/a.db, 2",
    "sqlite:///a.db?password=s3cret, 2",
    "a.db --set s3cret, 2"
  })
  void neitherWritesNorPrintsAPassword(String target, int exitCode) throws IOException {
    Ran ran = init(("mongodb://ada:s3cret@mongo.invalid/shop " + target).split(" "));

    assertThat(ran.code()).as(ran.err()).isEqualTo(exitCode);
    assertThat(ran.out() + ran.err()).doesNotContain("s3cret");
    if (exitCode == 0) {
      assertThat(Files.readString(file())).doesNotContain("s3cret").contains("${MONGO_URI}");
      assertThat(ran.out()).contains("export MONGO_URI=");
    } else {
      assertThat(file()).doesNotExist();
    }
  }

  @Test
  void refersOnlyToVariablesThatHaveTheRightValue() throws IOException {
    environment.put("MONGO_URI", "mongodb://another.invalid/shop");
    environment.put("WAREHOUSE", "postgresql://ada:s3cret@host/db");

    Ran ran = init("mongodb://ada:s3cret@mongo.invalid/shop", environment.get("WAREHOUSE"));

    assertThat(Files.readString(file())).contains("${MILLRACE_MONGO_URI}", "${WAREHOUSE}");
    assertThat(ran.out()).containsOnlyOnce("export");
  }

  @Test
  void keepsAnExistingFile() throws IOException {
    Files.writeString(file(), "mine");
    assertThat(init(SOURCE, "shop.db").code()).isEqualTo(ExitCode.USAGE);
    assertThat(file()).hasContent("mine");
  }

  @Test
  void namesThePipelineAfterItsDatabases() throws IOException {
    assertThat(written(SOURCE, "a.db").name()).isEqualTo("shop");
    assertThat(written(SOURCE, "mongodb://host/Archive").name()).isEqualTo("shop-to-archive");
    assertThat(written(SOURCE, "a.db", "--database", "bär").name())
        .isNotEqualTo(written(SOURCE, "a.db", "--database", "bör").name());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --databases all                                     | ''
          --databases a,t_*                                   | a.* t_*.*
          --databases a,b --collections orders,fs.files       | a.orders b.orders a.fs.files b.fs.files
          --databases a,t_* --collections t_1.orders,*.users  | t_1.orders a.users t_*.users
          """)
  void selectsCollectionsOfSeveralDatabases(String options, String collections) throws IOException {
    PipelineConfig pipeline = written((SOURCE + " a.db " + options).split(" "));

    assertThat(pipeline.name()).isEqualTo("databases");
    assertThat(pipeline.source().database()).isEmpty();
    assertThat(String.join(" ", pipeline.source().collections())).isEqualTo(collections);
  }

  @ParameterizedTest
  @CsvSource({
    "a.db --database t_*, --databases 't_*'",
    "a.db --database a --databases b, either",
    "a.db --databases a.b, --databases: found",
    "a.db --databases all --views open, --views needs one database",
    "mongodb://host/archive --databases all, namespaces"
  })
  void explainsWhatSeveralDatabasesNeed(String arguments, String advice) {
    Ran ran = init((SOURCE + " " + arguments).split(" "));

    assertThat(ran.code()).isEqualTo(2);
    assertThat(ran.err()).contains(advice);
  }

  @Test
  void namesThePipelineOfViewsAfterAViewUnlessThatMovesThem() throws IOException {
    String target = folder.resolve("a.db").toString();
    assertThat(written(SOURCE, target, "--views", "open,closed").name())
        .isEqualTo("shop-view-closed");
    assertThat(written(SOURCE, target, "--views", "Open").name()).startsWith("shop-view-open-");
    assertThat(written(SOURCE, "nats://one", "--views", "open").name()).isEqualTo("shop");
    assertThat(written(SOURCE, "iceberg:lake", "--views", "open").name()).isEqualTo("shop");
  }

  @ParameterizedTest
  @CsvSource({
    "postgresql://127.0.0.1:1/db, shop-view-open",
    "mongodb://127.0.0.1:1/, shop-view-open",
    "opensearch://127.0.0.1:1, shop-view-open",
    "crate://127.0.0.1:1, shop-view-open",
    "-, shop-view-open",
    "kafka://127.0.0.1:1, shop-view-open",
    "kafka://127.0.0.1:1 --set state_topic=mine, shop"
  })
  void viewsGetAPipelineOfTheirOwnIfTheTargetHasRoom(String target, String name) {
    String[] words = (SOURCE + " " + target + " --views open").split(" ");
    ConfigDraft draft =
        CommandLine.populateCommand(new PipelineArguments(), words)
            .draftOfNewPipeline(Map.of("XDG_STATE_HOME", folder.toString()));

    assertThat(PipelineArguments.read(draft).pipelines().getFirst().name()).isEqualTo(name);
  }

  @Test
  void writesCollectionsAndViewsAsTwoPipelinesWithTheirOwnSettings() throws IOException {
    written(
        SOURCE,
        folder.resolve("a.db").toString(),
        "--collections=o*",
        "--views=open",
        "--set=flatten=1",
        "--set=collections.orders={exclude: [notes]}",
        "--set=collections.open={exclude: [total]}");

    String[] pipelines = Files.readString(file()).split("name: shop-view-open", -1);
    assertThat(pipelines[0])
        .contains("exclude: [open]", "flatten", "[notes]")
        .doesNotContain("[total]");
    assertThat(pipelines[1])
        .contains("views: [open]", "flatten", "[total]")
        .doesNotContain("[notes]");
  }

  @ParameterizedTest
  @CsvSource({
    "nats://127.0.0.1:1, orders, a stream of its own",
    "iceberg:lake, orders, --set namespace=NAME",
    "a.db, open, both --collections and --views name open"
  })
  void refusesCollectionsAndViewsThatWouldCollide(String target, String collection, String why) {
    assertThat(init(SOURCE, target, "--collections", collection, "--views=open").err())
        .contains(why);
    assertThat(file()).doesNotExist();
  }

  @Test
  void crateDbNeedsNoSettingForItsFormat() throws IOException {
    assertThat(init(SOURCE, "crate://127.0.0.1:1").out()).doesNotContain("native");
    assertThat(file()).content().doesNotContain("native");
  }

  @Test
  void warnsIfItCannotLookForAnEarlierCopyOfViews() {
    Ran ran = init(SOURCE, "postgresql://127.0.0.1:1/db", "--views", "open");

    assertThat(ran.err()).contains("begins a new pipeline", "--pipeline");
    assertThat(file()).content().contains("shop-view-open");
  }

  @Test
  void positionFileDependsOnTheTargetAndNotOnItsLogin() throws IOException {
    environment.put("NATS_URL", "nats://token@one");
    assertThat(written(SOURCE, "nats://one").checkpoint())
        .isEqualTo(written(SOURCE, "nats://token@one").checkpoint())
        .isNotEqualTo(written(SOURCE, "nats://two").checkpoint());
  }

  @Test
  void anyTextIsReadBackUnchanged() {
    List<String> parts =
        List.of(
            "${A}", "$", "${", "}", "\"", "'", "\\", "\n", "\t", " #", ": ", "*", "&", "ü", "😀",
            "\u2028", "null");
    Random random = new Random(1);
    for (int i = 0; i < 200; i++) {
      String text =
          random
              .ints(5, 0, parts.size())
              .mapToObj(parts::get)
              .collect(Collectors.joining("", "a", "z"));
      ConfigDraft draft =
          CommandLine.populateCommand(
                  new PipelineArguments(),
                  SOURCE,
                  "postgresql://host/db",
                  "--set",
                  "schema=" + text)
              .draft(Map.of());
      assertThat(PipelineArguments.read(draft).pipelines().getFirst().target())
          .hasFieldOrPropertyWithValue("schema", text);
    }
  }
}
