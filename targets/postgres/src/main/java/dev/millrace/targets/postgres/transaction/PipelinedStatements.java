package dev.millrace.targets.postgres.transaction;

import dev.millrace.internal.time.RecentTimes;
import dev.millrace.model.Namespace;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.StatementQueue;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Array;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.TransactionState;
import org.postgresql.jdbc.AutoSave;
import org.postgresql.jdbc.PgConnection;
import org.postgresql.jdbc.PreferQueryMode;

/**
 * Sends many statements in one round trip, as one JDBC statement with semicolons. The driver splits
 * it, sends each part with its own parameters, and waits for the server only at the end and after
 * every 255 parts ({@code QueryExecutorImpl.sendQuery}). After an error the server skips the
 * remaining parts, and the driver sends no more. Nothing outlasts the transaction, so this also
 * works through a pooler.
 *
 * <p>To <em>hold</em> statements is to queue them instead of running each at once. This class does
 * so while a task runs in {@code hold}.
 */
public final class PipelinedStatements implements StatementQueue {
  /** The driver's limit for one JDBC statement. */
  private static final int MAX_PARAMETERS = 65_535;

  /**
   * If nothing was sent for this long, adding a statement first sends the queue. The code that adds
   * statements can be slow, as when it waits for sample documents from MongoDB for many tables.
   * Without traffic meanwhile, PostgreSQL would end the session for being idle in a transaction.
   */
  private static final long LONGEST_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(4);

  private final SideConnections sides;
  private final Runnable cancelOwnReads;

  /**
   * A proxy of {@code driver}. Code that has only the connection finds this object with {@code
   * unwrap}.
   */
  private final Connection connection;

  /** Runs each statement at once, for the times when statements are not held. */
  private final StatementQueue immediate;

  private final boolean canHold;
  private final List<Queued> queued = new ArrayList<>();

  /** The real connection of the JDBC driver. */
  private Connection driver;

  private PgConnection session;
  private int parameterCount;
  private boolean isHolding;

  /**
   * Runs the tasks of {@code together} in turns, and switches whenever one waits for the server.
   * Null outside {@code together}.
   */
  private @Nullable Lockstep lockstep;

  /** Collects the statements during {@code record}; null at other times. */
  private @Nullable List<Queued> recorded;

  private long lastSentNanos;

  private final StatementTimes statementTimes = new StatementTimes();

  /** The collection whose task has the turn; null between such tasks. */
  private @Nullable Namespace collection;

  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Queued(
      String sql,
      @Nullable Object[] parameters,
      @Nullable RowReader reader,
      @Nullable Namespace collection) {
    Queued(String sql, @Nullable Object[] parameters, @Nullable RowReader reader) {
      this(sql, parameters, reader, null);
    }
  }

  public PipelinedStatements(Connection driver, SideConnections sides, Runnable cancelOwnReads)
      throws SQLException {
    this.sides = sides;
    this.cancelOwnReads = cancelOwnReads;
    this.driver = driver;
    this.session = driver.unwrap(PgConnection.class);
    this.connection =
        (Connection)
            Proxy.newProxyInstance(
                PipelinedStatements.class.getClassLoader(),
                new Class<?>[] {Connection.class},
                (proxy, method, arguments) -> call(method, arguments));
    this.immediate = StatementQueue.immediate(connection);
    // Queue statements only if an error makes the server skip the later ones. The JDBC URL can set
    // preferQueryMode or autosave so that they would still run.
    this.canHold =
        session.getPreferQueryMode().compareTo(PreferQueryMode.EXTENDED) >= 0
            && session.getAutosave() == AutoSave.NEVER;
  }

  /**
   * The connection for all work. Using it directly first sends what is queued. {@code
   * unwrap(SideConnections.class)} returns the additional connections for snapshots.
   */
  public Connection connection() {
    return connection;
  }

  @Override
  public void cancelOwnReads() {
    cancelOwnReads.run();
  }

  /** Continues on a new connection with the same URL. Call it between transactions. */
  public void switchTo(Connection next) throws SQLException {
    session = next.unwrap(PgConnection.class);
    driver = next;
  }

