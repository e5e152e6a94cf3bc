package dev.millrace.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.common.Advice;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.internal.advice.Command;
import dev.millrace.internal.advice.Messages;
import dev.millrace.internal.log.LogContext;
import dev.millrace.table.ColumnAdvice;
import dev.millrace.testing.Repository;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;
import tools.jackson.databind.json.JsonMapper;

/** Every command that a message advises works as printed, also one that is added later. */
class PrintedAdviceTest {

  private static final String SOURCE = "mongodb://app:hunter2@mongo.invalid/shop";
  private static final String TARGET = "postgresql://app:hunter3@pg.invalid/dw";
  private static final Map<String, String> EXPORTED = Map.of("MONGO_URI", SOURCE, "DW", TARGET);

  private static final Pattern ADVISED = Pattern.compile("`millrace [^`\n]+`");
  private static final Pattern WITHOUT_PIPELINE =
      Pattern.compile("`millrace (help|explain|cdc-relay|tap|\\w+ --help|init SOURCE)\\b.*");

  @TempDir Path folder;

  /** Returns the advice of a command that has read these arguments, and connects to nothing. */
  private static Advice after(Map<String, String> environment, String... arguments) {
    PrintStream nowhere = new PrintStream(new ByteArrayOutputStream());
    Console console = new Console(environment, nowhere, nowhere);
    String[] line =
        Stream.concat(Stream.of("cluster", "status"), Stream.of(arguments)).toArray(String[]::new);
    assertThat(Main.execute(console, line)).isZero();
    return console.advice();
  }

  private Path file(String name, String... pipelines) throws IOException {
    StringBuilder text = new StringBuilder("pipelines:\n");
    for (String each : pipelines) {
      text.append(
          "- {name: %s, source: {uri: 'mongodb://mongo.invalid/d'}, sink: {type: sqlite, file: %s.db}}\n"
              .formatted(each, each));
    }
    return Files.writeString(folder.resolve(name), text);
  }

  /** The commands in the program's strings, with a sample for each placeholder. */
  private static List<String> allAdvice() {
    return Stream.concat(
            Stream.concat(
                Stream.of("`" + ColumnAdvice.command("a.it's`c") + "`"), declaredAdvice()),
            Repository.sources().stream()
                .filter(it -> !it.endsWith("Advice.java"))
                .map(Repository::read)
                .map(it ->
                    it.replaceAll("(?m)^\\s*(//|/?\\*).*$", "").replaceAll("\"\\s+\\+ \"", ""))
                .flatMap(it -> ADVISED.matcher(it).results())
                .map(it -> it.group().replaceAll("%(1\\$)?s|\\{}", "name"))
                .filter(WITHOUT_PIPELINE.asMatchPredicate().negate()))
        .distinct()
        .toList();
  }

  private static Stream<String> declaredAdvice() {
    return Messages.all().stream()
        .flatMap(it -> it.slots().stream())
        .filter(Command.class::isInstance)
        .map(Command.class::cast)
        .filter(Command::takesUserArguments)
        .map(Command::text);
  }

  /** Lets a shell split the printed commands, and the program parse them. */
  @SuppressWarnings("OrphanedFormatString") // It is for the shell.
  private static List<ParseResult> typed(Stream<String> printed) throws IOException {
    StringBuilder script = new StringBuilder("millrace() { printf '%s\\t' \"$@\"; echo; }\n");
    printed.forEach(it -> script.append(it, 1, it.length() - 1).append('\n'));
    ProcessBuilder shell = new ProcessBuilder("sh", "-c", script.toString());
    shell.environment().putAll(EXPORTED);
    return shell
        .start()
        .inputReader(UTF_8)
        .lines()
        .map(line -> line.split("\t"))
        .map(words ->
            Main.commandLine(new Console(Map.of(), System.out, System.err), words)
                .parseArgs(words)
                .asCommandLineList()
                .getLast())
        .map(CommandLine::getParseResult)
        .toList();
  }

