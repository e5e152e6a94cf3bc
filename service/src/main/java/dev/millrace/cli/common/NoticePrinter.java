package dev.millrace.cli.common;

import dev.millrace.internal.advice.Notice;
import dev.millrace.internal.advice.NoticeGroup;
import dev.millrace.progress.Terminal;
import dev.millrace.progress.TerminalText;
import dev.millrace.progress.Wording;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Prints warnings and errors as {@link NoticeGroup groups}. In a terminal it breaks lines between
 * words. Elsewhere each text stays on one line, for programs such as grep.
 */
public final class NoticePrinter {
  private static final int MAX_GROUPS = 6;
  private static final int MAX_ROWS = 12;
  private static final int NO_LIMIT = Integer.MAX_VALUE;

  /** A command stays in one piece, so that it can be pasted. So do SQL and scripts for mongosh. */
  private static final Pattern WORD =
      Pattern.compile(
          "( *+)((?:(?:db|rs)\\.\\w++\\(|(?:DELETE FROM|UPDATE|ALTER|GRANT|REVOKE) ).*+|(?:`[^`]*+`|\"[^\"]*+\"|[^ ])++)");

  private final PrintStream out;
  private final int width;

  public NoticePrinter(PrintStream out) {
    this(out, Terminal.isStderr() && Terminal.isStdout() ? Terminal.lineWidth() : NO_LIMIT);
  }

  NoticePrinter(PrintStream out, int width) {
    this.out = out;
    this.width = width;
  }

  public void print(List<String> notices) {
    print("", notices);
  }

  /** Prints the label before each group, and outside a terminal also before each row, for grep. */
  public void print(String label, List<String> notices) {
    groupsOf(notices).forEach(it -> printGroup(label, it, NO_LIMIT));
  }

  /** In a terminal, shortens long lists and tables, and names the command that lists all rows. */
  public void printBriefly(List<String> notices, String command) {
    if (width == NO_LIMIT) {
      print(notices);
      return;
    }
    List<NoticeGroup> groups = groupsOf(notices);
    for (NoticeGroup group : groups.stream().limit(MAX_GROUPS).toList()) {
      printGroup("", group, MAX_ROWS);
      printOmitted("    ", group.rows().size() - MAX_ROWS, command);
    }
    printOmitted(
        "",
        groups.stream().skip(MAX_GROUPS).mapToInt(it -> Math.max(1, it.rows().size())).sum(),
        command);
  }

  /**
   * Two alike notices get no table. In a terminal, the second refers to the advice directly above
   * it.
   */
  private List<NoticeGroup> groupsOf(List<String> notices) {
    List<NoticeGroup> groups = new ArrayList<>(NoticeGroup.of(notices));
    if (width == NO_LIMIT) {
      return groups;
    }
    for (int i = 1; i < groups.size(); i++) {
      Notice above = new Notice(groups.get(i - 1).text());
      Notice notice = new Notice(groups.get(i).text());
      if (groups.get(i).rows().isEmpty() && notice.wording().equals(above.wording())) {
        groups.set(i, new NoticeGroup(notice.after(above), List.of(), List.of()));
      }
    }
    return groups;
  }

  private void printOmitted(String indent, int count, String command) {
    if (count > 0) {
      out.printf("%sand %s more: see %s%n", indent, Wording.number(count), command);
    }
  }

  private void printGroup(String label, NoticeGroup group, int maxRows) {
    String indent = " ".repeat(Math.max(2, label.length()));
    if (out instanceof AdvisingStream advising) {
      advising.printLaidOut(label + group.text(), text -> wrapped(text, indent));
    } else {
      out.println(wrapped(label + group.text(), indent));
    }
    if (!group.rows().isEmpty()) {
      Table.print(
          (width == NO_LIMIT && !label.isEmpty() ? label : indent) + "  ",
          Stream.concat(Stream.of(group.headings()), group.rows().stream().limit(maxRows)).toList(),
          out);
    }
  }

  /** Wraps only the first line, because users paste the others into a file. */
  private String wrapped(String text, String indent) {
    int end = (text + "\n").indexOf('\n');
    StringBuilder lines = new StringBuilder();
    int lineStart = 0;
    for (Matcher word = WORD.matcher(text).region(0, end); word.find(); ) {
      int used = TerminalText.width(lines.substring(lineStart));
      if (used > indent.length() && used + TerminalText.width(word.group()) > width) {
        lineStart = lines.append('\n').length();
        lines.append(indent).append(word.group(2));
      } else {
        lines.append(word.group());
      }
    }
    return lines + text.substring(end);
  }
}