  /** Handles each method call on the proxy {@code connection}. */
  private @Nullable Object call(Method method, @Nullable Object[] arguments) throws Throwable {
    if (method.getName().equals("isWrapperFor") && StatementQueue.class.equals(arguments[0])) {
      return true;
    }
    if (method.getName().equals("unwrap") && StatementQueue.class.equals(arguments[0])) {
      return this;
    }
    if (method.getName().equals("unwrap") && SideConnections.class.equals(arguments[0])) {
      return sides;
    }
    if (method.getName().equals("rollback")) {
      discard();
    } else if (method.getDeclaringClass() != Object.class
        && !method.getName().equals("createArrayOf")) {
      send();
    }
    try {
      return method.invoke(driver, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  /**
   * Returns the statements that the task passes to {@link #add}, instead of running them. Work that
   * must run {@link #alone}, such as COPY, does run.
   */
  public static List<Queued> record(Connection connection, Task task) throws SQLException {
    PipelinedStatements queue = (PipelinedStatements) StatementQueue.of(connection);
    List<Queued> statements = new ArrayList<>();
    queue.recorded = statements;
    try {
      task.run();
    } finally {
      queue.recorded = null;
    }
    return statements;
  }

  /** Returns the array as a parameter for the connection, without sending what is queued. */
  public static Array parameter(Connection connection, BinaryArray array) throws SQLException {
    return array.asParameter(((PipelinedStatements) StatementQueue.of(connection)).session);
  }

  public static boolean isRecording(Connection connection) {
    return ((PipelinedStatements) StatementQueue.of(connection)).recorded != null;
  }

  /** Sends the statement in one round trip with the next ones, even outside {@code hold}. */
  @Override
  public void prepend(String sql) throws SQLException {
    if (canHold) {
      queued.add(new Queued(sql, new Object[0], null));
    } else {
      immediate.add(sql);
    }
  }

  @Override
  public void add(String sql, @Nullable Object... parameters) throws SQLException {
    if (recorded != null) {
      recorded.add(new Queued(sql, parameters, null));
    } else if (isHolding) {
      enqueue(new Queued(sql, parameters, null, collection));
    } else {
      immediate.add(sql, parameters);
    }
  }

  @Override
  public void addAll(String sql, List<@Nullable Object[]> parameters) throws SQLException {
    if (!isHolding) {
      immediate.addAll(sql, parameters);
      return;
    }
    for (@Nullable Object[] each : parameters) {
      add(sql, each);
    }
  }

  /**
   * Adds an UPDATE, and returns whether it has found a row. While statements are held, the result
   * is not known yet, so this returns true. The queued SQL then divides by zero if it finds no row,
   * so that the transaction fails and the server skips the later statements.
   */
  @Override
  public boolean addUpdateOfRow(String sql, @Nullable Object... parameters) throws SQLException {
    if (!isHolding) {
      return immediate.addUpdateOfRow(sql, parameters);
    }
    String failsIfNoRow = "WITH found AS (" + sql + " RETURNING 1) SELECT 1 / count(*) FROM found";
    addQuery(failsIfNoRow, row -> {}, parameters);
    return true;
  }

  @Override
  public void addQuery(String sql, RowReader reader, @Nullable Object... parameters)
      throws SQLException {
    if (isHolding) {
      enqueue(new Queued(sql, parameters, reader, collection));
    } else {
      immediate.addQuery(sql, reader, parameters);
    }
  }

  @Override
  public void addLookup(String sql, RowReader reader, @Nullable Object... parameters)
      throws SQLException {
    // Joining a lookup adds no statement, so it would never end a long silence.
    if (!queued.isEmpty()
        && !isSilentTooLong()
        && queued.getLast().reader() instanceof SharedRows shared
        && queued.getLast().sql().equals(sql)
        && Arrays.equals(queued.getLast().parameters(), parameters)) {
      shared.readers().add(reader);
    } else {
      addQuery(sql, new SharedRows(new ArrayList<>(List.of(reader))), parameters);
    }
  }

  /** Passes each row of a lookup to all tasks that have asked for it. */
  private record SharedRows(List<RowReader> readers) implements RowReader {
    @Override
    public void take(ResultSet row) throws SQLException {
      for (RowReader each : readers) {
        each.take(row);
      }
    }
  }

  private void enqueue(Queued statement) throws SQLException {
    if (parameterCount + statement.parameters().length > MAX_PARAMETERS || isSilentTooLong()) {
      send();
    }
    queued.add(statement);
    parameterCount += statement.parameters().length;
  }

  private boolean isSilentTooLong() {
    return System.nanoTime() - lastSentNanos > LONGEST_SILENCE_NANOS
        && session.getTransactionState() != TransactionState.IDLE;
  }

  /** Returns when the statements that were added so far have run. */
  @Override
  public void await() throws SQLException {
    if (isHolding && lockstep != null) {
      Namespace own = collection;
      lockstep.awaitRoundTrip();
      collection = own;
    } else {
      send();
    }
  }

  @Override
  public void timed(Namespace name, RecentTimes<Namespace> times, Task task) throws SQLException {
    if (!isHolding) {
      StatementQueue.super.timed(name, times, task);
      return;
    }
    statementTimes.reportTo(times);
    collection = name;
    try {
      task.run();
    } finally {
      collection = null;
    }
  }

  @Override
  public boolean canHold() {
    return canHold;
  }

  @Override
  public boolean isHolding() {
    return isHolding;
  }

  /** Whether the caller is one of several tasks that share round trips. */
  @Override
  public boolean isShared() {
    return isHolding && lockstep != null;
  }

  /**
   * Queues the task's statements to send them together. If the task fails, discards the unsent
   * ones.
   */
  @Override
  public void hold(Task task) throws SQLException {
    if (isHolding || !canHold) {
      task.run();
      return;
    }
    isHolding = true;
    lastSentNanos = System.nanoTime();
    try {
      task.run();
      send();
    } finally {
      isHolding = false;
      discard();
    }
  }

  /** Runs the task's statements at once, with no other task's statements between them. */
  @Override
  public void alone(Task task) throws SQLException {
    send();
    boolean wasHolding = isHolding;
    // Detach the Lockstep, or it would switch to another task if this one waits for the server.
    Lockstep detached = lockstep;
    lockstep = null;
    List<Queued> recording = recorded;
    recorded = null;
    isHolding = false;
    try {
      task.run();
    } finally {
      isHolding = wasHolding;
      lockstep = detached;
      recorded = recording;
      lastSentNanos = System.nanoTime();
    }
  }

  /** Runs the task for each item. The runs take turns, and share their round trips. */
  @Override
  public <T> void together(Collection<T> items, TaskFor<T> task) throws SQLException {
    if (!canHold || lockstep != null || items.size() < 2) {
      StatementQueue.super.together(items, task);
      return;
    }
    Lockstep all =
        new Lockstep(items.stream().<Task>map(item -> () -> task.run(item)).toList(), this::send);
    lockstep = all;
    try {
      hold(all::run);
    } finally {
      lockstep = null;
    }
  }

  private void discard() {
    queued.clear();
    parameterCount = 0;
  }

  private void send() throws SQLException {
    if (queued.isEmpty()) {
      return;
    }
    long began = System.nanoTime();
    List<Queued> all = statementTimes.timed(List.copyOf(queued));
    discard();
    String sql = all.stream().map(Queued::sql).collect(Collectors.joining(";"));
    try (PreparedStatement statement = driver.prepareStatement(sql)) {
      int next = 1;
      for (Queued each : all) {
        Queries.bind(statement, next, each.parameters());
        next += each.parameters().length;
      }
      statement.execute();
      for (Queued each : all) {
        read(statement, each.reader());
        statement.getMoreResults();
      }
    }
    lastSentNanos = System.nanoTime();
    statementTimes.sent(began, lastSentNanos);
  }

  private static void read(PreparedStatement statement, @Nullable RowReader reader)
      throws SQLException {
    if (reader != null) {
      try (ResultSet row = statement.getResultSet()) {
        while (row.next()) {
          reader.take(row);
        }
      }
    }
  }
}
