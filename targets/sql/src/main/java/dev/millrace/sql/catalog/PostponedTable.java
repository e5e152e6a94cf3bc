package dev.millrace.sql.catalog;

import dev.millrace.model.CopyState;
import dev.millrace.model.Finding;
import dev.millrace.sql.database.Dialect;
import dev.millrace.sql.database.ExclusiveStatements;
import dev.millrace.sql.database.ExclusiveStatements.Refusal;
import dev.millrace.sql.database.Queries;
import dev.millrace.sql.database.TableError;
import dev.millrace.sql.state.ColumnCatalog;
import dev.millrace.sql.state.PostponedChanges;
import dev.millrace.sql.state.RelatedTables;
import dev.millrace.sql.state.UnfilledRows;
import dev.millrace.sql.state.UserTypes;
import dev.millrace.sql.table.PostponedMessages;
import dev.millrace.sql.table.TypedTables;
import dev.millrace.table.FieldRules;
import dev.millrace.writer.columns.DocumentCells;
import dev.millrace.writer.columns.FieldColumn;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Completes the postponed changes of one table in small steps. These are changes that a batch could
 * not make at once: adding and filling columns, or dropping the table. Each step is one
 * transaction.
 */
final class PostponedTable {

  private final Catalog tables;
  private final CatalogParts parts;
  private final Dialect dialect;
  private final Connection connection;
  private final PostponedChanges postponed;
  private final ColumnCatalog catalog;
  private final DocumentCells documents;
  private final PostponedMessages messages;
  private final String name;
  private final TextFillPass texts;

  private final LockAttempts locks;

  private Pass pass = new Pass(List.of(), true);

  /** The result of a step: the table is done, continues at once, or is blocked. */
  sealed interface Outcome {}

  /**
   * The table has no postponed changes left.
   *
   * @param history the name of its history table, whose own postponed changes may have waited for
   *     this table's
   */
  record Done(Optional<String> history) implements Outcome {}

  record Continues(Finding notice) implements Outcome {}

  /**
   * The next step needs a pause.
   *
   * @param hasTried whether a statement has failed, so that the pauses should grow
   */
  record Blocked(Refusal why, Finding notice, boolean hasTried) implements Outcome {}

  /** One pass through the table's {@link UnfilledRows}. */
  private static final class Pass {
    private final List<FieldColumn> columns;

    /** False if more columns are still to be added, so that the same rows need another pass. */
    private final boolean isLast;

    private @Nullable String after;
    private int size = UnfilledRows.PAGE;

    /** The ids of the step that is not committed yet. */
    private List<String> open = List.of();

    /** Why this pass has skipped rows. */
    private @Nullable Refusal skipped;

    Pass(List<FieldColumn> columns, boolean isLast) {
      this.columns = columns;
      this.isLast = isLast;
    }
  }

  PostponedTable(Catalog tables, DocumentCells documents, String name) {
    this.tables = tables;
    this.parts = tables.parts();
    this.dialect = parts.dialect();
    this.connection = parts.connection();
    this.postponed = parts.postponed();
    this.catalog = new ColumnCatalog(dialect, connection);
    this.documents = documents;
    this.messages = new PostponedMessages(dialect, name);
    this.name = name;
    this.locks = new LockAttempts(parts, name);
    this.texts = new TextFillPass(tables, documents, name);
  }

  /** Takes the next step. Call {@link #committed} or {@link #failed} afterwards. */
  Outcome step(CopyState collections) throws SQLException {
    Queries.execute(connection, dialect.locks().timeoutSql(ExclusiveStatements.SHORT_WAIT));
    TableOwner owner = TableOwner.of(parts, name).orElse(null);
    if (owner != null && postponed.hasDrop(name)) {
      return drop(owner, collections);
    }
    List<FieldColumn> late =
        owner != null && postponed.hasColumns(name) ? lateColumns(owner) : List.of();
    if (owner != null && !late.isEmpty()) {
      return complete(owner, late);
    }
    Optional<Outcome> fromText = owner == null ? Optional.empty() : texts.step(owner);
    return fromText.isPresent() ? fromText.get() : discard();
  }

  private Outcome drop(TableOwner owner, CopyState collections) throws SQLException {
    if (tables.dropsAndRenames().isLeftOver(owner, collections)) {
      Optional<Blocked> blocked = attempt(postponed.dropSql(name), messages::undropped);
      if (blocked.isPresent()) {
        return blocked.get();
      }
      tables.dropsAndRenames().forget(owner);
    }
    postponed.removeDrop(name);
    return new Continues(messages.due());
  }

  /**
   * Abandons the work for columns that no longer exist. Each call deletes one page of the list of
   * rows to fill, and the last call deletes the record of the postponed change.
   */
  private Outcome discard() throws SQLException {
    List<String> ids = postponed.rows().page(name, null, UnfilledRows.PAGE);
    if (!ids.isEmpty()) {
      postponed.rows().remove(name, ids);
      return new Continues(messages.due());
    }
    postponed.remove(name);
    return new Done(Optional.empty());
  }

