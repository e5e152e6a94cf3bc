package dev.millrace.sink.internal;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.Recovery;
import java.util.Optional;
import org.bson.BSONException;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.json.JsonParseException;

/**
 * The change stream position from which Millrace can replay the changes that a suspended collection
 * has missed. A target stores the bookmark as text.
 *
 * @param generation identifies the collection's last snapshot; a new snapshot invalidates the
 *     bookmark
 * @param position the target has all documents and all changes of the collection up to here
 */
public record Bookmark(String generation, Position position) {
  /** Stored instead of a bookmark if only a snapshot can repair the collection. */
  public static final String NONE = "";

  /**
   * The length limit of a bookmark. A bookmark contains a resume token, which contains a document's
   * key. A long key could make the text too long for an indexed column of the target.
   */
  private static final int MAX_CHARACTERS = 8_000;

  /**
   * Returns the text of the bookmark for a collection whose changes the target skips after this
   * stored checkpoint. Returns {@code NONE} if the collection has no complete snapshot to build on,
   * or if the text would be too long.
   */
  public static String after(Checkpoint stored, Namespace collection) {
    CollectionCopy snapshot = stored.copy().collections().get(collection);
    if (snapshot == null) {
      return NONE;
    }
    // A gap means that the collection already lacks the changes after an earlier position.
    Recovery.Gap gap = snapshot.recovery().gap();
    if (gap == null && snapshot.status() != CollectionCopy.Status.DONE) {
      return NONE;
    }
    Position position = gap == null ? stored.position() : gap.after();
    String text =
        position.token().append("generation", new BsonString(snapshot.generation().id())).toJson();
    return text.length() > MAX_CHARACTERS ? NONE : text;
  }

  /** Parses a bookmark. Returns empty for {@link #NONE}, and for a malformed text. */
  public static Optional<Bookmark> parse(String text) {
    if (text.equals(NONE)) {
      return Optional.empty();
    }
    try {
      BsonDocument fields = BsonDocument.parse(text);
      return Optional.of(
          new Bookmark(fields.getString("generation").getValue(), Position.of(fields)));
    } catch (JsonParseException | BSONException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
