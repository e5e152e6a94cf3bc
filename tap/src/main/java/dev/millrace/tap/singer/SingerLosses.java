package dev.millrace.tap.singer;

import dev.millrace.json.BsonBytes;
import dev.millrace.json.IsoTime;
import dev.millrace.json.Utf8;
import dev.millrace.model.RawValue;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/** Finds what {@link SingerJson} loses of the documents of one collection. Not thread-safe. */
public final class SingerLosses {
  private final BiConsumer<String, String> listener;
  private final Set<String> reported = new HashSet<>();
  private final Map<Integer, Integer> keyKinds = new HashMap<>();

  /** The listener gets each top-level field and loss once. Nested names can be private data. */
  public SingerLosses(BiConsumer<String, String> listener) {
    this.listener = listener;
  }

  public void check(RawValue document) {
    fields(document.bytes(), document.offset(), -1, 0);
  }

  /**
   * @param top the position of the top-level field's name; negative for the document itself
   * @param keyPlace identifies the place within the {@code _id}; 0 outside it
   */
  private void fields(byte[] bson, int offset, int top, int keyPlace) {
    int last = BsonBytes.documentEnd(bson, offset, bson.length) - 1;
    for (int at = offset + 4, count = 1; at < last; count++) {
      byte type = bson[at];
      int value = BsonBytes.cstringEnd(bson, at + 1, last) + 1;
      int name = top < 0 ? at + 1 : top;
      boolean isKey = keyPlace != 0 || (top < 0 && SingerJson.isNamed(SingerJson.ID, bson, name));
      int place = isKey ? 31 * keyPlace + count : 0;
      String loss = loss(type, bson, value);
      int kind = kind(type, bson, value);
      if (top >= 0 && bson[at + 1] != '$' && SingerJson.isReference(bson, offset)) {
        loss = "a DBRef loses its additional fields";
      } else if (isKey && keyKinds.computeIfAbsent(place, any -> kind) != kind) {
        loss = "values of different types can look the same in a record";
      }
      if (!loss.isEmpty()) {
        int end = BsonBytes.cstringEnd(bson, name, last);
        String field = new String(bson, name, end - name, StandardCharsets.UTF_8);
        if (reported.size() < SingerColumns.MAX_COLUMNS && reported.add(field + loss)) {
          listener.accept(field, loss);
        }
      }
      if (type == BsonBytes.DOCUMENT || type == BsonBytes.ARRAY) {
        fields(bson, value, name, place);
      }
      at = BsonBytes.skipValue(type, bson, value, last);
    }
  }

  private static String loss(byte type, byte[] bson, int at) {
    return switch (type) {
      case BsonBytes.DATE_TIME -> {
        long millis = BsonBytes.readInt64(bson, at);
        boolean fits = millis >= IsoTime.FIRST_MILLIS && millis <= IsoTime.LAST_MILLIS;
        yield fits ? "" : "a date outside the years 1 to 9999 becomes the nearest date in them";
      }
      case BsonBytes.TIMESTAMP -> "a BSON timestamp loses its counter within the second";
      case BsonBytes.MIN_KEY, BsonBytes.MAX_KEY -> "MinKey and MaxKey have no value in JSON";
      case BsonBytes.STRING ->
          Utf8.isValid(bson, at + 4, at + 3 + BsonBytes.readInt32(bson, at))
              ? ""
              : "bytes that are not UTF-8 become U+FFFD";
      default -> "";
    };
  }

  /** MongoDB treats equal numbers as one key, but not equal bytes of different subtypes. */
  private static int kind(byte type, byte[] bson, int at) {
    return type == BsonBytes.BINARY ? 1_000 + bson[at + 4] : NumberTypes.asOne(type);
  }
}
