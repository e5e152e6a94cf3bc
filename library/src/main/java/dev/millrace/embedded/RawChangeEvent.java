package dev.millrace.embedded;

import dev.millrace.json.BsonBytes;
import dev.millrace.json.BsonJson;
import dev.millrace.json.CanonicalKey;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.json.MalformedBsonException;
import dev.millrace.model.Change;
import dev.millrace.model.Event;
import dev.millrace.model.Failure;
import dev.millrace.model.Generation;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import java.util.function.Predicate;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

/** A change event that holds its own copy of the raw BSON, and decodes it on demand. */
final class RawChangeEvent implements ChangeEvent {
  private static final byte[] NO_NAME = {0};

  private final Operation operation;
  private final Namespace namespace;
  private final long time;
  private final @Nullable Namespace renamedTo;
  private final @Nullable RawValue id;
  private final @Nullable RawValue document;

  /**
   * The event as MongoDB sent it; null for the documents and markers of a snapshot, and for the
   * result of reading a document again.
   */
  private final @Nullable RawValue event;

  private RawChangeEvent(
      Operation operation,
      Event event,
      @Nullable RawValue id,
      @Nullable RawValue document,
      @Nullable Namespace renamedTo) {
    RawValue copy = copyOf(event.raw());
    this.operation = operation;
    this.namespace = event.namespace();
    this.time = event.clusterTime();
    this.renamedTo = renamedTo;
    this.id = id == null ? null : within(copy, id, event.raw());
    this.document = document == null ? null : within(copy, document, event.raw());
    this.event = copy;
    if (document != null) {
      requireValidBson(namespace, document);
    }
  }

  private RawChangeEvent(
      Operation operation,
      Namespace namespace,
      long time,
      @Nullable RawValue id,
      @Nullable RawValue document) {
    this.operation = operation;
    this.namespace = namespace;
    this.time = time;
    this.renamedTo = null;
    this.id = id == null ? null : copyOf(id);
    this.document = document == null ? null : copyOf(document);
    this.event = null;
    if (document != null) {
      requireValidBson(namespace, document);
    }
  }

  /**
   * Copies a change into an event for the handler.
   *
   * @param follows whether a collection of that name is followed
   * @return null for a {@code Change.Created} or {@code Change.Committed}, which handlers do not
   *     receive
   * @throws MillraceException {@code Fatal} for a document that is not valid BSON
   */
  static @Nullable RawChangeEvent of(Change change, Predicate<Namespace> follows) {
    return switch (change) {
      case Change.Upsert it ->
          new RawChangeEvent(upsert(it.event()), it.event(), it.id(), it.document(), null);
      case Change.Delete it ->
          new RawChangeEvent(Operation.DELETE, it.event(), it.id(), null, null);
      case Change.Dropped it -> new RawChangeEvent(Operation.DROP, it.event(), null, null, null);
      case Change.Renamed it ->
          follows.test(it.to())
              ? new RawChangeEvent(Operation.RENAME, it.event(), null, null, it.to())
              : new RawChangeEvent(Operation.DROP, it.event(), null, null, null);
      case Change.DatabaseDropped it ->
          new RawChangeEvent(Operation.DROP_DATABASE, it.event(), null, null, null);
      case Change.Read it ->
          new RawChangeEvent(Operation.READ, it.namespace(), it.copiedAt(), it.id(), it.document());
      case Change.Renewed it ->
          new RawChangeEvent(
              it.document() == null ? Operation.DELETE : Operation.READ,
              it.namespace(),
              it.copiedAt(),
              it.id(),
              it.document());
      case Change.Reset it ->
          snapshotMarker(Operation.SNAPSHOT_START, it.namespace(), it.generation());
      case Change.Swept it ->
          snapshotMarker(Operation.SNAPSHOT_END, it.namespace(), it.generation());
      case Change.Created it -> null;
      case Change.Committed it -> null;
      case Change.Patch it ->
          throw Failure.fault(
              new IllegalStateException("an update without its document in " + it.namespace()));
    };
  }

  private static Operation upsert(Event event) {
    return switch (event.operation()) {
      case UPDATE -> Operation.UPDATE;
      case REPLACE -> Operation.REPLACE;
      default -> Operation.INSERT;
    };
  }

  private static RawChangeEvent snapshotMarker(
      Operation operation, Namespace namespace, Generation generation) {
    return new RawChangeEvent(operation, namespace, generation.since(), null, null);
  }

  private static void requireValidBson(Namespace namespace, RawValue document) {
    try {
      // No field has this name, so the search validates all top-level fields.
      BsonBytes.findField(document.bytes(), document.offset(), NO_NAME);
    } catch (MalformedBsonException e) {
      throw Failure.fatal(
          "MR-SOURCE-EVENT",
          "MongoDB sent a document of %s that is not valid BSON: %s"
              .formatted(namespace, e.getMessage()),
          e);
    }
  }

  private static RawValue copyOf(RawValue value) {
    return new RawValue(value.type(), value.copy(), 0, value.length());
  }

  /**
   * If {@code value} lies inside the event {@code original}, returns a view of the same bytes in
   * {@code copy}, the copy of that event. Otherwise returns a copy of {@code value}.
   */
  @SuppressWarnings("ReferenceEquality") // the same array, not an equal one
  private static RawValue within(RawValue copy, RawValue value, RawValue original) {
    int at = value.offset() - original.offset();
    return value.bytes() == original.bytes() && at >= 0 && at + value.length() <= copy.length()
        ? new RawValue(value.type(), copy.bytes(), at, value.length())
        : copyOf(value);
  }

  /** The approximate memory that this event holds, in bytes. */
  long bytes() {
    RawValue largest = event != null ? event : document;
    return largest == null ? 0 : largest.length();
  }

  @Override
  public Operation operation() {
    return operation;
  }

  @Override
  public Namespace namespace() {
    return namespace;
  }

  @Override
  public @Nullable BsonValue id() {
    return id == null ? null : id.toValue();
  }

  @Override
  public @Nullable String key() {
    return id == null ? null : CanonicalKey.of(id);
  }

  @Override
  public @Nullable BsonDocument document() {
    return document == null ? null : document.toDocument();
  }

  @Override
  public @Nullable String documentJson() {
    if (document == null) {
      return null;
    }
    JsonBuffer json = new JsonBuffer(document.length() + document.length() / 2);
    BsonJson.document(document.bytes(), document.offset(), JsonMode.RELAXED, json);
    return json.toString();
  }

  @Override
  public @Nullable BsonDocument documentBefore() {
    return eventField("fullDocumentBeforeChange");
  }

  @Override
  public @Nullable BsonDocument updateDescription() {
    return eventField("updateDescription");
  }

  private @Nullable BsonDocument eventField(String field) {
    if (event == null) {
      return null;
    }
    // Finds the field without decoding the others.
    BsonValue value = new RawBsonDocument(event.bytes(), event.offset(), event.length()).get(field);
    return value != null && value.isDocument()
        ? RawValue.of(value.asDocument()).toDocument()
        : null;
  }

  @Override
  public @Nullable BsonDocument rawEvent() {
    return event == null ? null : event.toDocument();
  }

  @Override
  public @Nullable Namespace renamedTo() {
    return renamedTo;
  }

  @Override
  public BsonTimestamp clusterTime() {
    return new BsonTimestamp(time);
  }

  /** Shows the {@code _id}, but no other field, so that logs do not reveal the document. */
  @Override
  public String toString() {
    return operation + " " + namespace + (id == null ? "" : " " + key());
  }
}
