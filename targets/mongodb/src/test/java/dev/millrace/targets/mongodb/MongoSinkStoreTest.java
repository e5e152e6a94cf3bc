package dev.millrace.targets.mongodb;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.model.Checkpoint;
import dev.millrace.sink.Sink;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.OplogBytes;
import dev.millrace.testing.TargetStoreContractTest;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bson.BsonDocument;
import org.bson.BsonInt32;

/** What every checkpoint store keeps to, by the document that the sink writes as well. */
@NeedsServers
@GuardsData
class MongoSinkStoreTest extends TargetStoreContractTest {
  private final MongoPlace place = new MongoPlace();

  @Override
  protected CheckpointStore openStore(String pipeline) {
    return place.config().parts().positions().orElseThrow().open(pipeline);
  }

  @Override
  protected void writeNewerFormat(String pipeline) {
    BsonInt32 newer = new BsonInt32(Checkpoint.FORMAT + 1);
    place
        .own("state")
        .updateMany(
            new BsonDocument(),
            new BsonDocument(
                "$set", new BsonDocument("format", newer).append("checkpoint.format", newer)));
  }

  @Override
  protected Sink openSink(String pipeline) {
    return place.config().open(pipeline);
  }

  @Override
  protected ThrowingCallable backUp() throws Exception {
    BsonDocument state = place.own("state").find().first();
    return () -> place.own("state").replaceOne(new BsonDocument(), state);
  }

  @Override
  protected long bytesWrittenBy(String pipeline, Runnable work) throws Exception {
    return OplogBytes.of(place.own("state"), work);
  }

  @Override
  protected boolean isAnythingThere() {
    return place.own("state").find().first() != null;
  }
}
