package dev.millrace.cli.status;

import dev.millrace.cli.common.NoticePrinter;
import dev.millrace.cli.common.Table;
import dev.millrace.health.RemarkGroup;
import dev.millrace.progress.TerminalText;
import dev.millrace.progress.Wording;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Prints the lists of {@code status}. In a terminal, it shortens the long ones. */
final class Listing {
  private static final int MOST_ROWS = 10;
  private static final int MOST_ITEMS = 5;

  /** Why a row is of interest, the most urgent reason first. */
  enum Attention {
    PROBLEM,
    ACTIVITY,
    REMARK,
    NONE
  }

  /**
   * @param state under which the collection is counted if its row is omitted
   */
  record Row(List<String> cells, String state, Attention attention) {}

  private final PrintStream out;
  private final boolean isTerminal;
  private final boolean shortens;
  private boolean hasOmitted;

  Listing(PrintStream out, boolean isTerminal, boolean listsAll) {
    this.out = out;
    this.isTerminal = isTerminal;
    this.shortens = isTerminal && !listsAll;
  }

  PrintStream out() {
    return out;
  }

  boolean isTerminal() {
    return isTerminal;
  }

  /** Of many collections, prints those that need attention, and counts the rest. */
  void printCollections(List<String> headings, List<Row> rows) {
    if (!shortens || rows.size() <= MOST_ROWS) {
      printTable(headings, rows);
      return;
    }
    List<Row> sorted = rows.stream().sorted(Comparator.comparing(Row::attention)).toList();
    List<Row> shown =
        sorted.stream().filter(it -> it.attention() != Attention.NONE).limit(MOST_ROWS).toList();
    printTable(headings, shown);
    List<Row> rest = sorted.subList(shown.size(), sorted.size());
    Map<String, Integer> counts = new LinkedHashMap<>();
    rest.forEach(it -> counts.merge(it.state(), 1, Integer::sum));
    out.printf(
        "%s: %s%n",
        Wording.counted(rest.size(), shown.isEmpty() ? "collection" : "more collection"),
        counts.entrySet().stream()
            .map(it -> Wording.number(it.getValue()) + " " + it.getKey())
            .collect(Collectors.joining(", ")));
    hasOmitted = true;
  }

  private void printTable(List<String> headings, List<Row> rows) {
    List<List<String>> table = new ArrayList<>(List.of(headings));
    for (Row row : rows) {
      List<String> cells = new ArrayList<>(row.cells());
      cells.set(0, TerminalText.printable(cells.getFirst()));
      table.add(cells);
    }
    if (!rows.isEmpty()) {
      Table.print(table, out);
    }
  }

  void printNotices(List<RemarkGroup> notices) {
    if (shortens) {
      new NoticePrinter(out).printBriefly(notices, "`millrace status --all`");
    } else {
      new NoticePrinter(out).printAll(notices);
    }
  }

  /** Returns the items, or the first few and a count of the others. */
  List<String> few(List<String> items) {
    if (!shortens || items.size() <= MOST_ITEMS + 1) {
      return items;
    }
    hasOmitted = true;
    List<String> first = new ArrayList<>(items.subList(0, MOST_ITEMS));
    first.add("and " + Wording.number(items.size() - MOST_ITEMS) + " more");
    return first;
  }

  /** Names the command for the details, if any were omitted. */
  void end() {
    if (hasOmitted) {
      out.printf("%nTo list everything, run `millrace status --all`.%n");
    }
  }
}
