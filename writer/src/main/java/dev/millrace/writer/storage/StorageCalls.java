package dev.millrace.writer.storage;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.internal.Diagnosis;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.sink.internal.Escalation.Attempts;
import dev.millrace.table.TableView;
import java.io.InterruptedIOException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Calls a {@link TableStorage}, and lets the pipeline's {@link Escalation} decide after an error
 * whether to repeat the call, to reconnect, or to treat one table or document as the cause.
 */
public final class StorageCalls {
  private static final int PAGE_SIZE = 1_000;

  private final TableStorage storage;
  private final Escalation escalation;
  private final AtomicBoolean hasProgressed;
  private final AtomicBoolean isClosed;

  /**
   * The collection whose table or documents are treated as the cause of an error that persists.
   * Null if the calls are not made for a particular collection.
   */
  private final @Nullable Namespace collection;

  public StorageCalls(TableStorage storage, Escalation escalation) {
    this(storage, escalation, new AtomicBoolean(), new AtomicBoolean(), null);
  }

  private StorageCalls(
      TableStorage storage,
      Escalation escalation,
      AtomicBoolean hasProgressed,
      AtomicBoolean isClosed,
      @Nullable Namespace collection) {
    this.isClosed = isClosed;
    this.hasProgressed = hasProgressed;
    this.storage = storage;
    this.escalation = escalation;
    this.collection = collection;
  }

  /** Returns an instance that attributes persistent errors to this collection's table. */
  public StorageCalls of(Namespace name) {
    return new StorageCalls(storage, escalation, hasProgressed, isClosed, name);
  }

  /**
   * Returns the storage itself, for direct calls of those methods that throw no checked exception.
   * Such calls are not retried.
   */
  public TableStorage storage() {
    return storage;
  }

  /** Returns an error code, such as {@code MR-TABLES-SUSPENDED} for {@code SUSPENDED}. */
  public String errorCode(String suffix) {
    return storage.codePrefix() + "-" + suffix;
  }

  /** Whether a call of the storage has succeeded since this method was last called. Thread-safe. */
  public boolean hasProgressed() {
    return hasProgressed.getAndSet(false);
  }

  /**
   * Makes all further calls fail. A storage may ignore its own {@code close} and an interrupt, and
   * the rest of a batch would then overwrite what the next start has written. Thread-safe.
   */
  public void refuseFurtherCalls() {
    isClosed.set(true);
  }

  /** Returns the error for work that the closing of the storage has ended. */
  public MillraceException closedError(@Nullable RuntimeException cause) {
    return Failure.transientFailure(
        errorCode("CLOSED"),
        "the connection to %s was closed before the work was done".formatted(storage.name()),
        cause);
  }

  public Predicate<String> existingTables() {
    return call("listing", "the tables", storage::existingTables);
  }

  public void createTable(String table) {
    run(
        "creating table",
        table,
        () -> {
          if (collection == null) {
            storage.createTable(table);
          } else {
            storage.createTable(table, collection);
          }
        });
  }

  public void dropTable(String table) {
    run("dropping table", table, () -> storage.dropTable(table));
  }

  /**
   * Renames a table. An attempt that reported an error may still have renamed it, so each attempt
   * first checks that the old name exists.
   */
  public void renameTable(String from, String to) {
    run(
        "renaming table",
        from,
        () -> {
          if (storage.listTables().contains(from)) {
            storage.renameTable(from, to);
          }
        });
  }

  public void writeRows(String table, RowBatch batch) {
    run("writing to table", table, () -> storage.writeRows(table, batch));
  }

  /**
   * Removes the rows whose documents no longer exist. Returns false if the storage has no fast way
   * to do so; the caller must then find and remove them.
   */
  public boolean removeStaleRows(String table, StaleRows stale) {
    return call("deleting rows of table", table, () -> storage.removeStaleRows(table, stale));
  }

