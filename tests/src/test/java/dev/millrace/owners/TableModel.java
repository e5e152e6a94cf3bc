package dev.millrace.owners;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The manual's rules of ownership for one table. It knows only the user's steps and the rows.
 *
 * <p>Timing decides which of two pipelines gets a free table, and when one follows a stopped owner.
 * So the model keeps all <em>possible</em> owners. Each change of the rows rules out those that
 * cannot have made it, and one must remain.
 */
final class TableModel {
  final String table;
  private final Map<String, DrawnSource> possibleOwners = new TreeMap<>();

  /** The pipelines that have yet to deliver a rename from or to this name. */
  private final Set<String> renaming = new HashSet<>();

  /** The pipelines for which the collection has existed at some time since they last caught up. */
  private final Set<String> filling = new HashSet<>();

  private final Set<DrawnPipeline> running = new HashSet<>();

  /** The pipelines that have run at some time in the present step. */
  private final Set<DrawnPipeline> active = new HashSet<>();

  /** The pipelines that have run throughout the present step, so none can have followed them. */
  private final Set<DrawnPipeline> steady = new HashSet<>();

  private Set<String> rows = Set.of();

  /** The rows before the present step. */
  private Set<String> settledRows = Set.of();

  TableModel(String table) {
    this.table = table;
  }

  void started(DrawnPipeline pipeline) {
    running.add(pipeline);
    active.add(pipeline);
  }

  void stopped(DrawnPipeline pipeline) {
    running.remove(pipeline);
    steady.remove(pipeline);
  }

  void renamedFor(DrawnPipeline pipeline) {
    renaming.add(pipeline.name());
  }

  void noteSources(Collection<DrawnPipeline> all) {
    all.stream().filter(this::hasDocuments).forEach(it -> filling.add(it.name()));
  }

  /** Call it when every running pipeline has delivered all earlier steps. */
  void caughtUp() {
    active.retainAll(running);
    steady.addAll(running);
    for (DrawnPipeline pipeline : running) {
      renaming.remove(pipeline.name());
      if (!hasDocuments(pipeline)) {
        filling.remove(pipeline.name());
      }
    }
  }

  /** Ends a step, and returns the rows that it has deleted or overwritten. */
  Set<String> takeLostRows() {
    Set<String> lost = new HashSet<>(settledRows);
    lost.removeAll(rows);
    settledRows = rows;
    return lost;
  }

  boolean hasRowsOf(DrawnPipeline pipeline) {
    return possibleOwners.keySet().equals(Set.of(pipeline.name()))
        && selects(pipeline)
        && hasDocuments(pipeline)
        && !rows.isEmpty();
  }

  /** Call it after a start with {@code --overwrite}, with the rows of that moment. */
  void overwrittenBy(DrawnPipeline pipeline, Set<String> present) {
    if (selects(pipeline) && hasDocuments(pipeline)) {
      possibleOwners.clear();
      possibleOwners.put(pipeline.name(), pipeline.source());
      steady.add(pipeline);
      rows = present;
    } else if (selects(pipeline)
        && possibleOwners.entrySet().stream()
            .anyMatch(it ->
                !follows(it.getKey(), steady)
                    && (it.getValue().equals(pipeline.source()) || mayBeDropped()))) {
      // It also empties the table that its predecessor has left of a dropped collection.
      possibleOwners.put(pipeline.name(), pipeline.source());
    }
  }

  /** Fails unless a possible owner can have changed the last observed rows into these. */
  void observe(Set<String> present) {
    List<DrawnPipeline> heirs = active.stream().filter(this::mayGetTable).toList();
    heirs.forEach(it -> possibleOwners.put(it.name(), it.source()));
    if (present.equals(rows)) {
      return;
    }
    List<String> authors =
        active.stream()
            .filter(it -> mayWrite(it) && explains(it.source(), present))
            .map(DrawnPipeline::name)
            .toList();
    if (authors.isEmpty()) {
      throw new IllegalStateException(
          "a pipeline that is not the owner has changed %s into %s".formatted(this, present));
    }
    possibleOwners.keySet().retainAll(authors);
    rows = present;
  }

  /** Whether the rows equal the owner's source, or the owner does not have to keep them current. */
  boolean isCurrent() {
    return possibleOwners.isEmpty()
        || possibleOwners.entrySet().stream()
            .anyMatch(
                it -> !follows(it.getKey(), running) || it.getValue().rows(table).equals(rows));
  }

  private boolean mayGetTable(DrawnPipeline pipeline) {
    boolean hasRowsForIt =
        selects(pipeline) && (filling.contains(pipeline.name()) || table.equals(DrawnSource.VIEW));
    if (possibleOwners.isEmpty()) {
      // A rename takes a table along, even to a name that the pipeline does not select.
      return hasRowsForIt || renaming.contains(pipeline.name());
    }
    return hasRowsForIt
        && possibleOwners.entrySet().stream()
            .filter(it -> !follows(it.getKey(), steady))
            .anyMatch(it -> it.getValue().equals(pipeline.source()) || mayBeDropped());
  }

  private boolean mayBeDropped() {
    return rows.isEmpty() || active.stream().anyMatch(it -> mayWrite(it) && !hasDocuments(it));
  }

  private boolean mayWrite(DrawnPipeline pipeline) {
    return possibleOwners.containsKey(pipeline.name())
        && (selects(pipeline) || renaming.contains(pipeline.name()));
  }

  private boolean explains(DrawnSource source, Set<String> present) {
    return present.stream().allMatch(it -> rows.contains(it) || source.hasWritten(it));
  }

  private boolean follows(String name, Set<DrawnPipeline> among) {
    return among.stream().anyMatch(it -> it.name().equals(name) && selects(it));
  }

  private boolean selects(DrawnPipeline pipeline) {
    return pipeline.tables().contains(table);
  }

  private boolean hasDocuments(DrawnPipeline pipeline) {
    return !pipeline.source().rows(table).isEmpty();
  }

  @Override
  public String toString() {
    return "table %s %s of pipeline %s"
        .formatted(table, rows, String.join(" or ", possibleOwners.keySet()));
  }
}
