package dev.millrace.sql.batch;

import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Delivery;
import dev.millrace.sink.Parcel;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.FieldRules;
import java.util.HashSet;
import java.util.Set;

/**
 * A batch that is also full when it writes to many tables, because its transaction holds locks for
 * each. A transaction of the source still stays whole.
 */
public final class TableLimitParcel implements Parcel {
  private final Parcel parcel;
  private final ColumnRules rules;
  private final int mostTables;
  private final Set<Namespace> counted = new HashSet<>();
  private int tables;
  private int collections;

  public TableLimitParcel(Parcel parcel, ColumnRules rules, int mostTables) {
    this.parcel = parcel;
    this.rules = rules;
    this.mostTables = mostTables;
  }

  @Override
  public void add(Change change) {
    parcel.add(change);
    if (change instanceof Change.Committed) {
      return;
    }
    count(change.namespace());
    if (change instanceof Change.Renamed renamed) {
      count(renamed.to());
    }
    if (change instanceof Change.Renamed || change instanceof Change.Dropped) {
      // The next table of this name has locks of its own.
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
    return (collections > 1 && tables >= mostTables) || parcel.isFull();
  }

  @Override
  public int changes() {
    return parcel.changes();
  }

  @Override
  public long bytes() {
    return parcel.bytes();
  }

  @Override
  public int room() {
    return parcel.room();
  }

  @Override
  public Delivery send(Checkpoint through) {
    return parcel.send(through);
  }
}
