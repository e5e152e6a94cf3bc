package dev.millrace.verify;

import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.internal.scope.RestoredSource;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.bson.BsonValue;

/**
 * Checks again the <em>suspects</em>, the rows that seemed to differ from their documents, to
 * separate real differences from replication lag.
 *
 * <p>Each round reads the stored resume position P, then documents and rows, then the present time
 * N, then the change stream from P to N. The target has all changes up to P. So if a document did
 * not change between P and N, its difference is real. If it changed, a later round checks it again;
 * if the pipeline is not running, the change counts as undelivered. A document that never stops
 * changing counts as equal if its row matches any state that the document had from P to N.
 *
 * <p>Some pipelines have no change stream, and find changes by scanning the source repeatedly. For
 * such a pipeline, the rows are only compared again. A difference that remains is reported,
 * although it may be a change since the last scan.
 *
 * <p>A row can also change without an event in the stream. First, a snapshot may begin at any time,
 * so each round reads the checkpoint again at its end. Second, the retry of a dead letter writes
 * the row and deletes the dead letter. If dead letters were read only after the rows, a retry in
 * between would leave a difference that nothing explains. So they are read before the rows, and
 * once more afterwards to find new ones. Third, a table that is {@linkplain
 * dev.millrace.table.TableView#isBehind behind}, because it lacks changes from before P, may catch
 * up. So each round asks for such tables before it reads rows.
 */
final class Recheck {
  /** After this many rounds, rows that still change are compared with past versions. */
  private static final int ROUNDS_BEFORE_PAST = 2;

  /** The most rows per round to compare with past versions: each needs several reads. */
  private static final int MAX_PAST_COMPARISONS = 50;

  private final VerificationParts parts;
  private final CopySource source;
  private final HashComparison comparison;
  private final PastStates past;
  private final Progress progress;

  /** How long to keep rechecking rows whose documents change. */
  private final Duration wait;

  private int rounds;

  /** The messages that {@code explainLag} has printed. */
  private final Set<String> printedReasons = new HashSet<>();

  private final Map<RowId, Differing> differing = new LinkedHashMap<>();

  /** The rows that kept changing, or could not be checked. */
  private final Set<RowId> unsettled = new LinkedHashSet<>();

  private final Set<RowId> undelivered = new LinkedHashSet<>();
  private final Set<RowId> deadLetters = new LinkedHashSet<>();

  /**
   * The rows that match a recent, but not the newest, state of their document. They count as equal.
   */
  private final Set<RowId> outdated = new HashSet<>();

  /**
   * @param extras whether a row without a document counts as a difference
   */
  Recheck(
      VerificationParts parts,
      CopySource source,
      boolean extras,
      Progress progress,
      Duration wait) {
    this.parts = parts;
    this.source = source;
    DocumentComparer documents = new DocumentComparer(parts.tables());
    Lookup lookup = new Lookup(source);
    this.comparison = new HashComparison(parts.tables(), lookup, documents, extras);
    this.past = new PastStates(lookup, documents);
    this.progress = progress;
    this.wait = wait.plus(parts.commitDelay());
  }

  /**
   * Repeats rounds until each suspect is classified, or {@code wait} has passed.
   *
   * @param suspects rows, with the {@code _id}s of their documents
   * @param notBefore documents are read as of this cluster time or later, so that a later
   *     comparison can rely on the result from that time on
   */
  RecheckResult settle(Map<RowId, BsonValue> suspects, long notBefore) {
    Backoff backoff = new Backoff(wait);
    Map<RowId, BsonValue> remaining = suspects;
    while (!remaining.isEmpty()) {
      remaining = round(remaining, notBefore);
      if (!remaining.isEmpty() && backoff.isOver()) {
        unsettled.addAll(remaining.keySet());
        break;
      }
      if (!remaining.isEmpty()) {
        backoff.pause();
      }
    }
    return new RecheckResult(
        differing, unsettled, undelivered, deadLetters, outdated, remaining.keySet());
  }

