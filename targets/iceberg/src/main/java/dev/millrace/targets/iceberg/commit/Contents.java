package dev.millrace.targets.iceberg.commit;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Bookmark;
import dev.millrace.table.DocumentKey;
import dev.millrace.table.NameWarnings;
import dev.millrace.targets.iceberg.settings.IcebergNames;
import dev.millrace.targets.iceberg.settings.IcebergSettings;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a pipeline's tables hold as of one commit, and what they lack.
 *
 * @param tableNames the template that {@link TableNaming} has chosen; empty if it had no choice
 */
public record Contents(
    List<Entry> tables,
    List<Suspended> suspended,
    List<Rejected> deadLetters,
    @Nullable CommitPoint commitPoint,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String tableNames) {
  static final Contents EMPTY = new Contents(List.of(), List.of(), List.of(), null, "");

  public Contents {
    // Older versions stored none.
    tableNames = Objects.requireNonNullElse(tableNames, "");
  }

  /** The ids of the collection's documents that have dead letters. */
  Set<String> rejectedIds(Namespace collection) {
    return deadLetters.stream()
        .filter(it -> it.collection().equals(collection))
        .map(Rejected::id)
        .collect(Collectors.toSet());
  }

  /**
   * The table of one collection.
   *
   * @param id its {@code TableLabel.ID}
   * @param commit the {@code TableLabel.COMMIT} that it must have
   * @param settings the {@link IcebergSettings#rowSettings} at the start of its last snapshot
   * @param privatePaths the fields that are private in all its current rows
   * @param replaces the table that readers use, until a snapshot has filled this one
   */
  public record Entry(
      Namespace collection,
      String name,
      String id,
      String commit,
      String settings,
      List<String> privatePaths,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Entry replaces) {

    public Entry(
        Namespace collection,
        String name,
        String id,
        String commit,
        String settings,
        List<String> privatePaths) {
      this(collection, name, id, commit, settings, privatePaths, null);
    }

    Entry at(String other) {
      return new Entry(collection, name, id, other, settings, privatePaths, replaces);
    }
  }

  /** A collection whose changes are left out since this cluster time. */
  public record Suspended(
      Namespace collection,
      String reason,
      long time,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) String bookmark) {
    public Suspended {
      // Older versions stored none.
      bookmark = Objects.requireNonNullElse(bookmark, Bookmark.NONE);
    }
  }

  /** A dead letter. It has no document, because Iceberg accepts each one that is valid BSON. */
  public record Rejected(
      Namespace collection, String id, String version, String code, String reason) {
    public static Rejected of(DeadLetter it) {
      return new Rejected(it.namespace(), it.id(), it.version(), it.code(), it.reason());
    }

    public DeadLetterId address() {
      return new DeadLetterId(collection, id);
    }

    public DeadLetter toDeadLetter() {
      return DeadLetter.ofRow(address(), DocumentKey.of(id, null), version, code, reason, null);
    }
  }

  public Optional<Entry> table(Namespace collection) {
    return tables.stream().filter(it -> it.collection().equals(collection)).findFirst();
  }

  /** Warns of the tables whose names differ from those that the settings give them. */
  public List<Finding> nameWarnings(IcebergSettings settings) {
    return NameWarnings.ofTables(
        tables.stream()
            .filter(it -> !IcebergNames.isTemporary(it.name()))
            .collect(Collectors.toMap(Entry::collection, Entry::name)),
        settings::tableName,
        NameWarnings.UPGRADE);
  }

  public Set<Namespace> suspendedCollections() {
    return suspended.stream().map(Suspended::collection).collect(Collectors.toSet());
  }

  public Contents withTable(Namespace collection, Optional<Entry> table) {
    return new Contents(
        Stream.concat(
                tables.stream().filter(it -> !it.collection().equals(collection)), table.stream())
            .toList(),
        suspended,
        deadLetters,
        commitPoint,
        tableNames);
  }

  Contents with(Suspended added) {
    return new Contents(
        tables,
        Stream.concat(
                suspended.stream().filter(it -> !it.collection().equals(added.collection())),
                Stream.of(added))
            .toList(),
        deadLetters,
        commitPoint,
        tableNames);
  }

  public Contents without(Set<Rejected> discarded) {
    return new Contents(
        tables,
        suspended,
        deadLetters.stream().filter(it -> !discarded.contains(it)).toList(),
        commitPoint,
        tableNames);
  }

  /**
   * Withdraws the commit point if a collection is incomplete, which the engine may report later.
   */
  Contents checkedAgainst(CopyState snapshots) {
    boolean isIncomplete =
        snapshots.isMissingAny(suspendedCollections())
            || snapshots.collections().values().stream().anyMatch(CollectionCopy::isPending);
    return commitPoint == null || !commitPoint.consistent() || !isIncomplete
        ? this
        : new Contents(
            tables,
            suspended,
            deadLetters,
            new CommitPoint(
                commitPoint.time(), false, "a collection needs a snapshot", commitPoint.excluded()),
            tableNames);
  }
}
