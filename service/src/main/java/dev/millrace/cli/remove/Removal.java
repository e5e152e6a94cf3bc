package dev.millrace.cli.remove;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.internal.stop.StoredStops;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.deadletters.NoDeadLetters;
import dev.millrace.deadletters.admin.DeadLetterPages;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.owner.EarlierPipeline;
import dev.millrace.owner.Holdings;
import dev.millrace.owner.Writer;
import dev.millrace.removal.internal.RecordKind;
import dev.millrace.removal.internal.TargetRecords;
import dev.millrace.removal.internal.TargetRecords.Deletion;
import dev.millrace.removal.internal.TargetRecords.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Deletes the records of a pipeline that does not run, except those that protect existing data.
 *
 * <p>While a table exists, its claim, its name, its columns and its owner's rules stay. A target
 * without an {@link OwnerStore} has those rules only in the checkpoint, so that stays instead. The
 * dead letters then stay too, because a pipeline that resumes must know what its tables lack. The
 * term always stays: without it, a frozen instance could write again.
 *
 * <p>An object describes the records as they were when it was created.
 */
public final class Removal {
  private final CheckpointStore store;
  private final TargetRecords target;
  private final Supplier<Optional<DeadLetterStore>> deadLetters;
  private final Optional<Stored> inStore;
  private final Optional<Stored> inTarget;
  private final Optional<Holdings> holdings;
  private final List<Table> tables;

  /** The keys of the pipeline's tables that no longer exist, including those that it shared. */
  private final Set<String> gone;

  private final Deletion deletion;

  /** Reads the records, and changes nothing. */
  public Removal(
      CheckpointStore store,
      TargetRecords target,
      Supplier<Optional<DeadLetterStore>> deadLetters) {
    this.store = store;
    this.target = target;
    this.deadLetters = deadLetters;
    this.inStore = stateOf(store);
    this.inTarget = target.read();
    Optional<Checkpoint> checkpoint = checkpointAmong(inTarget, inStore);
    this.holdings = target.owners().map(it -> new Holdings(it, checkpoint));

    Set<String> keys = new TreeSet<>(holdings.map(Holdings::tables).orElse(Set.of()));
    if (inTarget.isPresent() && holdings.filter(Holdings::isAlone).isPresent()) {
      // A running pipeline deletes the claims of collections that were dropped long ago.
      keys.addAll(target.formerTables());
    }
    this.tables = target.tables(keys);
    tables.forEach(it -> keys.remove(it.key()));
    this.gone = Set.copyOf(keys);
    keys.removeIf(it -> !partnersIn(holdings, it).isEmpty());
    boolean keepsPosition = target.keepsPosition() || (holdings.isEmpty() && !tables.isEmpty());
    this.deletion = new Deletion(!keepsPosition, Set.copyOf(keys));
  }

  /** Reads a store without the tokens of other programs, which it reports for every name. */
  public static Optional<Stored> stateOf(CheckpointStore store) {
    return store
        .read()
        .filter(it -> !it.term().equals(Term.NONE))
        .map(it ->
            new Stored(
                it.term(),
                it.checkpoint().filter(one -> !one.term().equals(Term.NONE)),
                it.holder()));
  }

  private static Optional<Checkpoint> checkpointAmong(
      Optional<Stored> one, Optional<Stored> other) {
    return one.flatMap(Stored::checkpoint).or(() -> other.flatMap(Stored::checkpoint));
  }

  private static List<String> partnersIn(Optional<Holdings> holdings, String key) {
    return holdings.map(it -> it.partnersIn(key)).orElse(List.of());
  }

  /** Reads the records again. */
  public Removal reread() {
    return new Removal(store, target, deadLetters);
  }

  /** Whether any record of the pipeline exists, if only its term. */
  public boolean isKnown() {
    return inStore.isPresent() || isInTarget();
  }

  private boolean isInTarget() {
    return inTarget.isPresent()
        || !tables.isEmpty()
        || holdings.filter(Holdings::isRecorded).isPresent()
        || !countInTarget().isEmpty();
  }

  /** The pipeline that has written the records; empty if they do not describe its source. */
  public Optional<Writer> writer(String pipeline) {
    return holdings
        .flatMap(Holdings::writer)
        .filter(it -> !it.deployment().isEmpty() || !it.hosts().isEmpty())
        .or(() ->
            checkpointAmong(inTarget, inStore)
                .map(it -> EarlierPipeline.of(pipeline, it, true, Namespace::toString).writer()));
  }

  /** Whether the target shows no stop, and the checkpoint store names no process to ask. */
  public boolean mayRunWithAnotherStore() {
    return inStore.flatMap(Stored::holder).isEmpty()
        && holdings.filter(Holdings::mayRun).isPresent();
  }

  /** Whether nothing in the target shows that the pipeline's process has ended. */
  public boolean mayRun() {
    return holdings.map(Holdings::mayRun).orElse(true);
  }

  /**
   * Whether another pipeline of the target could take over the tables that stay. See {@link #run}.
   */
  public boolean mayHandOver(boolean keepsStop) {
    return holdings
        .filter(it -> !it.isAlone() && !(keepsStop && it.isStoppedOnRequest()))
        .isPresent();
  }

  /** The term that the one for {@link #run} must exceed. */
  public Term termOfTarget() {
    return inTarget.map(Stored::term).orElse(Term.NONE);
  }

