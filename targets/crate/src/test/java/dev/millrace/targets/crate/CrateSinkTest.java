package dev.millrace.targets.crate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.CommitPoint;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.testing.SinkContractTest;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@NeedsCrate
class CrateSinkTest extends SinkContractTest {
  final LiveCrate crate = new LiveCrate();

  @AfterEach
  void dropAll() {
    // The sinks may be at work.
    closeAll();
    crate.close();
  }

  @Test
  void findsEmptyTablesBeforeCrateDbHasRefreshedThem() {
    Sink sink = started();
    deliver(sink, FIRST, source.insert(ORDERS, doc(1, "a")), source.insert(ITEMS, doc(1, "b")));
    Set<Namespace> all = Set.of(ORDERS, ITEMS, ELSEWHERE);
    assertThat(sink.parts().areEmpty(all)).isEqualTo(Map.of(ORDERS, false, ITEMS, false));

    deliver(sink, FIRST, source.delete(ITEMS, id(1)));
    assertThat(sink.parts().areEmpty(all)).isEqualTo(Map.of(ORDERS, false, ITEMS, true));
  }

  @Override
  protected void assertKeptBesideRenamed(BsonDocument kept, BsonDocument renamed) {
    assertHolds(ITEMS, renamed);
    String aside =
        crate.tables().stream().filter(it -> it.startsWith("items_until_")).findAny().orElseThrow();
    crate.query("REFRESH TABLE " + crate.quoted(aside));
    assertThat(crate.query("SELECT data['value'] FROM " + crate.quoted(aside)).toString())
        .contains(kept.getString("value").getValue());
  }

  @Override
  protected Sink openSink() {
    return crate.config().open(context("orders"));
  }

  @Override
  protected Kind kind() {
    return Kind.TABLES;
  }

  @Override
  protected Set<Trait> lacks() {
    return Set.of(Trait.TAKES_PATCHES, Trait.KEEPS_POSITION);
  }

  @Override
  protected void loseAll() {
    crate.dropAll();
  }

  @Override
  protected void whileStalled(ThrowingCallable body) throws Throwable {
    crate.proxy().stall();
    try {
      body.call();
    } finally {
      crate.proxy().heal();
    }
  }

  @Override
  protected Map<String, BsonDocument> documents(Namespace namespace) {
    return crate.documents(namespace);
  }

  @Override
  protected BsonDocument asHeld(BsonDocument document) {
    return crate.asHeld(super.asHeld(document));
  }

  @Override
  protected Optional<CommitPoint> committed() {
    return crate.committed("orders");
  }
}
