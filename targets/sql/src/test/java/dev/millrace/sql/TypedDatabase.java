package dev.millrace.sql;

import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.lab.PlainValue;
import dev.millrace.sink.Sink;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade;
import dev.millrace.table.TableView;
import dev.millrace.targets.SinkContext;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bson.BsonDocument;

/** The same database, for pipelines whose tables have a column for each field. */
public record TypedDatabase(FreshDatabase place) implements FreshDatabase {
  private static TableOptions typed(TableOptions tables) {
    return tables.with(ColumnOptions.USUAL);
  }

  @Override
  public Sink open(TableOptions tables, SinkContext context) {
    return place.open(typed(tables), context);
  }

  @Override
  public DeadLetterStore letters(String pipeline) {
    return place.letters(pipeline);
  }

  @Override
  public TableView view(TableOptions tables, String pipeline) {
    return place.view(typed(tables), pipeline);
  }

  @Override
  public TableUpgrade upgrade(TableOptions tables, String pipeline) {
    return place.upgrade(typed(tables), pipeline);
  }

  @Override
  public Connection connect() throws SQLException {
    return place.connect();
  }

  @Override
  public <T> T with(Database.Work<T> work) throws SQLException {
    return place.with(work);
  }

  @Override
  public Dialect dialect() {
    return place.dialect();
  }

  @Override
  public boolean exists() {
    return place.exists();
  }

  @Override
  public void lose() throws Exception {
    place.lose();
  }

  @Override
  public void whileStalled(ThrowingCallable body) throws Throwable {
    place.whileStalled(body);
  }

  @Override
  public String instant(String iso) {
    return place.instant(iso);
  }

  /** In the format of the database's own functions. */
  @Override
  public String mark(String iso) {
    return place.instant(iso).replace('T', ' ').replace("Z", "");
  }

  @Override
  public String truth(boolean value) {
    return place.truth(value);
  }

  @Override
  public BsonDocument asHeld(BsonDocument document) {
    return PlainValue.of(document);
  }

  @Override
  public BsonDocument parse(String json) {
    BsonDocument document = PlainValue.parse(json);
    // Beside the document, what its row has in other columns.
    document.remove("'$columns");
    return document;
  }

  @Override
  public String documentType() {
    return place.documentType();
  }

  @Override
  public void narrow(String table, int characters) {
    place.narrow(table, characters);
  }

  @Override
  public void widen(String table) {
    place.widen(table);
  }

  @Override
  public List<String> tables() {
    return place.tables();
  }
}