  public Inventory inventory() {
    List<String> deletable = new ArrayList<>();
    List<String> staying = new ArrayList<>();
    if (checkpointAmong(inTarget, inStore).isPresent()) {
      if (deletion.includesPosition()) {
        deletable.add("the resume position");
      } else {
        staying.add(
            tables.isEmpty()
                ? "the resume position"
                : "the resume position, because it has the rules that protect the data");
      }
    }
    if (!audited().isEmpty()) {
      deletable.add("the results of verify and the audit");
    }
    long letters = countDeadLetters();
    if (letters > 0 && deletesDeadLetters()) {
      deletable.add(counted(letters, "dead letter"));
    } else if (letters > 0) {
      staying.add(
          counted(letters, "dead letter")
              + ", which a later start would need. To delete them, run `millrace deadletters discard --all --yes`");
    }
    if (withCommitEvent().isPresent()) {
      deletable.add("the commit point: consumers receive a last commit event that withdraws it");
    }
    countInTarget()
        .forEach((kind, count) ->
            deletable.add("%s (%s)".formatted(kind.words(), counted(count, "record"))));
    holdings.ifPresent(it -> describeOwnership(it, deletable, staying));
    staying.addAll(target.notes());
    return new Inventory(
        deletable,
        deletesDeadLetters() ? letters : 0,
        tables.stream().map(this::withPartners).toList(),
        staying);
  }

  private void describeOwnership(Holdings own, List<String> deletable, List<String> staying) {
    long claims = gone.stream().filter(own.tables()::contains).count();
    if (claims > 0) {
      deletable.add("the ownership of " + counted(claims, "dropped table"));
    }
    if (!tables.isEmpty()) {
      staying.add(
          "the records that protect the data: its names, its columns and its owner's rules");
    } else if (own.isRegistered()) {
      deletable.add("the pipeline's source and rules");
    }
  }

  /** A shared table gets no command, because that would delete the rows of another pipeline. */
  private Table withPartners(Table table) {
    List<String> partners = partnersIn(holdings, table.key());
    return partners.isEmpty()
        ? table
        : new Table(
            table.key(),
            "%s, which pipeline %s also writes"
                .formatted(table.label(), String.join(" and ", partners)),
            List.of());
  }

  /** Returns the checkpoint if the target has a commit event to withdraw. */
  private Optional<Checkpoint> withCommitEvent() {
    return checkpointAmong(inTarget, inStore).filter(target::hasCommitEvent);
  }

  private static Change.Committed withdrawalAfter(Checkpoint last) {
    return new Change.Committed(
        new CommitPoint(last.copy().committed(), false, "the pipeline was removed", List.of()));
  }

  private Map<RecordKind, Long> countInTarget() {
    Map<RecordKind, Long> counts = new TreeMap<>(target.count(deletion));
    counts.values().removeIf(it -> it == 0);
    return counts;
  }

  private static String counted(long count, String noun) {
    return "%,d %s%s".formatted(count, noun, count == 1 ? "" : "s");
  }

  private Set<Namespace> audited() {
    return store.audit().map(it -> it.readAudit().keySet()).orElse(Set.of());
  }

  private boolean deletesDeadLetters() {
    return deletion.includesPosition() && !target.keepsDeadLetters();
  }

  private long countDeadLetters() {
    try (DeadLetterStore letters = deadLetters.get().orElseGet(NoDeadLetters::new)) {
      return letters.count(DeadLetterFilter.ALL);
    }
  }

  /**
   * Fences the target, and deletes the records.
   *
   * @param term a new term of the checkpoint store, above {@link #termOfTarget}
   * @param keepsStop whether a stop on request continues to keep the tables from other pipelines
   * @param listed what the user has agreed to
   */
  public void run(Term term, boolean keepsStop, Inventory listed) {
    boolean isInTarget = isInTarget();
    if (isInTarget) {
      target.fence(term);
    }
    // An instance that does not answer may have stored tables and dead letters until the fence.
    Removal fenced = reread();
    if (fenced.deletesDeadLetters() && fenced.countDeadLetters() > listed.deadLetters()) {
      throw Failure.fatal(
          "MR-RUNNING",
          "nothing was deleted, because an instance that does not answer has stored dead letters since they were listed. Run this command again");
    }
    fenced.delete(term, isInTarget, keepsStop);
  }

  private void delete(Term term, boolean isFenced, boolean keepsStop) {
    Optional<Holdings> own = holdings.filter(any -> isFenced);
    if (!tables.isEmpty()) {
      // This comes first, because the checkpoint may be the only record of the tables' owner.
      own.ifPresent(it -> it.keepAsRemoved(keepsStop));
    }
    withCommitEvent().ifPresent(it -> target.withdrawCommitEvent(term, it, withdrawalAfter(it)));
    if (deletion.includesPosition() && !store.isWrittenBySink()) {
      store.deleteCheckpoint(term);
    }
    if (isFenced) {
      target.delete(term, deletion);
    }
    store.audit().ifPresent(audit -> audited().forEach(it -> audit.saveAudit(term, it, null)));
    if (deletesDeadLetters()) {
      try (DeadLetterStore letters = deadLetters.get().orElseGet(NoDeadLetters::new)) {
        // Dead letters have no fence, and those of a pipeline that starts meanwhile must stay.
        DeadLetterPages.discard(letters, DeadLetterFilter.ALL, () -> requireNewest(term));
      }
    }
    own.ifPresent(it -> it.giveUp(gone));
    if (tables.isEmpty() && own.filter(Holdings::isRegistered).isPresent()) {
      target.deleteWriter();
    }
  }

  private void requireNewest(Term term) {
    StoredStops.requireTerm(term, store.read().map(Stored::term).orElse(Term.NONE));
  }
}
