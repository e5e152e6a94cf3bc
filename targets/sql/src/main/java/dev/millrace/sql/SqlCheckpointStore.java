package dev.millrace.sql;

import dev.millrace.checkpoint.AuditStore;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.internal.BatchChain;
import dev.millrace.checkpoint.internal.CheckpointDelta;
import dev.millrace.checkpoint.internal.Continuity;
import dev.millrace.checkpoint.internal.stop.StoredStops;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.state.AuditTable;
import dev.millrace.sql.state.LateTables;
import dev.millrace.sql.state.StateTable;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * Stores the checkpoint in a SQL database: a separate one, or the pipeline's target.
 *
 * <p>In the target, the store and the sink write the same row. {@link #begin} raises the term, and
 * the sink then fences with that term. Each batch includes the checkpoint, so {@link #save} usually
 * has nothing to write.
 *
 * <p>After a transient error the {@link Database} is closed, and the next call opens a new one.
 */
public final class SqlCheckpointStore implements CheckpointStore, AuditStore {
  private final Place place;
  private final StateTable state;
  private final AuditTable audit;
  private volatile @Nullable Database open;
  private volatile boolean closed;
  private volatile Optional<Checkpoint> saved = Optional.empty();

  /** Locates and opens the database. */
  public interface Place {
    Dialect dialect();

    /** Whether the database exists. Unlike opening it, this never creates it. */
    boolean exists();

    Database open();

    /** Whether the pipeline's sink writes its rows and checkpoints to this database. */
    default boolean isTarget() {
      return true;
    }

    /** Returns the error for a call on a closed store. */
    MillraceException closed();
  }

  /** Opens the database at its first use. {@link #read} never creates a database. */
  public SqlCheckpointStore(Place place, String pipeline) {
    this.place = place;
    this.state = new StateTable(place.dialect(), pipeline);
    this.audit = new AuditTable(place.dialect(), pipeline);
  }

  private synchronized Database database() {
    refuseIfClosed();
    Database database = open;
    if (database == null) {
      database = place.open();
      open = database;
    }
    if (closed) {
      database.close();
      throw place.closed();
    }
    return database;
  }

  private void refuseIfClosed() {
    if (closed) {
      throw place.closed();
    }
  }

  private <T> T write(String doing, Database.Work<T> work) {
    return on(database -> database.write(doing, work));
  }

  /** Runs the work. After a transient error, the next call gets a new connection. */
  private <T> T on(Function<Database, T> work) {
    Database database = database();
    try {
      return work.apply(database);
    } catch (MillraceException e) {
      if (e.failure() instanceof Failure.Transient) {
        forget(database);
      }
      throw e;
    }
  }

  private synchronized void forget(Database failed) {
    failed.close();
    if (failed.equals(open)) {
      open = null;
    }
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
    on(database -> {
      database.prepare();
      return true;
    });
    return write(
        "taking over the pipeline in",
        connection -> {
          state.create(connection);
          new LateTables(place.dialect(), connection).createForCheckpoints();
          Optional<Stored> before = state.read(connection);
          Term last = before.map(Stored::term).orElse(Term.NONE);
          checkTerm.accept(last);
          StoredStops.refuseStart(before.flatMap(Stored::holder), holder);
          Term term = last.next();
          state.setTerm(connection, term);
          state.setHolder(connection, term, Optional.of(holder));
          return new Begun(term, before.flatMap(Stored::checkpoint));
        });
  }

  @Override
  public boolean keepsStops() {
    return true;
  }

  @Override
  public Begun resume(Term term) {
    Optional<Stored> stored = read();
    if (stored.isEmpty() || !stored.get().term().equals(term)) {
      throw state.fencingError(term);
    }
    return new Begun(term, stored.get().checkpoint());
  }

  /** Never moves the position back within a term: the sink may have written a later one. */
  @Override
  public Optional<BsonTimestamp> save(Checkpoint checkpoint) {
    // Read without a lock first, because the sink has usually saved this position already.
    Optional<Stored> seen =
        on(database ->
            database.read(
                "reading the resume position from",
                connection -> state.readHead(connection, false)));
    String name = database().name();
    if (needsSaving(seen, checkpoint, name)
        && write(
            "saving the resume position to",
            connection -> saveIfNewer(connection, checkpoint, name))) {
      saved = Optional.of(checkpoint);
    }
    return Optional.empty();
  }

  @Override
  public boolean isWrittenBySink() {
    return place.isTarget();
  }

  @Override
  public boolean isApartFromTarget() {
    return !place.isTarget();
  }

  @Override
  public boolean hasCostlySaves() {
    return place.dialect().maySleep();
  }

  @Override
  public Optional<Boolean> isOwnerConnected() {
    return on(Database::isOwnerConnected);
  }

  private boolean saveIfNewer(Connection connection, Checkpoint checkpoint, String database)
      throws SQLException {
    Optional<Stored> locked = state.readHead(connection, true);
    if (!needsSaving(locked, checkpoint, database)) {
      return false;
    }
    Optional<Checkpoint> base =
        locked.flatMap(Stored::checkpoint).flatMap(it -> Continuity.baseOf(it, checkpoint, saved));
    state.save(connection, new BatchChain.Link(checkpoint, "", base), database);
    return true;
  }

  private boolean needsSaving(Optional<Stored> stored, Checkpoint checkpoint, String database) {
    Term term = checkpoint.term();
    Stored row =
        stored
            .filter(it -> it.term().compareTo(term) <= 0)
            .orElseThrow(() -> state.fencingError(term));
    if (place.isTarget()) {
      Continuity.require(row.checkpoint(), checkpoint.mark(), database);
    }
    if (!row.term().equals(term)) {
      throw state.fencingError(term);
    }
    return row.checkpoint()
        .map(head -> Continuity.mayReplace(CheckpointDelta.headOf(checkpoint), head))
        .orElse(true);
  }

  @Override
  public Optional<Stored> read() {
    refuseIfClosed();
    // Opening a SQLite database would create its file.
    return place.exists() ? stored() : Optional.empty();
  }

  private Optional<Stored> stored() {
    return on(database -> database.read("reading the resume position from", state::read));
  }

  @Override
  public Optional<AuditStore> audit() {
    return Optional.of(this);
  }

  @Override
  public Map<Namespace, String> readAudit() {
    refuseIfClosed();
    return place.exists()
        ? on(database -> database.read("reading the progress of the audit from", audit::read))
        : Map.of();
  }

  /** Does not lock the row of the checkpoint, so that no batch waits for this. */
  @Override
  public void saveAudit(Term term, Namespace collection, @Nullable String text) {
    if (!place.exists()) {
      throw state.fencingError(term);
    }
    write(
        "saving the progress of the audit to",
        connection -> {
          if (!state.hasTerm(connection, term)) {
            throw state.fencingError(term);
          }
          audit.save(connection, collection, text);
          return true;
        });
  }

  @Override
  public void deleteCheckpoint(Term term) {
    write(
        "deleting the resume position from",
        connection -> {
          state.deleteCheckpoint(connection, term);
          return true;
        });
  }

  @Override
  public void release(Term term) {
    if (!place.exists()) {
      // Opening would create an empty file in place of a deleted one.
      return;
    }
    write(
        "recording the stop in",
        connection -> {
          state.setHolder(connection, term, Optional.empty());
          return true;
        });
  }

  /** Not synchronized, so that it does not wait for a thread that is still connecting. */
  @Override
  public void close() {
    closed = true;
    Optional.ofNullable(open).ifPresent(Database::close);
  }
}
