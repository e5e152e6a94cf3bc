package dev.millrace.source.mongo;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoCursor;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.Subset;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.RawBsonDocument;

/** Reads random documents of a collection, as the pipeline would deliver them. */
final class DocumentSample {
  private static final int FEWEST_DOCUMENTS = 200;
  private static final int MOST_DOCUMENTS = 1_000;
  private static final long MOST_BYTES = 2L << 20;

  /** For one document in 20, or more, {@code $sample} reads the whole collection. */
  private static final int ONE_IN = 21;

  /** The target waits with an open transaction. */
  private static final long MAX_SECONDS = 3;

  private DocumentSample() {}

  static List<RawValue> read(MongoClient client, MongoSourceOptions source, Namespace namespace) {
    MongoCollection<RawBsonDocument> collection =
        client
            .getDatabase(namespace.database())
            .getCollection(namespace.collection(), RawBsonDocument.class);
    int size =
        Math.clamp(collection.estimatedDocumentCount() / ONE_IN, FEWEST_DOCUMENTS, MOST_DOCUMENTS);
    List<BsonDocument> stages = stages(source.subset(), size);
    PrivateFieldRewriter privateFields = PrivateFieldRewriter.of(source);
    List<RawValue> documents = new ArrayList<>();
    try (MongoCursor<RawBsonDocument> cursor =
        collection
            .withTimeout(MAX_SECONDS, TimeUnit.SECONDS)
            .aggregate(stages)
            .batchSize(FEWEST_DOCUMENTS)
            .cursor()) {
      long bytes = 0;
      while (bytes < MOST_BYTES && cursor.hasNext()) {
        RawValue document = RawValue.of(cursor.next());
        bytes += document.length();
        documents.add(
            privateFields == null ? document : privateFields.document(namespace, document));
      }
    }
    return documents;
  }

  /** The filter comes second: before {@code $sample}, it would test every document. */
  private static List<BsonDocument> stages(Subset subset, int size) {
    List<BsonDocument> stages = new ArrayList<>();
    stages.add(new BsonDocument("$sample", new BsonDocument("size", new BsonInt32(size))));
    if (subset.isFiltering()) {
      stages.add(new BsonDocument("$match", subset.filter()));
    }
    if (subset.isProjecting()) {
      stages.add(new BsonDocument("$project", SubsetStages.fields(subset)));
    }
    return stages;
  }
}
