package dev.millrace.targets.iceberg.catalog;

import dev.millrace.targets.iceberg.storage.CheckedFileIO;
import java.util.function.UnaryOperator;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableOperations;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.encryption.EncryptionManager;
import org.apache.iceberg.exceptions.CommitFailedException;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.LocationProvider;

/**
 * Keeps the Iceberg library from deleting the files of a commit that may have succeeded. If the
 * catalog reports a conflict, the library assumes that the commit has failed. But HTTP clients,
 * JDBC pools and gateways repeat requests, and the repetition of a successful commit is reported as
 * a conflict too.
 *
 * @param progress a callback that runs after catalog responses and file transfers, to report that
 *     the work advances. It throws if Millrace has closed the connection
 * @param caching may wrap the table's file access in a cache
 * @param refreshes whether {@link #refresh} asks the catalog; if false, it returns the metadata
 *     that is already loaded
 */
public record CheckedOperations(
    TableOperations inner, Runnable progress, UnaryOperator<FileIO> caching, boolean refreshes)
    implements TableOperations {

  /**
   * Wraps the error of a commit whose outcome is uncertain. The library does not know this class,
   * and so neither deletes the commit's files nor retries it.
   */
  public static final class UnconfirmedCommitException extends RuntimeException {
    UnconfirmedCommitException(RuntimeException cause) {
      super("the catalog has not confirmed a commit", cause);
    }
  }

  /** Returns the same table, with its operations wrapped in this class. */
  static Table around(Table loaded, Runnable progress, UnaryOperator<FileIO> caching) {
    BaseTable table = (BaseTable) loaded;
    return new BaseTable(
        new CheckedOperations(table.operations(), progress, caching, true),
        table.name(),
        table.reporter());
  }

  /**
   * Begins a transaction that skips the library's usual reload of the table before the commit. The
   * caller must add an Iceberg snapshot in it. Only then is skipping safe: if the table has a newer
   * snapshot by then, the catalog rejects the added snapshot because of its outdated parent.
   */
  public static Transaction onLoadedSnapshot(Table loaded) {
    BaseTable table = (BaseTable) loaded;
    CheckedOperations it = (CheckedOperations) table.operations();
    return new BaseTable(
            new CheckedOperations(it.inner, it.progress, it.caching, false),
            table.name(),
            table.reporter())
        .newTransaction();
  }

  @Override
  public void commit(TableMetadata base, TableMetadata next) {
    Snapshot snapshot = next.currentSnapshot();
    if (snapshot == null || base.snapshot(snapshot.snapshotId()) != null) {
      // A commit without a new snapshot has no files to protect.
      inner.commit(base, next);
      return;
    }
    try {
      commitAndVerifyConflict(base, next, snapshot.snapshotId());
    } catch (RuntimeException e) {
      throw new UnconfirmedCommitException(e);
    }
  }

  /** Commits, and ignores a reported conflict if the table has the new snapshot nevertheless. */
  private void commitAndVerifyConflict(TableMetadata base, TableMetadata next, long snapshotId) {
    try {
      // This sends one request, or several if the catalog accepts only one snapshot at a time.
      SplitCommit.commit(inner, base, next);
    } catch (CommitFailedException e) {
      if (reload().snapshot(snapshotId) == null) {
        throw e;
      }
    }
  }

  /** Makes the library delete a commit's files only after errors that it knows to mean failure. */
  @Override
  public boolean requireStrictCleanup() {
    return true;
  }

  @Override
  public TableMetadata refresh() {
    progress.run();
    return refreshes ? reload() : current();
  }

  /**
   * Loads the table's metadata from the catalog. Fails if it is older than the metadata already
   * loaded, because the newest files would then look unused, and could be deleted.
   */
  private TableMetadata reload() {
    long known = inner.current().lastSequenceNumber();
    TableMetadata found = inner.refresh();
    progress.run();
    if (found.lastSequenceNumber() < known) {
      throw IcebergFailures.retry(
          "the catalog has returned an outdated version of the table in " + found.location());
    }
    return found;
  }

  @Override
  public FileIO io() {
    return caching.apply(CheckedFileIO.around(inner.io(), progress));
  }

  @Override
  public TableOperations temp(TableMetadata uncommitted) {
    return new CheckedOperations(inner.temp(uncommitted), progress, caching, refreshes);
  }

  @Override
  public TableMetadata current() {
    return inner.current();
  }

  @Override
  public EncryptionManager encryption() {
    return inner.encryption();
  }

  @Override
  public String metadataFileLocation(String fileName) {
    return inner.metadataFileLocation(fileName);
  }

  @Override
  public LocationProvider locationProvider() {
    return inner.locationProvider();
  }
}
