package dev.millrace.verify.audit;

import dev.millrace.checkpoint.AuditStore;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.internal.log.LogContext;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.table.TableView;
import dev.millrace.verify.AuditEvidence;
import dev.millrace.verify.RangeComparison;
import dev.millrace.verify.VerificationParts;
import dev.millrace.verify.audit.AuditView.State;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Audits one pipeline whenever this instance runs it. The <em>audit</em> is the comparison of
 * source and target that runs in the background. It has its own thread and connections, and no
 * error of it reaches the pipeline. Thread-safe.
 */
public final class Audit implements AutoCloseable {
  private static final Duration LOOK_EVERY = Duration.ofMillis(250);

  /** How long a {@link Turn} rechecks rows that keep changing. */
  private static final Duration RECHECK_TIME = Duration.ofSeconds(20);

  /** How long closing waits for the audit's thread. After that, the thread writes nothing. */
  private static final Duration STOP_WITHIN = Duration.ofSeconds(2);

  private final AuditedPipeline pipeline;
  private final AuditSettings settings;
  private final AuditLog log;
  private final Schedule schedule;
  private final RowCountCheck counts;
  private final Thread thread;

  /** Held while the audit has connections. */
  private final Lock inSession = new ReentrantLock();

  /** Null before the first session, and while another instance leads. */
  private volatile @Nullable AuditResults results;

  /** What the store had when the service last read it; null before that. */
  private volatile @Nullable AuditResults stored;

  private volatile Instant started = Instant.now();
  private volatile boolean onLagWait;
  private volatile String error = "";
  private volatile boolean closed;

  /** The number of consecutive sessions that failed before they completed a step. */
  private int errors;

  public Audit(AuditedPipeline pipeline, AuditSettings settings) {
    this.pipeline = pipeline;
    this.settings = settings;
    this.log = new AuditLog(pipeline.name(), settings.repair());
    this.schedule = new Schedule(settings.interval());
    this.counts = new RowCountCheck(settings.rate());
    this.thread =
        Thread.ofPlatform()
            .daemon()
            .name("millrace-audit-" + pipeline.name())
            .unstarted(LogContext.ofPipeline(pipeline.name(), this::run));
  }

  /** Reads what an audit of any instance has stored beside the checkpoint. */
  public static AuditEvidence evidence(CheckpointStore store) {
    AuditEvidence evidence = new AuditEvidence(new HashMap<>(), new HashMap<>());
    Map<Namespace, String> texts = store.audit().map(AuditStore::readAudit).orElse(Map.of());
    texts.forEach((name, text) ->
        AuditJson.read(text)
            .ifPresent(audit -> {
              audit
                  .last()
                  .flatMap(CollectionAudit.Result::proof)
                  .ifPresent(it -> evidence.proofs().put(name, it));
              evidence
                  .differing()
                  .put(name, audit.differences().stream().map(ConfirmedDifference::id).toList());
            }));
    return evidence;
  }

  public void start() {
    thread.start();
  }

  /**
   * Shows these stored results until the audit has newer ones. So they count while the pipeline
   * does not run, and at once after its start.
   */
  public void show(Term term, Map<Namespace, String> texts) {
    AuditResults own = results;
    if (own == null || own.term().compareTo(term) < 0) {
      stored = new AuditResults(term, texts);
    }
  }

  private @Nullable AuditResults newestResults() {
    AuditResults own = results;
    AuditResults read = stored;
    return own == null || (read != null && own.term().compareTo(read.term()) < 0) ? read : own;
  }

  public AuditView view() {
    AuditResults known = pipeline.isElsewhere() ? null : newestResults();
    State state = state();
    return new AuditView(
        state,
        state == State.FAILING || known == null ? error : known.saveError(),
        known == null || known.findsExtraRows(),
        started,
        log.totals(),
        known == null ? List.of() : new Verdicts(pipeline, settings, known).all());
  }

  private State state() {
    if (pipeline.runningTerm().isEmpty()) {
      return State.WAITING;
    }
    if (!error.isEmpty()) {
      return State.FAILING;
    }
    return onLagWait ? State.GIVING_WAY : State.RUNNING;
  }

  private void run() {
    while (!closed) {
      try {
        inSession.lock();
        try {
          Optional<Term> term = pipeline.runningTerm();
          if (term.isPresent()) {
            attempt(term.get());
          } else {
            forget();
          }
        } finally {
          inSession.unlock();
        }
        Duration pause = errors == 0 ? LOOK_EVERY : Schedule.pauseAfter(Math.min(errors, 6));
        TimeUnit.NANOSECONDS.sleep(closed ? 0 : pause.toNanos());
      } catch (InterruptedException e) {
        // The audit is closed, or its pipeline has stopped.
      }
    }
  }

  /** Clear errors when the pipeline stops running. Only the leader shows results. */
  private void forget() {
    errors = 0;
    error = "";
    if (pipeline.isElsewhere()) {
      results = null;
      stored = null;
      started = Instant.now();
    }
  }

  @SuppressWarnings("try") // the tables are only closed
  private void attempt(Term term) throws InterruptedException {
    try {
      VerificationParts parts = pipeline.connect();
      try (CheckpointStore store = parts.store();
          TableView tables = parts.tables();
          RangeComparison comparison = new RangeComparison(parts, RECHECK_TIME)) {
        Session session = new Session(context(term, store, comparison), schedule, counts);
        for (boolean continues = true; continues && !closed; ) {
          continues = session.step();
          errors = 0;
          error = "";
        }
      }
    } catch (Throttle.PipelineEnded e) {
      forget();
    } catch (RuntimeException | StackOverflowError e) {
      failed(term, e);
    }
  }

  private AuditContext context(Term term, CheckpointStore positions, RangeComparison comparison) {
    Optional<AuditStore> store = positions.audit();
    AuditResults known = results;
    if (known == null || !known.term().equals(term)) {
      known = new AuditResults(term, store.map(AuditStore::readAudit).orElse(Map.of()));
      results = known;
    }
    Throttle throttle = new Throttle(pipeline, term, settings, waits -> onLagWait = waits);
    return new AuditContext(pipeline, settings, comparison, store, known, throttle, log);
  }

  private void failed(Term term, Throwable e) {
    if (closed || !pipeline.runningTerm().equals(Optional.of(term))) {
      return;
    }
    log.debug(e);
    String now = AuditLog.describe(e);
    if (++errors >= Session.ERRORS_BEFORE_WARNING && !now.equals(error)) {
      error = now;
      log.failed("cannot work", now);
    }
  }

  /**
   * Closes the connections now that the pipeline no longer runs. The audit would otherwise first
   * complete its step. It continues when the pipeline runs again.
   */
  public void disconnect() {
    thread.interrupt();
    try {
      if (inSession.tryLock(STOP_WITHIN.toMillis(), TimeUnit.MILLISECONDS)) {
        inSession.unlock();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends the audit. Its progress is already stored. */
  @Override
  public void close() {
    closed = true;
    thread.interrupt();
    try {
      thread.join(STOP_WITHIN.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