  private List<FieldColumn> lateColumns(TableOwner owner) throws SQLException {
    Set<String> fields = postponed.fields(name).keySet();
    // Which objects are stored whole is recorded only for the collection's table, not for its
    // history.
    Set<String> maps =
        catalog.withMaps(owner.isHistory() ? owner.parent() : name).stream()
            .filter(FieldColumn::isMap)
            .map(FieldColumn::field)
            .collect(Collectors.toSet());
    return catalog.of(name).stream()
        .filter(it -> fields.contains(it.field()))
        .map(it -> maps.contains(it.field()) ? it.asMap() : it)
        .toList();
  }

  private Outcome complete(TableOwner owner, List<FieldColumn> late) throws SQLException {
    Map<String, String> types = dialect.metadata().columnTypes(connection, name);
    Set<String> names = types.keySet();
    List<FieldColumn> present =
        new UserTypes(dialect, connection)
            .add(name, late.stream().filter(it -> names.contains(it.name())).toList(), types);
    List<FieldColumn> waiting = late.stream().filter(it -> !names.contains(it.name())).toList();
    if (owner.isHistory() && !postponed.fields(owner.parent()).isEmpty()) {
      Refusal why = new Refusal("table %s must get them first".formatted(owner.parent()), false);
      return new Blocked(
          why,
          waiting.isEmpty() ? messages.unfilled(late, why) : messages.waiting(late, why, List.of()),
          false);
    }
    if (!present.equals(pass.columns) || pass.isLast != waiting.isEmpty()) {
      // Reopen the table, so that the next batch writes the new columns, even if a user has added
      // them.
      tables.close(owner.namespace());
      pass = new Pass(present, waiting.isEmpty());
    }
    pass.open = present.isEmpty() ? List.of() : postponed.rows().page(name, pass.after, pass.size);
    if (pass.open.isEmpty()) {
      return waiting.isEmpty() ? endPass(owner) : add(owner, waiting);
    }
    pass.open = new ColumnFill(parts, owner, present, documents).fill(pass.open);
    if (pass.isLast) {
      postponed.rows().remove(name, pass.open);
    }
    return new Continues(messages.filling(present));
  }

  private Outcome add(TableOwner owner, List<FieldColumn> waiting) throws SQLException {
    TypedTables typed = parts.typed().orElseThrow();
    FieldRules rules = typed.rules(owner.namespace());
    List<FieldColumn> excluded =
        waiting.stream().filter(it -> !rules.hasColumn(owner.prefix() + it.field())).toList();
    if (excluded.isEmpty()) {
      List<String> statements = catalog.addSql(name, waiting);
      Optional<Blocked> blocked =
          attempt(statements, why -> messages.waiting(waiting, why, statements));
      if (blocked.isPresent()) {
        return blocked.get();
      }
      if (owner.related().isEmpty()) {
        typed.indexKey(name, rules, waiting);
      }
    } else {
      catalog.remove(name, excluded);
    }
    tables.close(owner.namespace());
    return new Continues(messages.filling(waiting));
  }

  private Optional<Blocked> attempt(List<String> statements, Function<Refusal, Finding> notice)
      throws SQLException {
    return locks
        .attempt(statements)
        .map(it -> new Blocked(it.why(), notice.apply(it.why()), it.hasTried()));
  }

  private Outcome endPass(TableOwner owner) throws SQLException {
    Pass ended = pass;
    pass = new Pass(ended.columns, true);
    if (!postponed.rows().page(name, null, 1).isEmpty()) {
      return ended.skipped == null
          ? new Continues(messages.filling(ended.columns))
          : new Blocked(ended.skipped, messages.unfilled(ended.columns, ended.skipped), true);
    }
    for (FieldColumn column : ended.columns) {
      catalog.setMissing(name, column.field(), false);
    }
    postponed.removeColumns(name);
    tables.close(owner.namespace());
    if (postponed.textFill(name).isPresent()) {
      return new Continues(messages.readingText());
    }
    return new Done(
        new RelatedTables(dialect, connection)
            .of(name, RelatedTables.HISTORY)
            .map(RelatedTables.Related::name));
  }

  void committed() {
    texts.committed();
    if (!pass.open.isEmpty()) {
      pass.after = pass.open.getLast();
      pass.size = Math.min(UnfilledRows.PAGE, 2 * pass.size);
      pass.open = List.of();
    }
  }

  /**
   * Handles a step that was rolled back. Halves the number of rows until a single row fails, and
   * leaves that row for the next pass.
   */
  Outcome failed(Refusal why, TableError error) {
    List<String> ids = pass.open;
    pass.open = List.of();
    if (ids.isEmpty()) {
      return texts.failed(why, error).orElse(new Blocked(why, messages.failed(why), true));
    }

    if (error == TableError.TABLE || error == TableError.LOCK || error == TableError.PASSING) {
      return new Blocked(why, messages.unfilled(pass.columns, why), true);
    }
    pass.size = Math.max(1, ids.size() / 2);
    if (ids.size() > 1) {
      return new Continues(messages.filling(pass.columns));
    }
    pass.after = ids.getFirst();
    // A trigger can have another message for each row, and one warning is enough.
    Refusal first = Objects.requireNonNullElse(pass.skipped, why);
    pass.skipped = first;
    return new Continues(messages.unfilled(pass.columns, first));
  }
}
