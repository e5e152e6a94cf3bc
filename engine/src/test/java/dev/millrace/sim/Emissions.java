package dev.millrace.sim;

import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** What one start of a pipeline hands to its sink, in that order: invariants 1 to 3. */
final class Emissions {
  private static final Moment BEFORE = new Moment(0, 0);

  private final World world;
  private final Instance instance;
  private final Map<Namespace, Map<Integer, Newest>> versions = new HashMap<>();

  /** How far the stream was emitted. */
  private Moment through = BEFORE;

  /** What was emitted of one document. */
  private static final class Newest {
    Moment event = BEFORE;
    Moment copied = BEFORE;
  }

  Emissions(World world, Instance instance) {
    this.world = world;
    this.instance = instance;
  }

  void check(Item item) {
    Position token = Item.tokenOf(item);
    if (token != null && Moment.of(token).isAfter(through)) {
      through = Moment.of(token);
    }
    boolean removes =
        (item instanceof Item.Swept swept && !swept.keepsRows())
            || (item instanceof Item.Row row && row.doc() == null)
            || (item instanceof Item.Reset reset && !reset.keepsRows() && !world.kind.suspends());
    if (removes && world.isArchive()) {
      throw new Violation(instance + " removes rows of an archive: " + item);
    }
    switch (item) {
      case Item.Row row -> {
        checkOrder(row);
        // Events that the sink does not get hide the place of a row in the stream.
        if (row.isCopied() && !world.keepsRows()) {
          checkState(row);
        }
      }
      case Item.Cleared cleared -> versions.remove(cleared.namespace());
      case Item.Moved moved -> {
        versions.remove(moved.namespace());
        versions.remove(moved.to());
      }
      case Item.Committed committed -> {
        // Where the sink keeps the checkpoint, the point is one with the position that covers it.
        if (committed.point().consistent() && !world.kind.keepsCheckpoint) {
          world.auditor.decided(committed.point(), instance.toString());
        }
      }
      case Item.Told told -> {}
      case Item.Reset reset -> {}
      case Item.Swept swept -> {}
    }
  }

  /**
   * I1. What is copied and what is told again may be read at any two times: where no event was
   * between, both are the same state.
   */
  private void checkOrder(Item.Row row) {
    Newest newest =
        versions
            .computeIfAbsent(row.namespace(), it -> new HashMap<>())
            .computeIfAbsent(row.key(), it -> new Newest());
    // Events that the sink left out are emitted again. It checks the order of those that it writes.
    boolean mayRepeat = !row.isCopied() && world.sink.wasSuspended(row.namespace());
    Moment before =
        row.isCopied() || world.holdsStream() || newest.event.isAfter(newest.copied)
            ? newest.event
            : newest.copied;
    if (!row.version().isAfter(before) && !mayRepeat) {
      throw new Violation("I1: " + instance + " emits " + row + " behind v" + before);
    }
    if (!row.isCopied()) {
      newest.event = row.version();
    } else if (row.version().isAfter(newest.copied)) {
      newest.copied = row.version();
    }
  }

  /** I2 and I3: a row is what the source had after the last event that was emitted before it. */
  private void checkState(Item.Row row) {
    Moment place = through.isAfter(instance.openedAt()) ? through : instance.openedAt();
    if (world.sink.wasSuspended(row.namespace()) && row.version().isAfter(place)) {
      // The engine may have withheld events of this collection.
      place = row.version();
    }
    Doc there = world.mongo.at(place).doc(row.namespace(), row.key());
    Doc doc = row.doc();
    boolean isRightlyAhead =
        doc != null
            && (world.holdsStream()
                ? doc.to.isAfter(place)
                : doc.from.isAfter(place) && world.readAhead.contains(doc));
    if (!Objects.equals(there, doc) && !isRightlyAhead) {
      throw new Violation(
          "I2: %s emits %s behind %s, where the source has %s"
              .formatted(instance, row, place, there));
    }
  }
}
