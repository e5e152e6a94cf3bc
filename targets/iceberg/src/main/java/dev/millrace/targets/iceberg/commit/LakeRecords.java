package dev.millrace.targets.iceberg.commit;

import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.model.Term;
import dev.millrace.removal.internal.RecordKind;
import dev.millrace.removal.internal.TargetRecords;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.settings.IcebergNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The records of a removed pipeline in its state table. While the pipeline has tables, only the
 * commit point is deleted: a start needs the rest to recognize the tables, and to complete a
 * pending commit.
 */
public final class LakeRecords implements TargetRecords {
  private final Lake lake;
  private final String name;
  private final ValueTable<LakeState> state;

  /** Closing the records closes the lake. */
  public LakeRecords(Lake lake, String name) {
    this.lake = lake;
    this.name = name;
    this.state = LakeState.in(lake);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Optional<Stored> read() {
    return Optional.of(lake.call(state::read))
        .filter(it -> it.term() > 0)
        .map(it -> new Stored(new Term(it.term()), it.parsedCheckpoint(), Optional.empty()));
  }

  @Override
  public List<Table> tables(Set<String> keys) {
    return lake.call(() ->
        withDropped(recordedNames(state.read())).stream()
            .filter(it -> lake.find(it).filter(table -> lake.isOwn(it, table)).isPresent())
            .map(it -> new Table("", "table " + lake.identifier(it), List.of(dropCommand(it))))
            .toList());
  }

  /** Dropped tables have documents in their history, and nothing expires that after a removal. */
  private Set<String> withDropped(Set<String> recorded) {
    Set<String> names = new TreeSet<>(recorded);
    if (lake.hasNamespace()) {
      List<String> others =
          lake.tableNames().stream().filter(it -> !recorded.contains(it)).toList();
      names.addAll(VacantTables.findDropped(lake, others));
    }
    return names;
  }

  private static Set<String> recordedNames(LakeState stored) {
    List<Contents.Entry> entries = new ArrayList<>(stored.contents().tables());
    PendingCommit pending = stored.pending();
    if (pending != null) {
      entries.addAll(pending.contents().tables());
      entries.addAll(pending.drops());
    }
    return entries.stream()
        .flatMap(it -> Stream.concat(Stream.of(it), Stream.ofNullable(it.replaces())))
        .map(Contents.Entry::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Engines differ in their quotes. These are the standard's, which Trino and DuckDB use. */
  private String dropCommand(String table) {
    return Stream.concat(Stream.of(lake.identifier(table).namespace().levels()), Stream.of(table))
        .map(it -> '"' + it.replace("\"", "\"\"") + '"')
        .collect(Collectors.joining(".", "DROP TABLE ", ";"));
  }

  @Override
  public Map<RecordKind, Long> count(Deletion deletion) {
    Contents contents = lake.call(state::read).contents();
    boolean isAll = deletion.includesPosition();
    return Map.of(
        RecordKind.COMMIT_POINT, contents.commitPoint() == null ? 0L : 1L,
        RecordKind.SUSPENSIONS, isAll ? contents.suspended().size() : 0L,
        RecordKind.DROPPED_TABLES, isAll ? contents.tables().size() : 0L);
  }

  @Override
  public void fence(Term term) {
    String writer = IcebergNames.randomId();
    lake.call(() -> state.update(it -> it.fencedBy(term, writer)));
  }

  @Override
  public void delete(Term term, Deletion deletion) {
    lake.call(() -> state.update(it -> without(deletion, it.requireTerm(term))));
    // The checkpoint store would delay most of these deletions until it is closed.
    lake.call(() -> AuditTable.values(lake).update(any -> new AuditTable.Texts(Map.of())));
  }

  private static LakeState without(Deletion deletion, LakeState stored) {
    Contents contents = stored.contents();
    return deletion.includesPosition()
        ? new LakeState(stored.term(), stored.owner(), stored.writer(), "", Contents.EMPTY, null)
        : stored.with(
            new Contents(
                contents.tables(),
                contents.suspended(),
                contents.deadLetters(),
                null,
                contents.tableNames()),
            stored.pending());
  }

  @Override
  public void close() {
    lake.close();
  }
}
