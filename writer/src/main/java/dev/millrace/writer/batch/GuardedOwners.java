package dev.millrace.writer.batch;

import dev.millrace.model.Namespace;
import dev.millrace.owner.FilledTable;
import dev.millrace.owner.FilledTables;
import dev.millrace.owner.OwnerStore;
import dev.millrace.owner.TableGuard;
import dev.millrace.sink.parts.Owning;
import java.util.Map;
import java.util.Set;

/** The {@link Owning} part of a {@link TableWriter}. It holds the guard of the sink's batches. */
public final class GuardedOwners implements Owning {
  private final OwnerStore owners;
  private final FilledTables tables;
  private final boolean isReadableBeforeFence;
  private volatile TableGuard guard = TableGuard.NONE;

  public GuardedOwners(OwnerStore owners, FilledTables tables, boolean isReadableBeforeFence) {
    this.owners = owners;
    this.tables = tables;
    this.isReadableBeforeFence = isReadableBeforeFence;
  }

  @Override
  public OwnerStore owners() {
    return owners;
  }

  @Override
  public boolean isReadableBeforeFence() {
    return isReadableBeforeFence;
  }

  @Override
  public Map<Namespace, FilledTable> filledTables(
      Set<Namespace> collections, boolean includesRecorded) {
    return tables.filledTables(collections, includesRecorded);
  }

  @Override
  public void guardWith(TableGuard next) {
    guard = next;
  }

  /** Until {@link #guardWith} is called, this guard lets the sink write to every table. */
  public TableGuard guard() {
    return guard;
  }
}
