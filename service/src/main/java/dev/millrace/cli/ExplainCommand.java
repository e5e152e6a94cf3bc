package dev.millrace.cli;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Codes;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "explain",
    description = "Explains a code such as MR-POSITION-FOREIGN: what happened, and what to do.",
    exitCodeList = {ExitCode.HELP_OK, "2:there is no such code"},
    footer = {"", "Example:", "  ./millrace explain POSITION-FOREIGN"})
final class ExplainCommand implements Callable<Integer> {
  private static final int WIDTH = 80;
  private static final int LABEL_WIDTH = 20;

  private final Console console;

  @Parameters(
      paramLabel = "CODE",
      arity = "0..1",
      description = "With or without MR-, in any letter case. Default: list all codes.")
  private @Nullable String code;

  ExplainCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    Codes codes = Codes.all();
    String typed = code;
    if (typed == null) {
      codes.sections().forEach(this::list);
    } else {
      explain(codes.find(typed).orElseThrow(() -> unknown(codes, typed)));
    }
    return ExitCode.OK;
  }

  private static CommandFailure unknown(Codes codes, String typed) {
    List<Code> near = codes.nearest(typed);
    return CommandFailure.usage(
        "there is no code %s; %s"
            .formatted(
                typed,
                near.isEmpty()
                    ? "`millrace explain` lists all codes"
                    : "did you mean "
                        + near.stream().map(Code::name).collect(Collectors.joining(", "))
                        + "?"));
  }

  private void explain(Code found) {
    console.out().println(found.name());
    console.out().println();
    print("What happened", LABEL_WIDTH, found.meaning());
    print("What Millrace does", LABEL_WIDTH, found.reaction().sentence());
    print("What to do", LABEL_WIDTH, found.action());
  }

  private void list(CodeSection section) {
    int widest = section.codes().stream().mapToInt(each -> each.name().length()).max().orElse(0);
    console.out().println(section.title());
    section.codes().forEach(each -> print(each.name(), widest + 2, firstSentence(each.meaning())));
    console.out().println();
  }

  private static String firstSentence(String text) {
    int end = text.indexOf(". ");
    return end < 0 ? text : text.substring(0, end + 1);
  }

  /**
   * Prints a label with its text beside it. Lines break only between words, so that users can copy
   * names and commands.
   */
  private void print(String label, int column, String text) {
    StringBuilder line = new StringBuilder(label);
    for (String word : text.split(" ")) {
      if (line.length() > column && line.length() + 1 + word.length() > WIDTH) {
        console.out().println(line);
        line.setLength(0);
      }
      line.append(" ".repeat(Math.max(1, column - line.length()))).append(word);
    }
    console.out().println(line);
  }
}
