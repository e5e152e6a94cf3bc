package dev.millrace.testing;

import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.AfterEach;

/** A sink whose target rejects some writes. The target is fresh for each test. */
abstract class RejectionFixture {
  protected static final Namespace ORDERS = new Namespace("shop", "orders");
  protected static final Term TERM = new Term(1);

  protected final Changes source = new Changes();
  protected Sink sink;
  private final List<Sink> opened = new ArrayList<>();

  /** Documents that the target contains, sorted by id, as {@code 1 a}: the id and the value. */
  protected abstract List<String> documents(Namespace namespace);

  final Sink closedAfterwards(Sink made) {
    opened.add(made);
    return made;
  }

  @AfterEach
  final void closeAll() {
    opened.forEach(Sink::close);
  }

  protected static BsonDocument doc(int id, String value) {
    return new BsonDocument("_id", new BsonInt32(id)).append("value", new BsonString(value));
  }

  /** Sends the changes in one parcel and waits. */
  protected final Checkpoint deliver(Sink to, CopyState copy, Change... changes) {
    Parcel parcel = to.newParcel();
    for (Change change : changes) {
      parcel.add(change);
    }
    return parcel.send(source.checkpoint(TERM).with(copy)).await();
  }

  /** A snapshot that begins after everything that was delivered. */
  protected final Generation next() {
    source.highWater();
    return source.generation();
  }
}
