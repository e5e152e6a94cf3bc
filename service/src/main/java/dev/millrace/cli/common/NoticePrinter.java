package dev.millrace.cli.common;

import dev.millrace.health.RemarkGroup;
import dev.millrace.internal.log.Remark;
import dev.millrace.progress.Terminal;
import dev.millrace.progress.TerminalText;
import dev.millrace.progress.Wording;
import java.io.PrintStream;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Prints warnings and errors as {@link RemarkGroup groups}. In a terminal it breaks lines between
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

  public void print(List<Remark> remarks) {
    print("", remarks);
  }

  /** Prints the label before each group, and outside a terminal also before each row, for grep. */
  public void print(String label, List<Remark> remarks) {
    RemarkGroup.of(remarks).forEach(it -> printGroup(label, it, NO_LIMIT));
  }

  public void printAll(List<RemarkGroup> groups) {
    groups.forEach(it -> printGroup("", it, NO_LIMIT));
  }

  /** In a terminal, shortens long lists and tables, and names the command that lists all rows. */
  public void printBriefly(List<RemarkGroup> groups, String command) {
    if (width == NO_LIMIT) {
      printAll(groups);
      return;
    }
    for (RemarkGroup group : groups.stream().limit(MAX_GROUPS).toList()) {
      printGroup("", group, MAX_ROWS);
      printOmitted("    ", group.rows().size() - MAX_ROWS, command);
    }
    printOmitted(
        "",
        groups.stream().skip(MAX_GROUPS).mapToInt(it -> Math.max(1, it.rows().size())).sum(),
        command);
  }

  private void printOmitted(String indent, int count, String command) {
    if (count > 0) {
      out.printf("%sand %s more: see %s%n", indent, Wording.number(count), command);
    }
  }

  private void printGroup(String label, RemarkGroup group, int maxRows) {
    String indent = " ".repeat(Math.max(2, label.length()));
    String line = label + (width == NO_LIMIT ? group.text() : group.shortText());
    if (out instanceof AdvisingStream advising) {
      advising.printLaidOut(line, text -> wrapped(text, indent));
    } else {
      out.println(wrapped(line, indent));
    }
    if (!group.rows().isEmpty()) {
      String margin = width == NO_LIMIT && !label.isEmpty() ? label : indent;
      String caption =
          "This is the first of %s similar messages. They differ in these values:"
              .formatted(Wording.number(group.rows().size()));
      out.println(wrapped(margin + caption, indent));
      Table.print(
          margin + "  ",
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