  /** Returns the suspects that need another round. */
  private Map<RowId, BsonValue> round(Map<RowId, BsonValue> suspects, long notBefore) {
    Stored stored = parts.store().read().orElseThrow(Verification::neverRan);
    Checkpoint checkpoint = stored.checkpoint().orElseThrow(Verification::neverRan);
    Set<Namespace> behind =
        suspects.keySet().stream()
            .map(RowId::namespace)
            .distinct()
            .filter(parts.tables()::isBehind)
            .collect(Collectors.toSet());
    // Discard the cached table definitions, because a missing column, or a missing child table
    // (for the elements of an array), may have been restored meanwhile.
    suspects.keySet().stream()
        .map(RowId::namespace)
        .distinct()
        .forEach(parts.tables()::forgetColumns);
    Set<RowId> rejected = withDeadLetters(suspects.keySet());
    Map<RowId, HashComparison.Differs> differences =
        comparison.at(
            suspects,
            checkpoint.position().isOfScan()
                ? ClusterTime.NONE
                : ClusterTime.later(checkpoint.position().clusterTime(), notBefore),
            /* hashesExtraRows= */ rounds >= ROUNDS_BEFORE_PAST);
    if (differences.isEmpty()) {
      return Map.of();
    }
    explainLag(differences, behind);
    long until = source.now();
    Optional<ChangedRows> changed = changed(checkpoint, until, differences, suspects);
    if (changed.isEmpty()) {
      unsettled.addAll(differences.keySet());
      return Map.of();
    }
    Stored after = parts.store().read().orElseThrow(Verification::neverRan);
    Map<RowId, BsonValue> changing = new LinkedHashMap<>();
    Map<RowId, Differing> real = new LinkedHashMap<>();
    differences.forEach((row, compared) -> {
      BsonValue id = Objects.requireNonNull(suspects.get(row));
      if (changed.get().has(row)
          || behind.contains(row.namespace())
          || !wasComplete(row.namespace(), stored, after)) {
        changing.put(row, id);
      } else {
        real.put(row, new Differing(compared.how(), id, compared.obstacle()));
      }
    });
    rejected.addAll(withDeadLetters(real.keySet()));
    rejected.stream().filter(row -> real.remove(row) != null).forEach(deadLetters::add);
    differing.putAll(real);
    if (changing.isEmpty()) {
      return changing;
    }
    if (parts.isRunning().test(stored)) {
      rounds++;
      if (rounds > ROUNDS_BEFORE_PAST) {
        removeEqualToPast(changing, differences, checkpoint, changed.get());
      }
      return changing;
    }
    undelivered.addAll(changing.keySet());
    return Map.of();
  }

  /**
   * Prints once why a table is behind, for example because a column could not be added yet. That
   * does not count as a difference, but the user should know of it.
   */
  private void explainLag(Map<RowId, HashComparison.Differs> rows, Set<Namespace> behind) {
    rows.forEach((row, compared) ->
        compared
            .obstacle()
            .map(RepairObstacle::advice)
            .filter(it -> behind.contains(row.namespace()) && printedReasons.add(it))
            .ifPresent(progress::say));
  }

  /**
   * Removes from {@code changing} the rows that match a state that their document has had since the
   * checkpoint.
   */
  private void removeEqualToPast(
      Map<RowId, BsonValue> changing,
      Map<RowId, HashComparison.Differs> differences,
      Checkpoint checkpoint,
      ChangedRows changed) {
    long position = checkpoint.position().clusterTime();
    List<RowId> some =
        changing.keySet().stream()
            .filter(row -> !changed.times(row).isEmpty())
            .limit(MAX_PAST_COMPARISONS)
            .toList();
    for (RowId row : some) {
      BsonValue id = Objects.requireNonNull(changing.get(row));
      HashComparison.Differs compared = Objects.requireNonNull(differences.get(row));
      if (past.had(row, id, compared, position, changed.times(row))) {
        changing.remove(row);
        outdated.add(row);
      }
    }
  }

  /**
   * Reads the change stream from the checkpoint to {@code until}, to find out which of these rows
   * have changed documents. Empty if that cannot be determined.
   */
  private Optional<ChangedRows> changed(
      Checkpoint checkpoint,
      long until,
      Map<RowId, HashComparison.Differs> rows,
      Map<RowId, BsonValue> ids) {
    try {
      // Start a new time limit, because reading large rows may have used up the limit of settle().
      return ChangedRows.between(checkpoint, until, parts, rows, ids, new Backoff(wait));
    } catch (MillraceException e) {
      if (!(e.failure() instanceof Failure.PositionLost)) {
        throw e;
      }
      if (e.failure().code().equals(RestoredSource.CODE) || RestoredSource.isNotedIn(checkpoint)) {
        // The pipeline cannot resume from its position, so it will deliver no change of these rows.
        progress.say("MongoDB was restored from a backup, so the target can have the newer data");
        return Optional.of(ChangedRows.none(parts));
      }
      progress.say(
          "MongoDB no longer has all changes after the pipeline's resume position, so Millrace cannot tell differences from changes that are not delivered yet");
      return Optional.empty();
    }
  }

  /**
   * Whether the target had the whole collection all the time between two reads of the checkpoint
   * store. That requires two things. First, no snapshot was pending or has begun (which changes the
   * collection's generation): during a snapshot, a row may be outdated although the stream has no
   * change. Second, no leader has taken over (which changes the term): a new leader may resume at
   * an earlier position, or with another filter.
   */
  private static boolean wasComplete(Namespace namespace, Stored before, Stored after) {
    CopyState first = before.checkpoint().orElseThrow(Verification::neverRan).copy();
    CopyState last = after.checkpoint().orElseThrow(Verification::neverRan).copy();
    return before.term().equals(after.term())
        && !Selection.isPending(first, namespace)
        && !Selection.isPending(last, namespace)
        && Selection.generation(first, namespace).equals(Selection.generation(last, namespace));
  }

  private Set<RowId> withDeadLetters(Set<RowId> rows) {
    Map<Namespace, List<String>> keys = new LinkedHashMap<>();
    rows.forEach(
        row -> keys.computeIfAbsent(row.namespace(), any -> new ArrayList<>()).add(row.key()));
    Set<RowId> found = new LinkedHashSet<>();
    keys.forEach((namespace, all) ->
        parts
            .tables()
            .deadLetters(namespace, all)
            .forEach(key -> found.add(new RowId(namespace, key))));
    return found;
  }
}