  /**
   * Passes the keys of the stale rows, whose documents no longer exist, to {@code keys}. If the
   * read is retried after an error, the consumer can receive a key twice.
   */
  public void readStaleKeys(String table, StaleRows stale, Consumer<String> keys) {
    if (!call("reading table", table, () -> storage.readStaleKeys(table, stale, keys))) {
      // The storage cannot select stale rows by itself, so read all rows to find them.
      pagesOfKeys(table).forEach(page -> staleAmong(table, page, stale).forEach(keys));
    }
  }

  /** Reads these rows, and returns the keys of the stale ones. */
  public Set<String> staleAmong(String table, Collection<String> keys, StaleRows stale) {
    Set<String> found = new HashSet<>();
    readRows(
        table,
        keys,
        (key, document, version) -> {
          if (stale.includes(key, version)) {
            found.add(key);
          }
        });
    return found;
  }

  public List<String> readKeys(String table, @Nullable String after, int limit) {
    return call("reading table", table, () -> storage.readKeys(table, after, limit));
  }

  /** Reads all keys, one page at a time. */
  public Stream<List<String>> pagesOfKeys(String table) {
    return Stream.iterate(
        readKeys(table, null, PAGE_SIZE),
        page -> !page.isEmpty(),
        page -> page.size() < PAGE_SIZE ? List.of() : readKeys(table, page.getLast(), PAGE_SIZE));
  }

  /** Reads the rows with these keys, and passes each to the callback {@code rows}. */
  public void readRows(String table, Collection<String> keys, TableView.Shown rows) {
    run("reading table", table, () -> storage.readRows(table, keys, rows));
  }

  /**
   * Whether the table has no rows. If the storage supports tables that users have created, this
   * uses {@code hasRows}, because such a table may lack the columns that {@code readKeys} needs.
   */
  public boolean isEmpty(String table) {
    return storage
        .userTables()
        .map(it -> !it.hasRows(table))
        .orElseGet(() -> readKeys(table, null, 1).isEmpty());
  }

  /** Makes all written rows visible to queries, as a refresh of a search index does. */
  public void makeVisible() {
    run("refreshing", "the tables", storage::makeVisible);
  }

  private interface Action {
    void run() throws Exception;
  }

  private void run(String activity, String object, Action action) {
    call(
        activity,
        object,
        () -> {
          action.run();
          return true;
        });
  }

  /**
   * Runs a call of the storage, and repeats it while the {@code Escalation} asks for that. Then it
   * throws a transient error, which makes the pipeline reconnect. An error that persists even after
   * a reconnect is marked with {@code Blame.unexplained}, so that the caller looks for its cause in
   * the table or the documents.
   *
   * @param activity what the call does, for the error message, such as "creating table"
   * @param object what the call acts on, for the error message, such as the table's name
   */
  private <T> T call(String activity, String object, Callable<T> call) {
    Attempts attempts = escalation.attempts();
    while (true) {
      if (isClosed.get()) {
        throw closedError(null);
      }
      try {
        T result = call.call();
        hasProgressed.set(true);
        return result;
      } catch (MillraceException e) {
        throw e;
      } catch (Exception e) {
        String message = "%s %s in %s failed: %s".formatted(activity, object, storage.name(), e);
        MillraceException error = Failure.transientFailure(storage.codePrefix(), message, e);
        switch (attempts.after(diagnose(e))) {
          case REPEAT -> {}
          case RECONNECT -> throw error;
          case BLAME -> throw Blame.unexplained(error);
        }
      }
    }
  }

  /**
   * Classifies an error. A network error or a timeout requires a new connection: the request may
   * still be running on the server, so it must not be repeated on the same connection.
   */
  private Diagnosis diagnose(Exception error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof SocketException
          || cause instanceof InterruptedIOException
          || cause instanceof HttpTimeoutException
          || cause instanceof ClosedChannelException
          || cause instanceof UnknownHostException
          || cause instanceof InterruptedException) {
        return Diagnosis.DISCONNECTED;
      }
    }
    // Without a collection to blame, the error counts as temporary (PASSING).
    return collection == null ? Diagnosis.PASSING : new Diagnosis.Unexplained(collection);
  }
}
