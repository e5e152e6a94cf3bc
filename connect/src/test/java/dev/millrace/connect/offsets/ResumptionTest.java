package dev.millrace.connect.offsets;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.connect.offsets.Resumption.Stored;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Generation;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.testing.Changes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;

class ResumptionTest {
  private static final String SCOPE = "abc/";
  private static final CopyState COPIED =
      new CopyState(true, 3, true, Map.of(), 1, 0, false, CopyState.Edits.NONE);

  private static Namespace name(int number) {
    return new Namespace("shop", "c" + number);
  }

  private static Run run(Position position, CopyState copy) {
    return new Run(
        Checkpoint.initial(position, new Term(4), "rs", "other/").with(copy),
        DeliveredChanges.NONE);
  }

  /** Whichever collections a task gets: of each change, either its run had it or the task will. */
  @Test
  void deliversExactlyWhatTheEarlierTasksDidNot() {
    Random random = new Random(7);
    for (int round = 0; round < 500; round++) {
      Changes source = new Changes();
      List<Change.Upsert> changes = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        changes.add(
            source.insert(name(random.nextInt(6)), new BsonDocument("_id", new BsonInt32(i))));
      }
      Map<String, Run> runs = new HashMap<>();
      for (int i = 0; i < 3; i++) {
        runs.put("r" + i, run(changes.get(random.nextInt(40)).event().position(), COPIED));
      }
      Map<Namespace, Pointer> pointers = new HashMap<>();
      for (int i = 0; i < 4; i++) {
        pointers.put(name(i), new Pointer("r" + random.nextInt(2), 5));
      }
      boolean isCatchAll = random.nextBoolean();
      Pointer.CatchAll others =
          new Pointer.CatchAll(
              new Pointer("r2", random.nextInt(10)),
              new Scope("shop", List.of(), Set.of(), Set.of("c0", "c1")));
      Stored stored =
          new Stored(new HashSet<>(pointers.keySet()), isCatchAll, SCOPE, pointers, others, runs);

      Resumption resumption = Resumption.of(stored);

      Position start = resumption.checkpoint().orElseThrow().position();
      for (Change.Upsert change : changes) {
        if (!isCatchAll && !pointers.containsKey(change.namespace())) {
          continue;
        }
        Run before =
            pointers.containsKey(change.namespace())
                ? stored.run(change.namespace())
                : runs.get("r2");
        Position position = change.event().position();
        boolean wasDelivered = position.compareTo(before.checkpoint().position()) <= 0;
        boolean comes = position.compareTo(start) > 0 && !resumption.delivered().has(change);
        assertThat(comes).as("%s", change.namespace()).isEqualTo(!wasDelivered);
      }
    }
  }

  @Test
  void continuesTheRunIfItsCollectionsAreTheSame() {
    Position position = Position.of("82%016X2B0229296E04".formatted(77L));
    Run run =
        new Run(
            Checkpoint.initial(position, new Term(4), "rs", SCOPE).with(COPIED),
            DeliveredChanges.NONE);
    Map<Namespace, Pointer> pointers = Map.of(name(1), new Pointer("r", 5));
    Resumption resumption =
        Resumption.of(new Stored(Set.of(name(1)), false, SCOPE, pointers, null, Map.of("r", run)));
    assertThat(resumption.run()).contains("r");
    assertThat(resumption.checkpoint()).contains(run.checkpoint());
  }

  @Test
  void copiesWhatNoTaskHadAndGoesOnWithTheOtherSnapshots() {
    Position position = Position.of("82%016X2B0229296E04".formatted(77L));
    CollectionCopy pending = CollectionCopy.pending(null, new Generation("x", 5), false);
    CopyState copying =
        new CopyState(true, 3, true, Map.of(name(1), pending), 1, 0, false, CopyState.Edits.NONE);
    Map<Namespace, Pointer> pointers =
        Map.of(name(1), new Pointer("r", 5), name(2), new Pointer("r", 5));
    CopyState copy =
        Resumption.of(
                new Stored(
                    Set.of(name(1), name(2), name(3)),
                    false,
                    SCOPE,
                    pointers,
                    null,
                    Map.of("r", run(position, copying))))
            .checkpoint()
            .orElseThrow()
            .copy();
    assertThat(copy.listed()).isFalse();
    assertThat(copy.collections())
        .containsOnlyKeys(name(1), name(2))
        .containsEntry(name(1), pending);
    assertThat(copy.collections().get(name(2)).isPending()).isFalse();
  }

  @Test
  void takesANewSnapshotOfACollectionOnRequest() {
    Position position = Position.of("82%016X2B0229296E04".formatted(77L));
    Pointer others = new Pointer("r", 5);
    Resumption resumption =
        Resumption.of(
            new Stored(
                Set.of(name(1), name(2)),
                true,
                SCOPE,
                Map.of(name(1), Pointer.SNAPSHOT_AGAIN),
                new Pointer.CatchAll(others, new Scope("shop", List.of(), Set.of())),
                Map.of("r", run(position, COPIED))));
    assertThat(resumption.snapshotRequests()).containsExactly(name(1));
    assertThat(resumption.checkpoint().orElseThrow().copy().collections().get(name(1)).isPending())
        .isTrue();
  }

  @Test
  void readsAPointerAsItWasStored() {
    Pointer pointer = new Pointer("r", 7_000_000_000_000_000_001L);
    assertThat(Pointer.of(pointer.offset())).isEqualTo(pointer);
    Pointer.CatchAll others =
        new Pointer.CatchAll(
            pointer, new Scope(null, List.of("shop.*"), Set.of(), Set.of("shop.users")));
    assertThat(Pointer.parseCatchAll(others.offset())).isEqualTo(others);
    assertThat(others.excluded()).containsExactly(new Namespace("shop", "users"));
  }
}
