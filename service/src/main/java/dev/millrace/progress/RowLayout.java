package dev.millrace.progress;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Aligns rows within a width. If they are too wide, it first omits the bars, then shortens the
 * names, and then omits figures from the right. It never cuts a figure, which would falsify it.
 */
final class RowLayout {
  private static final String GAP = "  ";
  private static final int SHORTEST_NAME = 12;
  private static final int LONGEST_BAR = 30;

  /** A bar grows in steps, so that it does not change whenever a figure gains a digit. */
  private static final int BAR_STEP = 10;

  private RowLayout() {}

  static List<String> fit(List<ProgressRow> rows, int width) {
    int longestName = max(rows, row -> TerminalText.width(row.name()));
    List<Integer> figureWidths = new ArrayList<>();
    int free = width;
    for (int i = 0; i < max(rows, row -> row.figures().size()); i++) {
      int index = i;
      int longest = max(rows, row -> row.figure(index).length());
      int needed = longest == 0 ? 0 : GAP.length() + longest;
      if (free - needed < Math.min(longestName, SHORTEST_NAME)) {
        free = Math.min(free, longestName);
        break;
      }
      figureWidths.add(needed);
      free -= needed;
    }
    int nameWidth = Math.min(longestName, free);
    int barWidth =
        rows.stream().anyMatch(row -> row.percent().isPresent())
            ? Math.min(LONGEST_BAR, (free - nameWidth - GAP.length()) / BAR_STEP * BAR_STEP)
            : 0;
    return rows.stream().map(row -> line(row, nameWidth, barWidth, figureWidths)).toList();
  }

  private static int max(List<ProgressRow> rows, ToIntFunction<ProgressRow> measure) {
    return rows.stream().mapToInt(measure).max().orElse(0);
  }

  private static String line(
      ProgressRow row, int nameWidth, int barWidth, List<Integer> figureWidths) {
    String name = TerminalText.shortened(row.name(), nameWidth);
    StringBuilder line = new StringBuilder(name).repeat(' ', nameWidth - TerminalText.width(name));
    if (barWidth > 0) {
      line.append(GAP).append(bar(row, barWidth));
    }
    for (int i = 0; i < figureWidths.size(); i++) {
      line.repeat(' ', figureWidths.get(i) - row.figure(i).length()).append(row.figure(i));
    }
    return line.toString().stripTrailing();
  }

  private static String bar(ProgressRow row, int width) {
    if (row.percent().isEmpty()) {
      return " ".repeat(width);
    }
    int inside = width - "[]".length();
    int full = inside * row.percent().getAsInt() / 100;
    return "[" + "=".repeat(full) + " ".repeat(inside - full) + "]";
  }
}
