package dev.millrace.sim;

import dev.millrace.model.Namespace;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What whoever reads a sink holds of the collections: a table's rows, or what a log comes to. */
final class View {
  private static final Moment NOTHING = new Moment(0, 0);

  /**
   * @param doc null for a tombstone
   * @param reset which reset was the last before it was written
   */
  private record Cell(@Nullable Doc doc, Moment version, int reset) {}

  private final class Rows {
    final Cell[] cells = new Cell[keys];
    Moment floor = NOTHING;
    String generation = "";
    int resets;
  }

  private final World world;
  private final SinkKind kind;
  private final int keys;
  private final Map<Namespace, Rows> collections = new HashMap<>();

  View(World world) {
    this.world = world;
    this.kind = world.kind;
    this.keys = world.mongo.keys.count();
  }

  Set<Namespace> collections() {
    return Set.copyOf(collections.keySet());
  }

  @Nullable Doc doc(Namespace namespace, int key) {
    Rows rows = collections.get(namespace);
    Cell cell = rows == null ? null : rows.cells[key];
    return cell == null ? null : cell.doc();
  }

  boolean isEmpty(Namespace namespace) {
    return IntStream.range(0, keys).allMatch(key -> doc(namespace, key) == null);
  }

  /** As a user's TRUNCATE does. */
  void empty(Namespace namespace) {
    Arrays.fill(rows(namespace).cells, null);
  }

  /**
   * @param scope what the writer follows; rows that get another name are kept only there
   */
  void apply(Item item, String scope) {
    switch (item) {
      case Item.Row row -> write(row);
      case Item.Cleared kept when world.has(Variation.KEEPS_DROPPED) -> {}
      case Item.Reset reset when world.has(Variation.COPIES_FIRST) -> empty(reset.namespace());
      case Item.Swept swept when swept.keepsRows() || world.has(Variation.COPIES_FIRST) -> {}
      case Item.Cleared cleared -> {
        if (cleared.namespace().collection().isEmpty()) {
          World.NAMES.forEach(name -> clear(name, cleared.version()));
        } else {
          clear(cleared.namespace(), cleared.version());
        }
      }
      case Item.Moved moved ->
          move(
              moved, scope.contains(moved.to().toString()) && !world.has(Variation.COPIES_RENAMED));
      case Item.Reset reset -> {
        Rows rows = rows(reset.namespace());
        if (!rows.generation.equals(reset.generation().id())) {
          rows.generation = reset.generation().id();
          rows.resets++;
        }
      }
      case Item.Swept swept -> sweep(swept);
      case Item.Told told -> {}
      case Item.Committed committed -> {}
    }
  }

  private void write(Item.Row row) {
    Rows rows = rows(row.namespace());
    Cell before = rows.cells[row.key()];
    if (row.isPatch() && (before == null || before.doc() == null)) {
      return;
    }
    // Who cannot be written to by somebody late takes a renewed row whatever it has.
    boolean anyway = row.isRenewed() && kind.fence == SinkKind.Fence.TERM;
    if (kind.hasVersions && !anyway) {
      boolean late =
          !row.version().isAfter(rows.floor)
              || (before != null && before.version().isAfter(row.version()));
      if (late) {
        return;
      }
    }
    rows.cells[row.key()] = new Cell(row.doc(), row.version(), rows.resets);
  }

  private void clear(Namespace namespace, Moment version) {
    Rows rows = rows(namespace);
    for (int key = 0; key < keys; key++) {
      Cell cell = rows.cells[key];
      if (cell != null && !(kind.hasVersions && cell.version().isAfter(version))) {
        rows.cells[key] = null;
      }
    }
    raiseFloor(rows, version);
  }

  private void move(Item.Moved moved, boolean isFollowed) {
    Cell[] from = rows(moved.namespace()).cells.clone();
    clear(moved.to(), moved.version());
    clear(moved.namespace(), moved.version());
    Rows to = rows(moved.to());
    // These rows can be ahead of the stream, and such a sink never gets a rename twice.
    boolean movesNewerRows = world.holdsStream() && kind.keepsCheckpoint;
    for (int key = 0; key < keys; key++) {
      Cell cell = from[key];
      boolean goesAlong =
          isFollowed
              && cell != null
              && to.cells[key] == null
              && (movesNewerRows || !cell.version().isAfter(moved.version()));
      if (goesAlong && cell != null) {
        to.cells[key] = new Cell(cell.doc(), cell.version(), to.resets);
      }
    }
  }

  /** The keys whose rows this sweep would remove from a table with versions. */
  IntStream staleKeys(Item.Swept swept) {
    Rows rows = collections.get(swept.namespace());
    Moment since = Moment.endOf(swept.generation().since());
    return IntStream.range(0, keys)
        .filter(key -> doc(swept.namespace(), key) != null)
        .filter(key -> !rows.cells[key].version().isAfter(since));
  }

  private void sweep(Item.Swept swept) {
    Rows rows = rows(swept.namespace());
    Moment since = Moment.endOf(swept.generation().since());
    for (int key = 0; key < keys; key++) {
      Cell cell = rows.cells[key];
      boolean untouched =
          cell != null
              && (kind.isLog() ? cell.reset() < rows.resets : !cell.version().isAfter(since));
      if (untouched) {
        rows.cells[key] = null;
      }
    }
    raiseFloor(rows, since);
  }

  /** Who has no transactions and no fence must refuse late rows of what is gone by itself. */
  private void raiseFloor(Rows rows, Moment version) {
    if (kind.hasVersions && version.isAfter(rows.floor)) {
      rows.floor = version;
    }
  }

  private Rows rows(Namespace namespace) {
    return collections.computeIfAbsent(namespace, it -> new Rows());
  }
}
