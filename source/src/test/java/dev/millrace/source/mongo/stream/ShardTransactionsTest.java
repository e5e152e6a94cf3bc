package dev.millrace.source.mongo.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Batch;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.model.RawValue;
import dev.millrace.source.FullDocument;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.protocol.RawReply;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.bson.BsonArray;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonTimestamp;
import org.junit.jupiter.api.Test;

class ShardTransactionsTest {
  private final ShardTransactions held = new ShardTransactions();
  private final ChangeDecoder decoder =
      new ChangeDecoder(
          new Scope("shop", List.of(), Set.of()),
          EnumSet.allOf(Operation.class),
          FullDocument.LOOKUP);

  private static long time(int second, int increment) {
    return new BsonTimestamp(second, increment).getValue();
  }

  /**
   * @param transaction its number in the one session; 0 for none
   */
  private void read(long time, int transaction, int bytes) {
    Position token = Position.of("82%016X2B042C0100296E5A1004".formatted(time));
    BsonDocument event =
        BsonDocument.parse(
                "{operationType: 'delete', ns: {db: 'shop', coll: 'a'}, documentKey: {_id: 1}}")
            .append("_id", token.token())
            .append("clusterTime", new BsonTimestamp(time))
            .append("padding", new BsonBinary(new byte[bytes]));
    if (transaction > 0) {
      event
          .append("lsid", BsonDocument.parse("{id: 1}"))
          .append("txnNumber", new BsonInt64(transaction));
    }
    BsonDocument cursor =
        new BsonDocument("id", new BsonInt64(7)).append("nextBatch", new BsonArray(List.of(event)));
    held.add(
        new ReplyEvents(
            new RawReply(RawValue.of(new BsonDocument("cursor", cursor)).bytes()),
            token,
            decoder,
            null,
            new BsonTimestamp(0)),
        time);
  }

  private long endOfNext() {
    assertThat(held.isReady()).isTrue();
    Batch batch = held.take();
    return batch.transactionEnd(batch.changes().next().event());
  }

  @Test
  void holdsNothingBackWithoutATransaction() {
    read(time(10, 1), 0, 0);
    assertThat(held.isReady()).isTrue();
  }

  @Test
  void waitsAWholeSecondForThePartsOfOtherShards() {
    read(time(10, 1), 1, 0);
    read(time(10, 2), 2, 0);
    read(time(11, 9), 1, 0);
    assertThat(held.isReady()).isFalse();

    read(time(12, 1), 0, 0);
    assertThat(endOfNext()).isEqualTo(time(11, 9));
    assertThat(endOfNext()).isEqualTo(time(10, 2));
    assertThat(held.isReady()).isFalse();
  }

  @Test
  void passesATimeOnlyIfNoOtherShardHasEventsOfIt() {
    read(time(10, 1), 1, 0);
    read(time(10, 1), 1, 0);
    read(time(12, 1), 0, 0);
    assertThat(held.take().frontier()).isEqualTo(time(10, 1));
    assertThat(held.take().frontier()).isEqualTo(time(10, 2));
  }

  @Test
  void holdsALimitedNumberOfBytes() {
    read(time(10, 1), 1, 0);
    read(time(10, 2), 0, 9_000_000);
    assertThat(held.isReady()).isFalse();
    read(time(10, 3), 0, 9_000_000);
    assertThat(held.isReady()).isTrue();
  }
}
