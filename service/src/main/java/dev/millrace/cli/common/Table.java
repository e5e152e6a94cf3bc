package dev.millrace.cli.common;

import dev.millrace.progress.TerminalText;
import java.io.PrintStream;
import java.util.List;

/** Prints rows as aligned columns. */
public final class Table {
  private Table() {}

  /** Pads each column except the last to the width of its widest cell. */
  public static void print(List<List<String>> rows, PrintStream out) {
    print("", rows, out);
  }

  static void print(String indent, List<List<String>> rows, PrintStream out) {
    int columns = rows.getFirst().size();
    int[] widths = new int[columns];
    for (List<String> row : rows) {
      for (int i = 0; i < columns; i++) {
        widths[i] = Math.max(widths[i], TerminalText.width(row.get(i)));
      }
    }
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder(indent);
      for (int i = 0; i < columns - 1; i++) {
        line.append(row.get(i)).repeat(' ', widths[i] - TerminalText.width(row.get(i)) + 2);
      }
      out.println(line.append(row.getLast()).toString().stripTrailing());
    }
  }
}
