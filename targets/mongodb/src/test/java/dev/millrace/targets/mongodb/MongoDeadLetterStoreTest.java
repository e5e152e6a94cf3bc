package dev.millrace.targets.mongodb;

import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.testing.DeadLetterStoreCases;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import org.bson.BsonDocument;
import org.bson.BsonInt32;

@NeedsServers
@GuardsData
class MongoDeadLetterStoreTest extends DeadLetterStoreCases {
  private final MongoPlace place = new MongoPlace();

  @Override
  protected Sink openSink(String pipeline) {
    return place.config().open(pipeline);
  }

  @Override
  protected DeadLetterStore openBox(String pipeline) {
    return place.config().parts().deadLetters().orElseThrow().open(pipeline);
  }

  @Override
  protected void rejectBad(Namespace namespace) {
    place.rejectBad(namespace);
  }

  @Override
  protected void storeFormat(int format) {
    BsonDocument newer = new BsonDocument("format", new BsonInt32(format));
    place.own("state").updateOne(new BsonDocument(), new BsonDocument("$set", newer));
  }

  @Override
  protected String code() {
    return "MR-MONGODB-VALIDATOR";
  }

  @Override
  protected String reason() {
    return "failed validation";
  }
}
