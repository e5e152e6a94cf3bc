package dev.millrace.targets.iceberg;

import dev.millrace.checkpoint.AuditStore;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.internal.stop.StoredStops;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.targets.iceberg.catalog.BackgroundCalls;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.commit.AuditTable;
import dev.millrace.targets.iceberg.commit.LakeState;
import dev.millrace.targets.iceberg.commit.ValueTable;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The term and the checkpoint in the state table, which the pipeline's sink writes too. */
final class IcebergCheckpointStore implements CheckpointStore, AuditStore {
  private static final Logger LOG = LoggerFactory.getLogger(IcebergCheckpointStore.class);
  private static final Duration FLUSH_WITHIN = Duration.ofSeconds(5);

  private final Lake lake;
  private final ValueTable<LakeState> state;
  private final AuditTable audit;
  private final BackgroundCalls calls = new BackgroundCalls();

  IcebergCheckpointStore(Lake lake) {
    this.lake = lake;
    this.state = LakeState.in(lake);
    this.audit = new AuditTable(lake);
  }

  private <T> T call(Supplier<T> work) {
    return calls.call(() -> lake.call(work));
  }

  private LakeState update(UnaryOperator<LakeState> change) {
    return call(() -> state.update(change));
  }

  @Override
  public Begun begin(Holder holder) {
    return begin(holder, any -> {});
  }

  @Override
  public Begun beginAfterTerm(Term seen, Holder holder) {
    return begin(holder, stored -> StoredStops.requireTerm(seen, stored));
  }

  private Begun begin(Holder holder, Consumer<Term> checkTerm) {
    LakeState begun =
        update(it -> {
          checkTerm.accept(new Term(it.term()));
          StoredStops.refuseStart(it.holder(), holder);
          return it.ownedBy(it.term() + 1, holder);
        });
    return new Begun(new Term(begun.term()), begun.parsedCheckpoint());
  }

  @Override
  public boolean keepsStops() {
    return true;
  }

  @Override
  public Begun resume(Term term) {
    return new Begun(term, call(state::read).requireTerm(term).parsedCheckpoint());
  }

  @Override
  public Optional<BsonTimestamp> save(Checkpoint checkpoint) {
    update(it ->
        it.requireTerm(checkpoint.term()).requireCommit(checkpoint.mark()).advancedTo(checkpoint));
    return Optional.empty();
  }

  @Override
  public boolean hasCostlySaves() {
    return true;
  }

  @Override
  public Optional<Stored> read() {
    return Optional.of(call(state::read))
        .filter(it -> it.term() > 0)
        .map(it -> new Stored(new Term(it.term()), it.parsedCheckpoint(), it.holder()));
  }

  @Override
  public void release(Term term) {
    update(it -> it.term() == term.number() ? it.ownedBy(it.term(), null) : it);
  }

  @Override
  public Optional<AuditStore> audit() {
    return Optional.of(this);
  }

  @Override
  public Map<Namespace, String> readAudit() {
    return call(audit::read);
  }

  @Override
  public void saveAudit(Term term, Namespace collection, @Nullable String text) {
    call(() -> {
      state.read().requireTerm(term);
      audit.put(collection, text);
      return true;
    });
  }

  @Override
  public void close() {
    calls.close();
    BackgroundCalls.awaitAtMost(FLUSH_WITHIN, this::flushAudit);
    lake.close();
  }

  private void flushAudit() {
    try {
      audit.flush();
    } catch (RuntimeException e) {
      LOG.debug("the audit will repeat its last ranges: {}", lake.failures().reason(e));
    }
  }
}
