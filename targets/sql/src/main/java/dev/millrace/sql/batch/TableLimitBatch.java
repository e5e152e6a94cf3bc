package dev.millrace.sql.batch;

import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.FieldRules;
import java.util.HashSet;
import java.util.Set;

/**
 * A batch that is also full when it writes to many tables, because its transaction holds locks for
 * each. A transaction of the source still stays whole.
 */
public final class TableLimitBatch extends ForwardingBatch {
  private final Parcel batch;
  private final ColumnRules rules;
  private final int maxTables;
  private final Set<Namespace> counted = new HashSet<>();
  private int tables;
  private int collections;

  public TableLimitBatch(Parcel batch, ColumnRules rules, int maxTables) {
    this.batch = batch;
    this.rules = rules;
    this.maxTables = maxTables;
  }

  @Override
  public void add(Change change) {
    batch.add(change);
    if (change instanceof Change.Committed) {
      return;
    }
    count(change.namespace());
    if (change instanceof Change.Renamed renamed) {
      count(renamed.to());
    }
    if (change instanceof Change.Renamed || change instanceof Change.Dropped) {
      // Count the collection again if this batch recreates it, because its new table needs locks of
      // its own.
      counted.remove(change.namespace());
    }
  }

  private void count(Namespace namespace) {
    if (counted.add(namespace)) {
      FieldRules its = rules.of(namespace);
      collections++;
      tables += 1 + its.childTables().size() + (its.history() ? 1 : 0);
    }
  }

  @Override
  public boolean isFull() {
    // More changes of a single collection need no more locks.
    return (collections > 1 && tables >= maxTables) || batch.isFull();
  }

  @Override
  public boolean isOverfull() {
    return (collections > 1 && tables >= 3L * maxTables / 2) || batch.isOverfull();
  }

  @Override
  Parcel batch() {
    return batch;
  }
}