  @Test
  void allAdviceCarriesAddressesAndOptions() throws IOException {
    Advice advice =
        after(
            EXPORTED,
            SOURCE,
            TARGET,
            "--exclude",
            "tmp_*,it's",
            "--set",
            "schema=a $b",
            "--mask",
            "credentials:password,log_*:a\\,b",
            "--omit",
            "card.*",
            "-p",
            "mine");
    List<String> printed = allAdvice().stream().map(advice::complete).toList();

    assertThat(printed)
        .hasSizeGreaterThan(25)
        .allMatch(it -> it.contains(" \"$MONGO_URI\" \"$DW\" "));
    assertThat(typed(printed.stream()))
        .hasSameSizeAs(printed)
        .allSatisfy(it -> {
          assertThat(it.matchedOptionValue("--exclude", List.<String>of()))
              .containsExactly("tmp_*", "it's");
          assertThat(it.matchedOptionValue("--set", List.<String>of()))
              .containsExactly("schema=a $b");
          assertThat(it.matchedOptionValue("--mask", List.<String>of()))
              .containsExactly("credentials:password", "log_*:a\\,b");
          assertThat(it.matchedOptionValue("--omit", List.<String>of())).containsExactly("card.*");
          assertThat(it.matchedOptionValue("--pipeline", "")).isEqualTo("mine");
          assertThat(it.hasMatchedOption("--file")).isFalse();
          ConfigFileOptions.of(it.commandSpec())
              .ifPresent(options -> assertThat(options.hasAddresses()).isTrue());
        });
  }

  @Test
  void allAdviceCarriesTheFile() throws IOException {
    Path file = file("Ada's $HOME.yaml", "a");
    Advice advice = after(Map.of(), file.toString());
    List<String> commands =
        allAdvice().stream().filter(it -> !it.matches("`millrace (copy|init).*")).toList();

    assertThat(typed(commands.stream().map(advice::complete)))
        .hasSameSizeAs(commands)
        .allSatisfy(it ->
            assertThat(it.matchedOptionValue("--file", List.<Path>of())).containsExactly(file));
  }

  @Test
  void namesThePipelineIfTheFileHasSeveral() throws Exception {
    Advice advice = after(Map.of(), file("m.yaml", "shop", "shop-eu").toString());

    assertThat(advice.complete("pipeline shop: run `millrace restart`")).endsWith(" -p shop`");
    assertThat(advice.complete("pipeline shop: run `millrace run`")).endsWith("m.yaml`");
    assertThat(advice.complete("run `millrace restart`")).endsWith("m.yaml`");
    assertThat(
            CompletableFuture.supplyAsync(
                    () -> advice.complete("run `millrace restart`"),
                    work -> new Thread(LogContext.ofPipeline("shop-eu", work)).start())
                .get())
        .endsWith(" -p shop-eu`");
  }

  @Test
  void aSecretThatNoVariableHasBecomesOneToExport() {
    Advice advice =
        after(Map.of("MONGO_URI", "mongodb://other/"), SOURCE, TARGET, "--set", "password=hunter4");

    assertThat(advice.complete("Run `millrace snapshot`.\n"))
        .startsWith(
            "Run `millrace snapshot \"$MILLRACE_MONGO_URI\" \"$TARGET_URL\" --set password=\"$TARGET_PASSWORD\"`. (First export MILLRACE_MONGO_URI=")
        .endsWith(")\n")
        .doesNotContain("hunter");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Continue it with `millrace run` and its file",
        "`millrace cutover` has ended it",
        "see `millrace run --help`",
        "To copy it, add --scan, or set `source.scan: always`",
        "Use it. The rows stay because of `on_drop: keep`",
        "With `snapshot: never`, also set `full_document: lookup`",
        "`millrace explain` lists all codes"
      })
  void leavesWhatIsNoAdviceForThisPipeline(String text) {
    assertThat(after(EXPORTED, SOURCE, TARGET).complete(text)).isEqualTo(text);
  }

  @Test
  void explainsOnceHowToGiveASettingWithoutAFile() {
    Advice advice = after(EXPORTED, SOURCE, TARGET);

    assertThat(advice.complete("Set `sink.schema`."))
        .isEqualTo("Set `sink.schema`. (Without a file, add --set schema=VALUE.)");
    assertThat(advice.complete("Or set `on_misfit: dead_letter`"))
        .contains("--set on_misfit=dead_letter");
    assertThat(advice.complete("Raise `limits.batch`"))
        .contains("`millrace init \"$MONGO_URI\" \"$DW\"`")
        .doesNotContain("--set");
    assertThat(advice.complete("Set `sink.schema`.")).isEqualTo("Set `sink.schema`.");
  }

  @Test
  void longTextOfAUserStaysAsItIs() {
    String text = "rejected: `millrace snapshot " + "a'b' ".repeat(100_000);

    assertThat(after(EXPORTED, SOURCE, TARGET).complete(text)).isEqualTo(text);
  }

  @Test
  void jsonStaysJson() {
    String json = after(EXPORTED, SOURCE, TARGET).completeInJson("{\"a\":\"`millrace status`\"}");

    assertThat(JsonMapper.shared().readTree(json).path("a").asString())
        .isEqualTo("`millrace status \"$MONGO_URI\" \"$DW\"`");
  }
}
