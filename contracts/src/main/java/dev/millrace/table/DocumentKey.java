package dev.millrace.table;

import dev.millrace.json.CanonicalKey;
import dev.millrace.json.KeyReader;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Recovers a document's {@code _id} from the key of its row or dead letter. It reverses {@link
 * RowKey}.
 */
public final class DocumentKey {
  private DocumentKey() {}

  /**
   * Parses the {@code _id} from the key or, if that fails, from the document.
   *
   * @param id the key of the row or dead letter, which may be a hash
   * @param document the document as Extended JSON; null if it is unknown
   * @return empty if neither gives an {@code _id} that belongs to this key
   */
  public static Optional<BsonValue> of(String id, @Nullable String document) {
    return ofId(id).or(() -> ofDocument(document).filter(key -> RowKey.isOf(key, id)));
  }

  private static Optional<BsonValue> ofId(String id) {
    try {
      return Optional.of(KeyReader.read(id)).filter(key -> CanonicalKey.of(key).equals(id));
    } catch (RuntimeException e) {
      // The key is a hash, or a value that the driver cannot represent.
      return Optional.empty();
    }
  }

  private static Optional<BsonValue> ofDocument(@Nullable String document) {
    if (document == null) {
      return Optional.empty();
    }
    try {
      return Optional.ofNullable(BsonDocument.parse(document).get("_id"));
    } catch (RuntimeException e) {
      // Invalid Extended JSON, for example because an ordinary field is named like a type wrapper.
      return Optional.empty();
    }
  }
}
