package dev.millrace.engine.snapshot;

import static dev.millrace.sink.SinkTraits.Flag.KEEPS_CHECKPOINT;
import static dev.millrace.sink.SinkTraits.Flag.MOVES_RENAMED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.SinkTraits;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.internal.KeptRows;
import dev.millrace.sink.parts.Rejections;
import dev.millrace.sink.parts.SinkParts;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.bson.BsonInt32;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;

/** When rejected documents are sent again. */
class DeadLetterRetriesTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");

  private final Rejecting sink = new Rejecting();
  private final List<Long> sentAt = new ArrayList<>();
  private long seconds;

  private final DeadLetterRetries retries =
      new DeadLetterRetries(
          new SinkFacts(sink, new KeptRows(EnumSet.allOf(Operation.class), false)),
          (namespace, ids) -> {
            sentAt.add(seconds);
            return CompletableFuture.completedFuture(null);
          });

  /** Has rejected so many documents. */
  private static final class Rejecting implements Sink, Rejections {
    long count;

    @Override
    public Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored) {
      return stored;
    }

    @Override
    public SinkTraits traits() {
      return SinkTraits.NONE.with(KEEPS_CHECKPOINT, MOVES_RENAMED);
    }

    @Override
    public SinkParts parts() {
      return SinkParts.NONE.withRejections(this);
    }

    @Override
    public long deadLetters() {
      return count;
    }

    @Override
    public Map<Namespace, List<BsonValue>> rejected() {
      return Map.of(ORDERS, List.of(new BsonInt32(1)));
    }

    @Override
    public Parcel newParcel() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean needsParcel() {
      return false;
    }

    @Override
    public void close() {}
  }

  private void until(long end) {
    for (; seconds < end; seconds++) {
      retries.advance(TimeUnit.SECONDS.toNanos(seconds));
    }
  }

  @Test
  void retriesWhileNewDeadLettersKeepArriving() {
    while (seconds < 20) {
      sink.count++;
      until(seconds + 1);
    }
    assertThat(sentAt).containsExactly(5L, 11L, 17L);
  }

  @Test
  void waitsLongerAfterEachAttemptThatBringsNothing() {
    sink.count = 2;
    until(100);
    assertThat(sentAt).containsExactly(5L, 15L, 35L, 75L);
  }

  @Test
  void continuesAtOnceWhileDocumentsAreAccepted() {
    sink.count = 2;
    until(50);
    sink.count = 1;
    until(52);
    assertThat(sentAt).endsWith(50L);
    sink.count = 0;
    until(1_000);
    assertThat(sentAt).endsWith(50L);
  }
}
