package dev.millrace.targets.postgres.readahead;

import dev.millrace.model.Batch;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.ReadAhead;
import dev.millrace.table.TableName;
import dev.millrace.table.TableStep;
import dev.millrace.targets.postgres.connection.PostgresSession;
import dev.millrace.targets.postgres.readahead.ReadAheadPolicy.End;
import dev.millrace.targets.postgres.readahead.ReadAheadPolicy.Role;
import dev.millrace.targets.postgres.transaction.ConnectionLimits;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the batches for the {@link ReadAheadPolicy}, and opens and closes {@link Readers} as it
 * decides. Its own queries run on the main connection, between two batches.
 */
public final class PostgresReadAhead implements ReadAhead {
  private static final Logger LOG = LoggerFactory.getLogger(PostgresReadAhead.class);

  /** How long a read should take: long beside a round trip, and short beside a batch. */
  private static final long READ_NANOS = Duration.ofMillis(100).toNanos();

  private static final int MOST_ROWS_OF_READ = 500;

  /**
   * For each row that is read before its batch begins, the server's cache must have this many
   * pages. The rest is for indexes, the batch that is being written, and other clients.
   */
  private static final int CACHE_PAGES_FOR_ROW = 8;

  /** How often readers that have ended are replaced, and skipped tables are tried again. */
  private static final long RENEWAL_NANOS = Reader.LONGEST_IDLE.toNanos();

  private final Database main;
  private final Supplier<PostgresSession> session;
  private final StorageProbe probe;
  private final KeyedTables tables;
  private final Readers readers;
  private final ReadAheadPolicy policy = new ReadAheadPolicy(System::nanoTime);
  private final ReaderCount count = new ReaderCount(System::nanoTime);

  /** Bursts of changes can start reading ahead every minute, which must not fill the log. */
  private final Set<String> reported = new HashSet<>();

  private long renewedAtNanos;

  public PostgresReadAhead(
      Database main, Supplier<PostgresSession> session, TableName template, Readers readers) {
    this.main = main;
    this.session = session;
    this.tables = new KeyedTables(main.dialect(), template, readers.first());
    this.probe = new StorageProbe(main, tables);
    this.readers = readers;
  }

  @Override
  public Batch announce(List<TableStep> steps, boolean isFull) {
    if (readers.areTurnedOff()) {
      return NONE.announce(steps, isFull);
    }
    BatchKeys keys = BatchKeys.of(steps, isFull);
    Role role = keys.isLarge() && keys.hasOnlyChanges() ? policy.nextRole() : Role.INCOMPARABLE;
    return new MeasuredBatch(keys, role);
  }

  private final class MeasuredBatch implements Batch {
    private final BatchKeys keys;
    private final Role role;
    private final ReadQueue.Batch queued;
    private long beganAtNanos;

    MeasuredBatch(BatchKeys keys, Role role) {
      this.keys = keys;
      this.role = role;
      this.queued = readers.queue.add(keys, role == Role.WITHOUT_READERS);
    }

    @Override
    public void beforeWrite() {
      // After a pause, the period that has passed without batches must be judged first.
      policy.written(Role.INCOMPARABLE, 0, 0, readers.takeReadNanos()).ifPresent(this::end);
      if (keys.isLarge() && policy.isProbeDue() && !readers.waitForSnapshot()) {
        probe(keys);
      } else if (policy.isOn() && keys.isLarge() && isRenewalDue()) {
        renew();
      }
      if (readers.count() > 0) {
        findTables();
      }
      if (policy.isOn()) {
        followCount();
      }
      beganAtNanos = System.nanoTime();
    }

    @Override
    public void afterCommit() {
      readers.queue.remove(queued);
      long writeNanos = System.nanoTime() - beganAtNanos;
      long readNanos = readers.takeReadNanos();
      policy.written(role, keys.rows(), writeNanos, readNanos).ifPresent(this::end);
      if (policy.isOn() && role == Role.WITH_READERS) {
        count.written(keys.rows(), writeNanos, readNanos);
      }
    }

    private void end(End end) {
      if (readers.count() > 0) {
        report("", "reading ahead ends, because " + end.reason);
      }
      readers.end();
    }
  }

  private void probe(BatchKeys keys) {
    long waitNanos = attempt(() -> probe.waitNanos(keys)).orElse(0L);
    policy.probed(waitNanos, keys.rows());
    if (policy.isOn()) {
      count.restart();
      readers.want(count.wanted());
      readers.queue.limitRows(
          (int) Math.min(MOST_ROWS_OF_READ, READ_NANOS / waitNanos),
          attempt(probe::cachePages).orElse(0L) / CACHE_PAGES_FOR_ROW);
      report(
          String.format(
              Locale.ROOT, "each row waits %.1f ms for the server's storage. ", waitNanos / 1e6),
          renew());
    }
  }

  private void followCount() {
    if (readers.want(Math.min(count.wanted(), readers.queue.mostReaders()))) {
      openMissing();
      LOG.debug("{}: reading ahead over {} connections", main.name(), readers.count());
    }
  }

  private boolean isRenewalDue() {
    return System.nanoTime() - renewedAtNanos >= RENEWAL_NANOS;
  }

  private String renew() {
    renewedAtNanos = System.nanoTime();
    readers.queue.forgetTables();
    return openMissing();
  }

  /** Returns a sentence on the result. */
  private String openMissing() {
    int missing = readers.missing(session.get().isPooled());
    if (missing <= 0) {
      return "To let Millrace read ahead over further connections, set `read_ahead_connections: 3`";
    }
    int spare = query(ConnectionLimits::spare).orElse(0);
    if (spare <= 0) {
      return "Millrace cannot read ahead over further connections, because " + Reader.NO_ROOM;
    }
    readers.open(missing, spare);
    return "Millrace reads ahead over further connections";
  }

  private void findTables() {
    Set<Namespace> collections = readers.queue.collectionsWithoutTables();
    if (!collections.isEmpty()) {
      query(it -> tables.of(it, collections)).ifPresent(readers.queue::addTables);
    }
  }

  private <T> Optional<T> query(Database.Work<T> work) {
    return attempt(() -> main.read("preparing to read ahead in", work));
  }

  /**
   * Empty after an error that leaves the main connection open. Otherwise the batch could not be
   * written anyway, and only this error has the reason.
   */
  private <T> Optional<T> attempt(Supplier<T> work) {
    try {
      return Optional.of(work.get());
    } catch (MillraceException e) {
      if (session.get().isClosed()) {
        throw e;
      }
      LOG.debug("{}", e.failure().message());
      return Optional.empty();
    }
  }

  private void report(String measured, String event) {
    if (reported.add(event)) {
      LOG.info("{}: {}{}", main.name(), measured, event);
    } else {
      LOG.debug("{}: {}{}", main.name(), measured, event);
    }
  }
}
