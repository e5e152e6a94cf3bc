package dev.millrace.cli.remove;

import dev.millrace.cli.common.Console;
import dev.millrace.internal.advice.PrintedSql;
import dev.millrace.internal.advice.Unprintable;
import dev.millrace.progress.TerminalText;
import dev.millrace.progress.Wording;
import dev.millrace.removal.internal.TargetRecords;
import java.nio.charset.CharsetEncoder;
import java.util.ArrayList;
import java.util.List;

/**
 * Prints what a removal deletes, what stays, and how the user deletes that.
 *
 * @param mayHandOver whether the tables that stay can pass to another pipeline
 */
record RemovalReport(Console console, RemovedPipeline removed, String target, boolean mayHandOver) {
  void printNoRecords() {
    line("Millrace has no records of pipeline %s.".formatted(removed.name()));
  }

  void printPlan(Inventory plan, boolean isDryRun) {
    if (plan.deletable().isEmpty()) {
      line("Pipeline %s has no records that Millrace can delete now.".formatted(removed.name()));
      return;
    }
    list(
        "Millrace %s delete these records of pipeline %s:"
            .formatted(isDryRun ? "would" : "will", removed.name()),
        plan.deletable());
    if (plan.deadLetters() > 0) {
      console
          .err()
          .println(
              "A dead letter can be the last copy of a document that MongoDB no longer has. This DELETES %s."
                  .formatted(Wording.counted(plan.deadLetters(), "dead letter")));
    }
  }

  void printResult(Inventory before, Inventory after) {
    if (!after.deletable().isEmpty()) {
      list("These records still exist. Run this command again:", after.deletable());
    } else if (!before.deletable().isEmpty()) {
      line("Deleted.");
    }
    printRest(after);
  }

  void printRest(Inventory rest) {
    // A table that has a command appears only there.
    listExactly(
        "This data stays in %s:".formatted(target),
        rest.tables().stream()
            .filter(it -> it.dropCommands().isEmpty())
            .map(RemovalReport::label)
            .toList());
    List<String> staying = new ArrayList<>(rest.staying());
    if (!removed.hasTarget()) {
      staying.add(
          "all records in the pipeline's target, which is not among those of this file. To delete them, give a file that still has the pipeline");
    }
    staying.add("the term, which stops an instance that was only frozen");
    list("These records stay:", staying);
    if (mayHandOver && !rest.tables().isEmpty()) {
      line(
          "Another pipeline that includes these collections takes their tables over within seconds. Before you drop a table, check that this command still lists it.");
    }
    rest.tables().stream()
        .map(TargetRecords.Table::caution)
        .filter(it -> !it.isEmpty())
        .distinct()
        .forEach(this::line);
    listExactly(
        "To DELETE the replicated data too, which stays otherwise, run the following in %s. Then run this command again, which deletes the rest:"
            .formatted(target),
        rest.tables().stream()
            .filter(this::hasPrintableCommands)
            .flatMap(it -> it.dropCommands().stream())
            .toList());
    listExactly(
        "Millrace cannot print a command for the following data, which stays, because of a character in the name. To DELETE it, use a tool that lists it:",
        rest.tables().stream()
            .filter(it -> !hasPrintableCommands(it))
            .map(RemovalReport::label)
            .toList());
    if (removed.isConfigured()) {
      line("");
      line(
          "The configuration still has pipeline %s. If it starts, it replicates again%s."
              .formatted(
                  removed.name(),
                  removed.pipeline().copy().isOn()
                      ? ""
                      : ", but skips the changes until then, because it has `snapshot: never`"));
    }
  }

  private void list(String heading, List<String> items) {
    if (!items.isEmpty()) {
      line(heading);
      items.forEach(it -> line("  " + it));
    }
  }

  private static String label(TargetRecords.Table table) {
    return Unprintable.escaped(table.label());
  }

  /** The stream prints a question mark for each character that its encoding lacks. */
  private boolean hasPrintableCommands(TargetRecords.Table table) {
    CharsetEncoder encoder = console.data().charset().newEncoder();
    return table.dropCommands().stream()
        .allMatch(it ->
            !Unprintable.isIn(it) && !it.contains(PrintedSql.PLACEHOLDER) && encoder.canEncode(it));
  }

  /** Bypasses the completion of advice, which could take a name for a command or a setting. */
  private void listExactly(String heading, List<String> items) {
    if (!items.isEmpty()) {
      line(heading);
      items.forEach(it -> console.data().println("  " + it));
    }
  }

  private void line(String text) {
    console.out().println(TerminalText.printable(text));
  }
}
