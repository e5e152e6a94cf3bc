package dev.millrace.bench.anything;

import com.mongodb.client.MongoDatabase;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoImage;
import dev.millrace.lab.SinkImage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.bson.Document;
import org.bson.RawBsonDocument;

/** A database in another MongoDB. */
record MongoTarget(String name) implements Target {
  @Override
  public Document settings(Setup setup) {
    return new Document("uri", Lab.mongo().uri()).append("database", own());
  }

  private String own() {
    return name + "_own";
  }

  MongoDatabase database() {
    return Lab.mongo().client().getDatabase(name);
  }

  @Override
  public SinkImage documents() {
    return MongoImage.read(Lab.mongo().client(), name, name);
  }

  @Override
  public List<String> everything() {
    List<String> documents = new ArrayList<>();
    for (MongoDatabase each : List.of(database(), Lab.mongo().client().getDatabase(own()))) {
      for (String collection : each.listCollectionNames()) {
        each.getCollection(collection, RawBsonDocument.class)
            .find()
            .map(
                it -> collection + ": " + StandardCharsets.UTF_8.decode(it.getByteBuffer().asNIO()))
            .into(documents);
      }
    }
    return documents;
  }
}
