package dev.millrace.targets.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.testing.Changes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.junit.jupiter.api.AfterEach;

/** Opens sinks on fresh databases, for the tests of what only the MongoDB target does. */
abstract class MongoFixture {
  static final Namespace ORDERS = new Namespace("shop", "orders");
  static final Namespace ITEMS = new Namespace("shop", "items");
  static final Term FIRST = new Term(1);

  final MongoPlace place = new MongoPlace();
  final Changes source = new Changes();
  private final List<Sink> opened = new ArrayList<>();

  @AfterEach
  void close() {
    opened.forEach(Sink::close);
  }

  Sink open(MongoTarget config) {
    Sink sink = config.open("orders");
    opened.add(sink);
    return sink;
  }

  Sink started() {
    Sink sink = open(place.config());
    sink.fence(FIRST, Optional.empty());
    return sink;
  }

  Checkpoint deliver(Sink sink, Change... changes) {
    return deliver(sink, CopyState.NONE, changes);
  }

  Checkpoint deliver(Sink sink, CopyState copy, Change... changes) {
    Parcel parcel = sink.newParcel();
    for (Change change : changes) {
      parcel.add(change);
    }
    return parcel.send(source.checkpoint(FIRST).with(copy)).await();
  }

  static void assertFails(String code, ThrowingCallable action) {
    assertThatThrownBy(action)
        .isInstanceOfSatisfying(
            MillraceException.class, e -> assertThat(e.failure().code()).isEqualTo(code));
  }

  static BsonDocument doc(int id, String value) {
    return new BsonDocument("_id", new BsonInt32(id)).append("value", new BsonString(value));
  }

  List<BsonDocument> documents(Namespace namespace) {
    return place
        .collection(namespace)
        .find()
        .sort(new BsonDocument("_id", new BsonInt32(1)))
        .into(new ArrayList<>());
  }
}
