package dev.millrace.cli.status;

import dev.millrace.api.SnapshotInfo;
import dev.millrace.cli.status.Listing.Attention;
import dev.millrace.cli.status.Listing.Row;
import dev.millrace.progress.Wording;
import java.util.ArrayList;
import java.util.List;

/**
 * Prints the snapshot of each collection. Scripts get the states of the HTTP API. A terminal gets a
 * narrower table, which also shows whether a pending snapshot is running.
 */
final class SnapshotTable {
  private static final List<String> HEADINGS =
      List.of("COLLECTION", "SNAPSHOT", "COPIED", "RANGES", "AGE", "DETAIL");

  /** What is known of the pipeline. */
  enum Pipeline {
    RUNNING,
    NOT_RUNNING,
    STORED
  }

  private final Listing listing;
  private final Pipeline pipeline;

  SnapshotTable(Listing listing, Pipeline pipeline) {
    this.listing = listing;
    this.pipeline = pipeline;
  }

  void print(List<SnapshotInfo.Collection> collections) {
    listing.printCollections(shown(HEADINGS), collections.stream().map(this::row).toList());
    if (collections.stream().anyMatch(SnapshotTable::seemsToLackRows)) {
      listing
          .out()
          .println(
              "COPIED leaves out the documents that changed during the snapshot: those arrived as changes");
    }
  }

  private static boolean seemsToLackRows(SnapshotInfo.Collection one) {
    return one.status().equals("done")
        && one.copied() > 0
        && one.copied() < one.estimated().orElse(0L);
  }

  private List<String> shown(List<String> cells) {
    List<String> shown = new ArrayList<>(cells);
    if (listing.isTerminal() || pipeline == Pipeline.STORED) {
      shown.remove(HEADINGS.indexOf("RANGES"));
    }
    return shown;
  }

  private Row row(SnapshotInfo.Collection one) {
    String state = state(one);
    String ranges = one.rejectsWrites() ? "" : Wording.ranges(one.rangesComplete(), one.ranges());
    return new Row(
        shown(List.of(one.name(), state, rows(one), ranges, age(one), one.reason())),
        state.replace(", ", " and "),
        attention(one));
  }

  private String state(SnapshotInfo.Collection one) {
    String state = one.rejectsWrites() ? "suspended" : one.status().replace('_', ' ');
    if (!one.rejectsWrites() && one.hasBlockedSnapshot()) {
      state =
          switch (one.blockedStatus()) {
            case FILTER_HELD -> "held";
            case PRIVATE_HELD -> "private";
            case REPLACED -> "replaced";
            default -> state;
          };
    }
    if (!listing.isTerminal() || !state.equals("pending")) {
      return one.paused() ? state + ", paused" : state;
    }
    if (one.paused()) {
      return "paused";
    }
    if (pipeline != Pipeline.RUNNING) {
      return "incomplete";
    }
    return hasBegun(one) ? "running" : "waiting";
  }

  private static boolean hasBegun(SnapshotInfo.Collection one) {
    return one.copied() > 0 || one.reading() > 0;
  }

  private static Attention attention(SnapshotInfo.Collection one) {
    if (one.rejectsWrites() || one.hasBlockedSnapshot()) {
      return Attention.PROBLEM;
    }
    if (one.hasPendingSnapshot()) {
      if (hasBegun(one)) {
        return Attention.ACTIVITY;
      }
      return one.paused() ? Attention.REMARK : Attention.NONE;
    }
    return one.reason().isEmpty() ? Attention.NONE : Attention.REMARK;
  }

  private String rows(SnapshotInfo.Collection one) {
    if (one.rejectsWrites()) {
      // Its table keeps its rows, and no snapshot is running.
      return "-";
    }
    long estimated = one.estimated().orElse(-1L);
    return listing.isTerminal() && one.hasPendingSnapshot() && estimated > 0
        ? "%s (%d %%)"
            .formatted(Wording.number(one.copied()), Wording.percent(one.copied(), estimated))
        : Wording.snapshotRows(one.copied(), estimated, one.hasPendingSnapshot());
  }

  private String age(SnapshotInfo.Collection one) {
    boolean stateExplainsIt = listing.isTerminal() && one.hasPendingSnapshot();
    String prefix = one.completeUpTo().isPresent() || stateExplainsIt ? "" : "incomplete for ";
    return one.ageSeconds().map(it -> prefix + Wording.time(it)).orElse("");
  }
}
