package dev.millrace.source.mongo.protocol;

import static dev.millrace.source.mongo.protocol.SubsetStages.operator;

import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonTimestamp;

/** Builds the {@code aggregate} and {@code getMore} commands of a change stream. */
public final class StreamCommands {
  /** The field that marks an event as so large that {@link #slimming} has removed parts of it. */
  public static final String SLIMMED = "millraceSlimmed";

  /**
   * The size limit for the sum of an event's document, pre-image and update description. It leaves
   * room for an event's other fields below the server's limit of 16 MiB plus 16 KiB.
   */
  private static final int MAX_IMAGE_BYTES = 16_000_000;

  /** The engine needs these events even if the target does not receive them. */
  private static final Set<Operation> ALWAYS =
      EnumSet.of(Operation.CREATE, Operation.DROP, Operation.RENAME, Operation.DROP_DATABASE);

  private static final List<Operation> ON_DOCUMENTS =
      Stream.of(Operation.values()).filter(Operation::isOnDocument).toList();

  private final MongoSourceOptions options;
  private final Scope scope;
  private final Set<Operation> operations;
  private volatile boolean split;
  private volatile FullDocument fullDocument;
  private final QueryExpression queries;

  /**
   * @param split whether the server can split events that are too large
   */
  public StreamCommands(MongoSourceOptions options, boolean split, QueryExpression queries) {
    this.queries = queries;
    this.options = options;
    this.scope = options.scope();
    this.operations = EnumSet.copyOf(options.operations());
    this.operations.addAll(ALWAYS);
    this.split = split;
    this.fullDocument = options.fullDocument();
  }

  /**
   * Opens the stream with an empty first batch, so that the command returns at once.
   *
   * @param slim whether the server shrinks events over 16 MB; see {@link #slimming}
   */
  public BsonDocument open(From from, boolean slim) {
    BsonDocument stage = new BsonDocument();
    if (scope.isDeployment()) {
      stage.append("allChangesForCluster", BsonBoolean.TRUE);
    }
    if (fullDocument != FullDocument.DELTA) {
      stage.append("fullDocument", new BsonString(fullDocument.wireName()));
    }
    if (options.preImage() != PreImage.OFF) {
      stage.append("fullDocumentBeforeChange", new BsonString(options.preImage().wireName()));
    }
    stage.append("showExpandedEvents", BsonBoolean.TRUE);
    switch (from) {
      // Use startAfter: unlike resumeAfter, it also accepts the token of an invalidate event.
      case From.After after -> stage.append("startAfter", after.position().token());
      case From.Time at -> stage.append("startAtOperationTime", startAt(at.time().getValue()));
      case From.Opening opening -> {}
    }
    BsonArray pipeline = new BsonArray(List.of(new BsonDocument("$changeStream", stage)));
    pipeline.add(new BsonDocument("$match", match()));
    BsonDocument selected = ExpressionFilter.of(scope.expressions(), options.uri());
    if (!selected.isEmpty()) {
      pipeline.add(new BsonDocument("$match", onlyForDocumentEvents(selected)));
    }
    if (!options.rules().events().isEmpty()) {
      pipeline.add(new BsonDocument("$match", onlyForDocumentEvents(options.rules().events())));
    }
    if (!options.range().isAll()) {
      BsonDocument inRange = new BsonDocument("$expr", options.range().expression());
      pipeline.add(new BsonDocument("$match", onlyForDocumentEvents(inRange)));
    }
    pipeline.addAll(SubsetStages.ofStream(options.subset(), queries));
    if (slim) {
      pipeline.add(new BsonDocument("$set", slimming()));
    }
    if (split) {
      pipeline.add(new BsonDocument("$changeStreamSplitLargeEvent", new BsonDocument()));
    }
    return aggregate(pipeline);
  }

  /** Makes later commands ask for the post-images that exist. */
  public void preferImages() {
    fullDocument = FullDocument.POST_IMAGE_WHEN_AVAILABLE;
  }

  /** Leaves the splitting stage out of later commands; false if it is out already. */
  public boolean stopSplitting() {
    boolean wasSplitting = split;
    split = false;
    return wasSplitting;
  }

  public static BsonDocument aggregate(BsonArray pipeline) {
    return new BsonDocument("aggregate", new BsonInt32(1))
        .append("pipeline", pipeline)
        .append("cursor", new BsonDocument("batchSize", new BsonInt32(0)))
        .append("readConcern", new BsonDocument("level", new BsonString("majority")));
  }

  /**
   * Builds the filter that the server applies. Each predicate costs the server time for every oplog
   * entry, so it excludes only frequent events: those of collections that are not replicated, and
   * unwanted operations on documents. The client filters the rest. If pre- or post-images are
   * required, it also excludes the collections of Millrace and Atlas, whose missing images would
   * end the stream.
   */
  private BsonDocument match() {
    BsonDocument match = namesAndOperationsFilter();
    BsonArray own = options.requiresImages() ? scope.ownCollectionFilters() : new BsonArray();
    return own.isEmpty() ? match : match.append("$nor", own);
  }

