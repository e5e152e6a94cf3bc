package dev.millrace.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.testing.Changes;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The program commits, but its handler then fails, as after a lost answer of its database. */
class HandlerPositionsTest {
  private final Changes source = new Changes();
  private final AtomicReference<String> stored = new AtomicReference<>();
  private final AtomicBoolean failsOnce = new AtomicBoolean(true);
  private final HandlerThread handler = new HandlerThread("test", this::commit, stored::get);
  private final HandlerPositions positions = new HandlerPositions(handler);

  private void commit(ChangeBatch batch) throws IOException {
    stored.set(batch.position());
    if (failsOnce.getAndSet(false)) {
      throw new IOException("the answer was lost");
    }
  }

  @AfterEach
  void close() {
    handler.close();
  }

  private Checkpoint nextPosition() {
    return Changes.checkpoint(
        source.insert(new Namespace("shop", "orders"), BsonDocument.parse("{_id: 1}")),
        new Term(1));
  }

  @Test
  void noIdlePositionFollowsAFailedBatchBeforeTheRestart() {
    Checkpoint idle = nextPosition();
    Checkpoint ofBatch = nextPosition();
    assertThatThrownBy(() -> HandlerThread.await(handler.handle(List.of(), ofBatch)))
        .isInstanceOf(MillraceException.class);

    positions.save(idle);

    assertThat(positions.resume(new Term(1)).checkpoint()).contains(ofBatch);
    Checkpoint later = nextPosition();
    positions.save(later);
    assertThat(stored).hasValue(later.toJson());
  }

  @Test
  void aFailedSaveOfAnIdlePositionIsRepeated() {
    Checkpoint first = nextPosition();
    assertThatThrownBy(() -> positions.save(first)).isInstanceOf(MillraceException.class);

    Checkpoint later = nextPosition();
    positions.save(later);

    assertThat(stored).hasValue(later.toJson());
  }
}
