package dev.millrace.source.mongo.snapshot;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoCursor;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.privacy.PrivateFieldRewriter;
import dev.millrace.source.mongo.protocol.DocumentReads;
import dev.millrace.source.mongo.protocol.SubsetStages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.RawBsonDocument;

/** Reads random documents of a collection, as the pipeline would deliver them. */
public final class DocumentSample {
  private static final int MIN_DOCUMENTS = 200;
  private static final int MAX_DOCUMENTS = 1_000;
  private static final long MAX_BYTES = 2L << 20;

  /** Keeps a large sample below one document in 20, or {@code $sample} would scan them all. */
  private static final int SAMPLE_ONE_IN = 21;

  /** The time limit is short, because the target waits with an open transaction. */
  private static final long MAX_SECONDS = 3;

  private final long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(MAX_SECONDS);
  private final MongoCollection<RawBsonDocument> collection;
  private final List<RawValue> documents = new ArrayList<>();
  private long bytes;

  private DocumentSample(MongoCollection<RawBsonDocument> collection) {
    this.collection = collection;
  }

  /**
   * Reads a sample. A small collection needs one request. In a large one, a document may be
   * returned twice.
   */
  public static List<RawValue> read(
      MongoClient client, MongoSourceOptions source, Namespace namespace) {
    DocumentSample sample =
        new DocumentSample(
            DocumentReads.ofSamples(client, source)
                .database(namespace.database())
                .getCollection(namespace.collection(), RawBsonDocument.class));
    Subset subset = source.subset().of(namespace);
    sample.add(stages(subset, MIN_DOCUMENTS));
    if (sample.bytes < MAX_BYTES
        && (subset.isFiltering() || sample.documents.size() == MIN_DOCUMENTS)) {
      int size =
          Math.clamp(
              sample.withRemainingTimeout().estimatedDocumentCount() / SAMPLE_ONE_IN,
              MIN_DOCUMENTS,
              MAX_DOCUMENTS);
      if (size > MIN_DOCUMENTS) {
        sample.add(stages(subset, size - MIN_DOCUMENTS));
      }
    }
    PrivateFieldRewriter privateFields = source.newRewriter();
    if (privateFields != null) {
      sample.documents.replaceAll(it -> privateFields.document(namespace, it));
    }
    return sample.documents;
  }

  /** Applies the remaining time as a timeout. It is at least 1 ms, because 0 means no limit. */
  private MongoCollection<RawBsonDocument> withRemainingTimeout() {
    long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
    return collection.withTimeout(Math.max(1, leftMillis), TimeUnit.MILLISECONDS);
  }

  private void add(List<BsonDocument> stages) {
    // Ask for one extra document, so that the server closes the cursor with the first reply.
    try (MongoCursor<RawBsonDocument> cursor =
        withRemainingTimeout().aggregate(stages).batchSize(MIN_DOCUMENTS + 1).cursor()) {
      while (bytes < MAX_BYTES && cursor.hasNext()) {
        RawValue document = RawValue.of(cursor.next());
        bytes += document.length();
        documents.add(document);
      }
    }
  }

  /**
   * Builds the stages that sample first and filter afterwards. In the other order, the filter would
   * test every document.
   */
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
