package dev.millrace.targets.mongodb.client;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.json.JsonWriterSettings;

/**
 * Helpers for comparing the definitions of indexes and collections. MongoDB versions list the same
 * option with different BSON types.
 */
public final class BsonValues {
  private static final int HASH_BYTES = 16;

  private static final JsonWriterSettings PLAIN_NUMBERS =
      JsonWriterSettings.builder()
          .outputMode(org.bson.json.JsonMode.RELAXED)
          .doubleConverter((number, out) ->
              out.writeNumber(
                  Double.isFinite(number)
                      ? BigDecimal.valueOf(number).stripTrailingZeros().toPlainString()
                      : number.toString()))
          .build();

  private BsonValues() {}

  /** Returns a text for comparisons, which keeps the field order but not the types of numbers. */
  public static String text(BsonDocument document) {
    return document.toJson(PLAIN_NUMBERS);
  }

  public static boolean areSame(BsonDocument one, BsonDocument other) {
    return text(one).equals(text(other));
  }

  public static Optional<Long> number(BsonDocument document, String field) {
    return document.isNumber(field)
        ? Optional.of(document.getNumber(field).longValue())
        : Optional.empty();
  }

  /** Returns a document with only the listed fields, in the order of the list. */
  public static BsonDocument only(BsonDocument document, List<String> fields) {
    BsonDocument some = new BsonDocument();
    fields.stream().filter(document::containsKey).forEach(it -> some.append(it, document.get(it)));
    return some;
  }

  public static String hash(String text) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(hash, 0, HASH_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
