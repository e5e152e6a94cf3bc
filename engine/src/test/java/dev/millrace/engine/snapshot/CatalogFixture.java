package dev.millrace.engine.snapshot;

import dev.millrace.engine.supervisor.Fakes;
import dev.millrace.internal.memory.MemoryShare;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Event;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.model.RawValue;
import dev.millrace.model.Term;
import dev.millrace.sink.internal.KeptRows;
import dev.millrace.source.CopyPlan;
import java.util.EnumSet;
import java.util.UUID;
import java.util.function.Predicate;
import org.bson.BsonBinary;
import org.bson.BsonDocument;

/** A catalog and its context, as a pipeline has them at its start. */
record CatalogFixture(SnapshotContext context, SnapshotCatalog catalog) {
  static CatalogFixture startingFrom(CopyState stored, Predicate<Namespace> followed) {
    Checkpoint start = Checkpoint.initial(Fakes.position(0), new Term(1)).with(stored);
    SnapshotContext context =
        SnapshotContext.of(
            CopyPlan.none(),
            MemoryShare.unlimited(),
            start,
            new SinkFacts(
                new Fakes.Remembering().open(),
                new KeptRows(EnumSet.allOf(Operation.class), false)),
            new SnapshotRules(),
            () -> 0);
    CommitPoints commits =
        new CommitPoints(context, new DurableState(context.sink(), start, () -> null));
    return new CatalogFixture(context, new SnapshotCatalog(context, commits, followed));
  }

  /** An event about a whole collection. */
  static Event event(Operation operation, Namespace name, UUID uuid, int tick) {
    Position at = Fakes.position(tick);
    RawValue raw = RawValue.of(new BsonDocument("collectionUUID", new BsonBinary(uuid)));
    return new Event(raw, operation, name, RawValue.of(at.token()), at.clusterTime(), false);
  }
}
