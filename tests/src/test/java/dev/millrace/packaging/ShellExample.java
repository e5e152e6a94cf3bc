package dev.millrace.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testing.Repository;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A block of commands in the manual.
 *
 * @param shownOutput the lines of the block that directly follows it, if that block has no language
 */
record ShellExample(String commands, List<String> shownOutput) {
  private static final Pattern BLOCKS =
      Pattern.compile("```shell\n([^`]*)```(?:\\s*```\n([^`]*)```)?");

  /** ObjectIds, durations, and the figures of a day differ between runs. */
  private static final Pattern VARIES =
      Pattern.compile("\\p{XDigit}{24}|in [\\d.]+ s|\\d{4}-\\d\\d-\\d\\d \\| \\d+ \\| [\\d.]+");

  /** Returns the examples below the page's first subheading. */
  static List<ShellExample> in(String page) {
    String text = Repository.read(Repository.root().resolve(page));
    return BLOCKS
        .matcher(text.substring(text.indexOf("\n## ")))
        .results()
        .map(it ->
            new ShellExample(
                it.group(1), it.group(2) == null ? List.of() : it.group(2).lines().toList()))
        .toList();
  }

  boolean runsUntilStopped() {
    return commands.contains("# until Ctrl-C");
  }

  /** The page may leave out lines, and may shorten one with an ellipsis. */
  void assertShownIn(String output) {
    for (String line : shownOutput) {
      assertThat(comparable(output))
          .as(commands)
          .contains(comparable(line.replace("…", "").strip()));
    }
  }

  private static String comparable(String text) {
    return VARIES.matcher(text.replaceAll(" +", " ")).replaceAll("(varies)");
  }
}
