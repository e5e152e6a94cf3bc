package dev.millrace.targets.mongodb.writing;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.owner.TableGuard;
import dev.millrace.table.Row;
import dev.millrace.table.TableStep;
import dev.millrace.targets.mongodb.client.DocumentEdit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * The part of a batch that one transaction writes: the last state of each changed document, and
 * optionally a commit point. The part can end with a {@code TableStep}, such as a drop or rename,
 * which runs after the transaction.
 */
public final class BatchPart {
  private final Map<Namespace, Map<String, DocumentEdit>> edits = new LinkedHashMap<>();
  private final Map<Namespace, BsonDocument> created = new HashMap<>();

  /** The collections that the source has created without documents. */
  private final Set<Namespace> begunEmpty = new HashSet<>();

  private @Nullable CommitPoint commit;
  private @Nullable TableStep step;
  private @Nullable Position through;

  /** Returns a collection's edits. The target creates the collection even if they stay empty. */
  Map<String, DocumentEdit> in(Namespace namespace) {
    return edits.computeIfAbsent(namespace, any -> new LinkedHashMap<>());
  }

  /**
   * Adds or replaces the edit of a document.
   *
   * @param change receives the document's previous edit in this part, or null
   * @return by how many bytes the part has grown
   */
  long edit(Namespace namespace, String key, UnaryOperator<@Nullable DocumentEdit> change) {
    Map<String, DocumentEdit> documents = in(namespace);
    DocumentEdit previous = documents.get(key);
    long before = previous == null ? 0 : previous.bytes();
    DocumentEdit next = change.apply(previous);
    documents.put(key, next);
    return next.bytes() - before;
  }

  /** The options that collections were created with in the source, if their events have them. */
  public Map<Namespace, BsonDocument> created() {
    return created;
  }

  void beginsEmpty(Namespace namespace) {
    begunEmpty.add(namespace);
  }

  void committed(CommitPoint point) {
    commit = point;
  }

  /**
   * @param position the resume position after this step; null if it is unknown
   */
  void endsWith(TableStep last, @Nullable Position position) {
    step = last;
    through = position;
  }

  /** Claims the part's collections, and removes all that would change those of other pipelines. */
  void restrictTo(TableGuard guard, Checkpoint checkpoint) {
    Map<Namespace, Map<String, Row>> edited = new HashMap<>();
    edits.keySet().forEach(it -> edited.put(it, Map.of()));
    List<TableStep> wanted = new ArrayList<>();
    // The guard lets a pipeline repeat a rename only if it has seen all of the collection's
    // changes.
    begunEmpty.forEach(it -> wanted.add(new TableStep.Create(it)));
    wanted.add(new TableStep.Rows(edited, Map.of(), false));
    if (step != null) {
      wanted.add(step);
    }
    step = null;
    for (TableStep admitted : guard.admit(wanted, checkpoint)) {
      if (admitted instanceof TableStep.Rows rows) {
        edits.keySet().retainAll(rows.byNamespace().keySet());
      } else if (!(admitted instanceof TableStep.Create)) {
        // Only the last step counts. The guard drops a seized table before its snapshot because of
        // row versions. Documents have none, so the collection keeps its indexes and shard key.
        step = admitted;
      }
    }
  }

  boolean isEmpty() {
    return edits.isEmpty() && commit == null && step == null;
  }

  Map<Namespace, Map<String, DocumentEdit>> edits() {
    return edits;
  }

  /** The collection whose snapshot begins after this part. */
  Optional<Namespace> beginsSnapshotOf() {
    return step instanceof TableStep.Reset reset
        ? Optional.of(reset.namespace())
        : Optional.empty();
  }

  boolean hasStep() {
    return step != null;
  }

  /** The first step stands for the edits, which are no rows because some are partial updates. */
  List<TableStep> steps() {
    TableStep documents = new TableStep.Rows(Map.of(), Map.of(), false);
    return Stream.of(documents, step, commit == null ? null : new TableStep.Commit(commit))
        .filter(Objects::nonNull)
        .toList();
  }

  public Optional<Position> through() {
    return Optional.ofNullable(through);
  }
}
