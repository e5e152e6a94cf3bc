package dev.millrace.targets.iceberg;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.table.ColumnType;
import dev.millrace.table.TableUpgrade;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.commit.CommitProtocol;
import dev.millrace.targets.iceberg.commit.Contents;
import dev.millrace.targets.iceberg.commit.LakeState;
import dev.millrace.targets.iceberg.commit.PendingCommit;
import dev.millrace.targets.iceberg.commit.TableCommitter;
import dev.millrace.targets.iceberg.commit.TableNaming;
import dev.millrace.targets.iceberg.commit.VacantTables;
import dev.millrace.targets.iceberg.commit.WriterIndex;
import dev.millrace.targets.iceberg.settings.IcebergNames;
import dev.millrace.targets.iceberg.settings.IcebergSettings;
import dev.millrace.targets.iceberg.table.ColumnChange;
import dev.millrace.targets.iceberg.table.ColumnRewrite;
import dev.millrace.targets.iceberg.table.DeleteFiles;
import dev.millrace.targets.iceberg.table.Snapshots;
import dev.millrace.targets.iceberg.table.TableException;
import dev.millrace.targets.iceberg.table.UpgradePlanner;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.Transaction;
import org.apache.iceberg.types.Types;

/**
 * Changes the columns of each table in one commit, so an interruption leaves it as it was or
 * complete.
 */
final class IcebergUpgrade implements TableUpgrade {
  private final IcebergSettings settings;
  private final Lake lake;
  private final Map<Namespace, Map<String, ColumnType>> retyped;
  private final WriterIndex index;
  private final CommitProtocol protocol;
  private final Set<Namespace> upgraded = new HashSet<>();
  private Term fenced = Term.NONE;

  IcebergUpgrade(
      IcebergSettings settings, String pipeline, Map<Namespace, Map<String, ColumnType>> retyped) {
    this.retyped = retyped;
    this.settings = settings;
    this.lake = new Lake(settings.catalog(), pipeline);
    this.index = new WriterIndex(settings.indexFolder(pipeline));
    this.protocol =
        new CommitProtocol(
            lake, new TableCommitter(settings, index, new WarnOnce(IcebergUpgrade.class)));
  }

  @Override
  public List<Part> left() {
    return lake.call(() -> {
      LakeState state = LakeState.in(lake).read();
      PendingCommit pending = state.pending();
      Contents contents = pending == null ? state.contents() : pending.contents();
      return contents.tables().stream()
          .filter(it -> !IcebergNames.isTemporary(it.name()))
          .flatMap(entry ->
              lake.find(entry.name(), entry.id()).flatMap(it -> part(contents, entry, it)).stream())
          .toList();
    });
  }

  private UpgradePlanner planner(Contents.Entry entry, Table table) {
    return new UpgradePlanner(
        settings, entry.collection(), table, retyped.getOrDefault(entry.collection(), Map.of()));
  }

  private Optional<Part> part(Contents contents, Contents.Entry entry, Table table) {
    List<ColumnChange> changes = planner(entry, table).changes();
    List<String> statements =
        Stream.concat(
                changes.stream().map(it -> describe(entry.name(), table.schema(), it)),
                nextName(contents, entry)
                    .map(it -> "-- table %s becomes %s".formatted(entry.name(), it))
                    .stream())
            .toList();
    if (statements.isEmpty()) {
      return Optional.empty();
    }
    long rows = 0;
    long bytes = 0;
    if (changes.stream().anyMatch(it -> it.changesValues(table.schema()))) {
      for (FileScanTask task : Snapshots.files(table).values()) {
        rows +=
            task.file().recordCount()
                - DeleteFiles.exclusive(task).stream().mapToLong(DeleteFile::recordCount).sum();
        bytes += task.file().fileSizeInBytes();
      }
    }
    return Optional.of(new Part(entry.collection(), entry.name(), rows, bytes, statements));
  }

