package dev.millrace.sql;

import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.sink.Sink;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade;
import dev.millrace.table.TableView;
import dev.millrace.targets.SinkContext;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bson.BsonDocument;

/** A database that is fresh for each test. */
public interface FreshDatabase extends Reading.Place {
  Sink open(TableOptions tables, SinkContext context);

  default Sink open(TableOptions tables, String pipeline) {
    return open(tables, SinkContext.of(pipeline));
  }

  /** What the pipeline's sink keeps aside. */
  DeadLetterStore letters(String pipeline);

  TableView view(TableOptions tables, String pipeline);

  TableUpgrade upgrade(TableOptions tables, String pipeline);

  /** Whether there is any database at all; opening a sink may make it. */
  boolean exists();

  /** Removes it. */
  void lose() throws Exception;

  /** Has the database take no writes meanwhile. */
  void whileStalled(ThrowingCallable body) throws Throwable;

  /** A point in time as the database writes it. */
  String instant(String iso);

  /** As {@link #instant}, in a table of documents. */
  default String mark(String iso) {
    return instant(iso);
  }

  /** A truth value as the database writes it. */
  String truth(boolean value);

  /** A document, read from relaxed Extended JSON, as it comes back. */
  BsonDocument asHeld(BsonDocument document);

  /** The type of documents in a table that a person makes. */
  String documentType();

  /** Somebody has a table take documents of so many characters at most. */
  void narrow(String table, int characters);

  /** Takes that back. */
  void widen(String table);

  /** The names of its tables. */
  List<String> tables();
}
