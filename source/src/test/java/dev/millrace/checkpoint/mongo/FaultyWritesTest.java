package dev.millrace.checkpoint.mongo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Begun;
import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.lab.Lab;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.testing.Changes;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.MongoFault;
import dev.millrace.testing.NeedsServers;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What is kept in MongoDB is written once, or not, whatever becomes of a write on its way. */
@NeedsServers
@GuardsData
class FaultyWritesTest {
  private static final Owner OWNER = new Owner("instance-1", "");
  private static final Owner OTHER = new Owner("instance-2", "");

  private final Changes source = new Changes();
  private final Namespace place = new Namespace(Lab.freshName("faulty"), "cs_resume_tokens");
  private final CheckpointStore store = open();

  /** After an error, the driver waits for the next heartbeat. */
  private static String uri() {
    return Lab.mongo().uri() + "&heartbeatFrequencyMS=500";
  }

  private CheckpointStore open() {
    return new MongoCheckpointStore(uri(), place, "orders");
  }

  @AfterEach
  void close() {
    store.close();
  }

  private Checkpoint next(Term term) {
    source.insert(new Namespace("shop", "orders"), new BsonDocument("_id", new BsonInt32(1)));
    return source.checkpoint(term);
  }

  private CheckpointStore.Stored stored() {
    try (CheckpointStore other = open()) {
      return other.read().orElseThrow();
    }
  }

  @ParameterizedTest
  @EnumSource
  void raisesTheTermByOne(MongoFault fault) {
    Term first = store.begin(OWNER).term();
    Optional<Begun> begun = fault.during(Lab.mongo(), "findAndModify", () -> store.begin(OTHER));
    assertThat(stored().term()).isEqualTo(first.next());
    assertThat(stored().owner()).contains(OTHER);
    begun.ifPresent(it -> assertThat(it.term()).isEqualTo(first.next()));
    assertThat(store.begin(OWNER).term()).isEqualTo(first.next().next());
  }

  @ParameterizedTest
  @EnumSource
  void savesAPositionAndLosesNoLaterOne(MongoFault fault) {
    Term term = store.begin(OWNER).term();
    store.save(next(term));
    Checkpoint saved = next(term);
    fault.during(Lab.mongo(), "update", () -> store.save(saved));
    assertThat(stored().checkpoint()).contains(saved);
    store.save(saved);
    Checkpoint later = next(term);
    store.save(later);
    assertThat(stored().checkpoint()).contains(later);
  }

  @ParameterizedTest
  @EnumSource
  void resumesATerm(MongoFault fault) {
    Term term = store.begin(OWNER).term();
    Checkpoint saved = next(term);
    store.save(saved);
    fault.during(Lab.mongo(), "findAndModify", () -> store.resume(term));
    assertThat(store.resume(term)).isEqualTo(new Begun(term, Optional.of(saved)));
    Checkpoint later = next(term);
    store.save(later);
    assertThat(stored().checkpoint()).contains(later);
  }
}
