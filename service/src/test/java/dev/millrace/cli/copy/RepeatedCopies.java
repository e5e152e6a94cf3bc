package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.cli.Ran;
import dev.millrace.lab.QuickJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Runs {@code copy} from one source to one target, and checks what each exit code promises. */
final class RepeatedCopies {
  private static final String OVERWRITE = "--overwrite";
  private static final Pattern CODE = Pattern.compile("MR-[A-Z-]+");

  private final ChangingSource source;
  private final ChangingTarget target;
  private final Path folder;
  private final List<String> steps;

  /** Whether something has happened for which {@code copy} may ask for a decision. */
  private boolean mayRefuse;

  /** Tables that Millrace may have forgotten, and therefore leaves if their collection is gone. */
  private final Set<String> forgotten = new HashSet<>();

  private Set<String> forgottenInBackup = Set.of();
  private boolean backupIsOfOtherSource;

  /**
   * @param steps receives a line for each run
   */
  RepeatedCopies(ChangingSource source, ChangingTarget target, Path folder, List<String> steps) {
    this.source = source;
    this.target = target;
    this.folder = folder;
    this.steps = steps;
  }

  void noteOtherSource() {
    mayRefuse = true;
    backupIsOfOtherSource = true;
  }

  void noteBackup() {
    forgottenInBackup = Set.copyOf(forgotten);
    backupIsOfOtherSource = false;
  }

  void noteRestoredBackup() {
    forgotten.addAll(forgottenInBackup);
    mayRefuse |= backupIsOfOtherSource || !forgotten.isEmpty();
  }

  /** For a step after which Millrace cannot know that it wrote the tables. */
  void allowForgottenTables() {
    forgotten.addAll(ChangingSource.NAMES);
    mayRefuse = true;
  }

  /** Copies, and follows the advice of a refusal. That must lead to an equal target. */
  void complete(boolean overwrite) throws SQLException {
    Ran ran = copy(overwrite);
    if (ran.code() != 0 && !overwrite && mayRefuse) {
      assertThat(ran.err()).as("the advice").contains(OVERWRITE);
      ran = copy(true);
    }
    assertThat(ran.code()).as(ran.toString()).isZero();
    assertEqual();
  }

  private Ran copy(boolean overwrite) {
    Ran ran = Ran.with(environment(), line("copy", overwrite));
    note(overwrite, "", ran.code(), ran.err());
    return ran;
  }

  /**
   * Copies in another process, and ends that with a signal unless it ends first.
   *
   * @param requests how many reads the source receives between the checks and the signal
   */
  void interrupt(boolean overwrite, boolean kill, int requests) throws Exception {
    Path output = folder.resolve("output");
    Process process = start(overwrite, output);
    try {
      awaitOrEnd(process, () -> Files.readString(output).contains("details at"));
      long end = source.requests() + requests;
      awaitOrEnd(process, () -> source.requests() >= end);
      if (kill) {
        process.destroyForcibly();
      } else {
        process.destroy();
      }
      awaitOrEnd(process, () -> false);
    } finally {
      process.destroyForcibly().waitFor();
    }
    int code = process.exitValue();
    String printed = Files.readString(output);
    note(
        overwrite,
        ", %s after %d requests".formatted(kill ? "SIGKILL" : "SIGTERM", requests),
        code,
        printed);
    if (code == 0) {
      assertEqual();
    } else if (overwrite || !mayRefuse) {
      assertThat(code).as(printed).isEqualTo(kill ? 137 : 143);
    }
  }

  private Process start(boolean overwrite, Path output) throws IOException {
    List<String> command =
        QuickJvm.command(
            "-Xmx256m",
            "--enable-native-access=ALL-UNNAMED",
            // A killed process leaves SQLite's unpacked library behind.
            "-Djava.io.tmpdir=" + folder,
            "-cp",
            System.getProperty("java.class.path"),
            "dev.millrace.cli.Main");
    command.addAll(line("copy", overwrite));
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().putAll(environment());
    return builder.start();
  }

  private static void awaitOrEnd(Process process, Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(10)).until(() -> !process.isAlive() || condition.call());
  }

  private void assertEqual() throws SQLException {
    Set<String> collections = source.collections();
    for (String name : ChangingSource.NAMES) {
      Set<String> rows = target.rows(name);
      if (collections.contains(name) || rows.isEmpty()) {
        forgotten.remove(name);
      }
      if (!forgotten.contains(name)) {
        Set<String> documents = source.rows(name);
        assertThat(rows.equals(documents))
            .withFailMessage(
                "table %s lacks rows such as %s, and has surplus ones such as %s",
                name, firstOnlyIn(documents, rows), firstOnlyIn(rows, documents))
            .isTrue();
      }
    }
    Ran verified = Ran.with(environment(), line("verify", false));
    assertThat(verified.code()).as(verified.toString()).isZero();
    // A new collection may get the name of a forgotten table.
    mayRefuse = !forgotten.isEmpty();
  }

  private static List<String> firstOnlyIn(Set<String> these, Set<String> others) {
    return these.stream().filter(it -> !others.contains(it)).limit(5).toList();
  }

  private List<String> line(String command, boolean overwrite) {
    List<String> line = new ArrayList<>(List.of(command, source.uri(), target.address));
    if (overwrite) {
      line.add(OVERWRITE);
    }
    return line;
  }

  private Map<String, String> environment() {
    return Map.of("XDG_STATE_HOME", folder.toString());
  }

  private void note(boolean overwrite, String signal, int code, String printed) {
    steps.add(
        "copy%s%s: exit code %d %s"
            .formatted(
                overwrite ? " " + OVERWRITE : "",
                signal,
                code,
                CODE.matcher(printed).results().map(MatchResult::group).distinct().toList()));
  }
}
