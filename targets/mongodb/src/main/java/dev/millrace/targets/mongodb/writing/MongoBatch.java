package dev.millrace.targets.mongodb.writing;

import dev.millrace.deadletters.RetriedDocuments;
import dev.millrace.json.CanonicalKey;
import dev.millrace.json.MalformedBsonException;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Event;
import dev.millrace.model.RawValue;
import dev.millrace.sink.batch.CountingParcel;
import dev.millrace.sink.batch.Delivery;
import dev.millrace.table.RowVersion;
import dev.millrace.table.TableParcel;
import dev.millrace.targets.mongodb.client.BsonValues;
import dev.millrace.targets.mongodb.client.DocumentEdit;
import dev.millrace.targets.mongodb.definitions.Definition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.bson.BsonDocument;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * A batch for the MongoDB target. It merges the changes of each document into one edit, and begins
 * a new part after each operation on a whole collection, such as a drop or a rename.
 */
public final class MongoBatch extends CountingParcel {
  private static final int MAX_CHANGES = 5_000;
  private static final long MAX_BYTES = 8L << 20;

  /** Each collection needs a few round trips, and MongoDB limits a transaction to one minute. */
  private static final int MAX_COLLECTIONS = 100;

  private final RetriedDocuments retries;
  private final BiFunction<List<BatchPart>, Checkpoint, Delivery> sender;
  private final List<BatchPart> parts = new ArrayList<>(List.of(new BatchPart()));

  /**
   * The newest change event in the batch. The start and end of a snapshot have no resume position
   * of their own, and use this event's.
   */
  private @Nullable Event last;

  private @Nullable String snapshotVersion;
  private long lastCopiedAt;

  /**
   * @param sender receives the parts in order, and the checkpoint to store with the last one
   */
  public MongoBatch(
      RetriedDocuments retries, BiFunction<List<BatchPart>, Checkpoint, Delivery> sender) {
    super(MAX_CHANGES, MAX_BYTES);
    this.retries = retries;
    this.sender = sender;
  }

  @Override
  protected long take(Change change) {
    long bytes;
    try {
      bytes = convert(change);
    } catch (MalformedBsonException e) {
      throw TableParcel.malformed(change, e);
    }
    if (change instanceof Change.Streamed streamed) {
      last = streamed.event();
    }
    return bytes;
  }

  private long convert(Change change) {
    return switch (change) {
      case Change.Upsert upsert -> put(upsert, upsert.document(), RowVersion.of(upsert.event()));
      case Change.Read read -> put(read, read.document(), snapshotVersion(read.copiedAt()));
      case Change.Renewed renewed ->
          put(renewed, renewed.document(), snapshotVersion(renewed.copiedAt()));
      case Change.Delete delete -> put(delete, null, RowVersion.of(delete.event()));
      case Change.Patch patch -> patch(patch);
      case Change.Created created -> {
        parts.getLast().in(created.namespace());
        if (created.contents() == Change.Created.Contents.EMPTY) {
          parts.getLast().beginsEmpty(created.namespace());
        }
        options(created).ifPresent(it -> parts.getLast().created().put(created.namespace(), it));
        yield 0;
      }
      case Change.Reset reset -> {
        // Creates the collection before the transaction begins.
        parts.getLast().in(reset.namespace());
        yield end(reset);
      }
      case Change.Committed committed -> {
        parts.getLast().committed(committed.point());
        yield 0;
      }
      default -> end(change);
    };
  }

  /**
   * Returns the options from a collection's create event. Empty for a collection that appeared with
   * its documents, as by a rename, because such an event has no options.
   */
  private static Optional<BsonDocument> options(Change.Created created) {
    return created.contents() == Change.Created.Contents.UNREPORTED
        ? Optional.empty()
        : Optional.ofNullable(created.event().raw().toDocument().get("operationDescription"))
            .map(it -> BsonValues.only(it.asDocument(), Definition.INITIAL_OPTIONS).clone());
  }

  /**
   * Returns the version of a document that was read at the cluster time {@code copiedAt}. Versions
   * order the changes of a document. The result is cached, because all documents of a snapshot
   * chunk share it.
   */
  private String snapshotVersion(long copiedAt) {
    if (snapshotVersion == null || copiedAt != lastCopiedAt) {
      lastCopiedAt = copiedAt;
      snapshotVersion = RowVersion.afterAll(copiedAt);
    }
    return snapshotVersion;
  }

  private long put(Change.OnDocument change, @Nullable RawValue document, String version) {
    DocumentEdit edit =
        document == null
            ? DocumentEdit.deleted(change.id(), version)
            : DocumentEdit.whole(change.id(), document, version);
    boolean isRetry = retries.arrived(change);
    // An edit that only retries a dead letter is flagged, so that the dead letter keeps its
    // version. If this part has another edit of the document, do not flag it: the version must
    // advance, or the end of a snapshot would delete the dead letter as outdated.
    return parts
        .getLast()
        .edit(
            change.namespace(),
            CanonicalKey.of(change.id()),
            previous -> isRetry && previous == null ? edit.asRetry() : edit);
  }

  private long patch(Change.Patch patch) {
    retries.arrived(patch);
    List<RawBsonDocument> updates = Updates.of(patch);
    String version = RowVersion.of(patch.event());
    return parts
        .getLast()
        .edit(
            patch.namespace(),
            CanonicalKey.of(patch.id()),
            previous ->
                (previous == null ? DocumentEdit.existing(patch.id(), version) : previous)
                    .then(updates, version));
  }

  /** Ends the current part with this step. Returns 0, the number of bytes that this adds. */
  private long end(Change change) {
    Event at = change instanceof Change.Streamed streamed ? streamed.event() : last;
    parts.getLast().endsWith(TableParcel.stepOf(change), at == null ? null : at.position());
    parts.add(new BatchPart());
    return 0;
  }

  @Override
  public boolean isFull() {
    return super.isFull() || parts.getLast().edits().size() >= MAX_COLLECTIONS;
  }

  @Override
  public boolean isOverfull() {
    return super.isOverfull() || parts.getLast().edits().size() >= 2 * MAX_COLLECTIONS;
  }

  @Override
  public Delivery send(Checkpoint through) {
    if (parts.size() > 1 && parts.getLast().isEmpty()) {
      parts.removeLast();
    }
    return sender.apply(parts, through);
  }
}