  private static String describe(String table, Schema schema, ColumnChange change) {
    Types.NestedField old = schema.findField(change.column().id());
    return "-- %s: column %s (%s) becomes %s (%s%s)%s"
        .formatted(
            table,
            old.name(),
            old.type(),
            change.name(),
            change.type(),
            change.next().widens() ? ", or wider when numbers need it" : "",
            change.readsTexts()
                ? ", and gets the values that older rows have as text. Incremental models need a full load"
                : "");
  }

  @Override
  public long step(Term term, Part part) {
    if (upgraded.contains(part.namespace())) {
      return 0;
    }
    return lake.call(() -> {
      fence(term);
      protocol.read().contents().table(part.namespace()).ifPresent(this::upgrade);
      LakeState state = protocol.read();
      state
          .contents()
          .table(part.namespace())
          .ifPresent(entry ->
              nextName(state.contents(), entry).ifPresent(name -> rename(state, entry, name)));
      upgraded.add(part.namespace());
      return part.rows();
    });
  }

  /** The files of a pending commit have the old columns, so it must be applied first. */
  private void fence(Term term) {
    if (!term.equals(fenced) && protocol.fence(term).pending() != null) {
      throw Failure.fatal(
          TableException.CODE,
          "the columns cannot change, because a table rejects the pipeline's last commit. Start the pipeline, follow its message, and run this command again");
    }
    fenced = term;
  }

  private void upgrade(Contents.Entry entry) {
    Table table =
        lake.find(entry.name(), entry.id()).orElseThrow(() -> TableException.missing(entry.name()));
    UpgradePlanner planner = planner(entry, table);
    List<ColumnChange> changes = planner.changes();
    if (changes.isEmpty()) {
      return;
    }
    boolean needsNoSnapshot = planner.areOnlyDifference(changes, entry.settings());
    Transaction transaction = table.newTransaction();
    new ColumnRewrite(transaction, settings.json()).apply(changes);
    // A pipeline that has started meanwhile writes files with the old columns.
    protocol.read();
    transaction.commitTransaction();
    if (needsNoSnapshot) {
      protocol.replace(
          new Contents.Entry(
              entry.collection(),
              entry.name(),
              entry.id(),
              entry.commit(),
              settings.rowSettings(entry.collection()),
              entry.privatePaths()));
    }
  }

  private Optional<String> nextName(Contents contents, Contents.Entry entry) {
    return Optional.of(TableNaming.applied(settings, lake, contents).tableName(entry.collection()))
        .filter(name -> contents.tables().stream().noneMatch(it -> it.name().equals(name)));
  }

  /**
   * Renames the table through the {@link CommitProtocol}, so the next start completes an
   * interrupted rename.
   */
  private void rename(LakeState state, Contents.Entry entry, String name) {
    Optional<Table> taken = lake.find(name).filter(it -> !VacantTables.isVacant(lake, name, it));
    if (taken.isPresent()) {
      throw TableException.foreign(name, taken.get(), lake.pipeline());
    }

    String id = IcebergNames.randomId();
    Namespace collection = entry.collection();
    Contents.Entry next =
        new Contents.Entry(
            collection, name, entry.id(), id, entry.settings(), entry.privatePaths());
    Contents result =
        protocol.commit(
            new PendingCommit(
                id,
                state.checkpoint(),
                state.contents().withTable(collection, Optional.of(next)),
                List.of(),
                List.of(new PendingCommit.Rename(collection, entry.id(), entry.name(), name)),
                List.of(
                    new PendingCommit.TableChange(
                        next,
                        entry.commit(),
                        false,
                        false,
                        List.of(),
                        Map.of(),
                        "",
                        null,
                        Map.of()))));
    if (result.table(collection).isEmpty()) {
      throw Failure.fatal(
          TableException.CODE,
          "the catalog refuses to rename or copy table %s. It keeps its rows, and the next start fills a new table %s"
              .formatted(entry.name(), name));
    }
  }

  @Override
  public void complete(Term term) {
    // Each table's own properties show that it is complete.
  }

  @Override
  public void close() {
    index.close();
    lake.close();
  }
}