  private BsonDocument namesAndOperationsFilter() {
    BsonDocument names = NameFilter.of(scope, options.uri());
    if (operations.containsAll(ON_DOCUMENTS)) {
      return names.isEmpty() ? everyEvent() : names;
    }
    BsonArray kinds = wireNames(operations);
    kinds.add(new BsonString("invalidate"));
    kinds.add(new BsonString(CollectionEvent.RESHARD));
    if (options.rules().prefersImages()) {
      kinds.add(new BsonString(CollectionEvent.MODIFY));
    }
    BsonDocument match = new BsonDocument("operationType", new BsonDocument("$in", kinds));
    match.putAll(names);
    return match;
  }

  /**
   * Returns a predicate that matches every event, and is 10 % less work for the server than an
   * empty filter (measured on 6.0.5). The server adds it to its built-in oplog filter, and then
   * reorders that filter so that it tests for writes of documents first.
   */
  private static BsonDocument everyEvent() {
    return new BsonDocument("clusterTime", new BsonDocument("$exists", BsonBoolean.TRUE));
  }

  private static BsonArray wireNames(Collection<Operation> operations) {
    BsonArray names = new BsonArray();
    operations.forEach(operation -> names.add(new BsonString(operation.wireName())));
    return names;
  }

  /** Applies a query to the events of documents, and lets all other events pass. */
  private static BsonDocument onlyForDocumentEvents(BsonDocument events) {
    BsonArray onDocuments = wireNames(ON_DOCUMENTS);
    BsonDocument others = new BsonDocument("operationType", new BsonDocument("$nin", onDocuments));
    return operator("$or", others, events);
  }

  /**
   * @param batchSize the maximum number of events; 0 lets the server fill 16 MB
   * @param waitMillis raised to at least 1, because the server treats 0 as one second
   */
  public static BsonDocument getMore(long cursor, int batchSize, long waitMillis) {
    BsonDocument command =
        new BsonDocument("getMore", new BsonInt64(cursor))
            .append("collection", new BsonString("$cmd.aggregate"));
    if (batchSize > 0) {
      command.append("batchSize", new BsonInt32(batchSize));
    }
    return command.append("maxTimeMS", new BsonInt64(Math.max(1, waitMillis)));
  }

  /**
   * Shrinks an event that would exceed 16 MB. It removes the pre-image and, if full documents are
   * delivered, the update description. A document that is still too large is removed and looked up
   * separately.
   */
  private BsonDocument slimming() {
    BsonDocument tooLarge =
        tooLarge(
            operator(
                "$sum",
                size("fullDocumentBeforeChange"),
                size("updateDescription"),
                size("fullDocument")));
    BsonDocument slimming =
        new BsonDocument(
            "fullDocumentBeforeChange", removedIf(tooLarge, "fullDocumentBeforeChange"));
    if (fullDocument != FullDocument.DELTA) {
      slimming.append("updateDescription", removedIf(tooLarge, "updateDescription"));
      BsonDocument withKey =
          operator("$sum", size("fullDocument"), size("documentKey"), size("documentKey"));
      // An insert always fits. Only the document of an update is removed.
      BsonDocument isUpdate =
          operator("$eq", new BsonString("$operationType"), new BsonString("update"));
      slimming.append(
          "fullDocument", removedIf(operator("$and", tooLarge(withKey), isUpdate), "fullDocument"));
    }
    return slimming.append(
        SLIMMED, operator("$cond", tooLarge, BsonBoolean.TRUE, new BsonString("$$REMOVE")));
  }

  private static BsonDocument size(String field) {
    return new BsonDocument("$bsonSize", new BsonString("$" + field));
  }

  private static BsonDocument tooLarge(BsonDocument size) {
    return operator("$gt", size, new BsonInt32(MAX_IMAGE_BYTES));
  }

  private static BsonDocument removedIf(BsonDocument condition, String field) {
    return operator("$cond", condition, new BsonString("$$REMOVE"), new BsonString("$" + field));
  }

  /** The start of a stream. */
  public sealed interface From {
    record After(Position position) implements From {}

    record Time(BsonTimestamp time) implements From {}

    /** The moment at which the stream is opened. */
    record Opening() implements From {}
  }

  /**
   * Returns an equivalent value for {@code startAtOperationTime}. A computed time can have an
   * increment above 2^31, which no event has, and for which MongoDB scans its whole oplog.
   */
  public static BsonTimestamp startAt(long time) {
    BsonTimestamp given = new BsonTimestamp(time);
    return given.getInc() < 0 ? new BsonTimestamp(given.getTime(), Integer.MAX_VALUE) : given;
  }
}
