package dev.millrace.views.query;

import dev.millrace.json.BsonBytes;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.internal.views.NumberedId;
import dev.millrace.source.mongo.protocol.IdQuery;
import dev.millrace.source.mongo.protocol.ReplyRows;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.PartField;
import dev.millrace.views.plan.View;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.BiFunction;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/** Turns the results of a view into rows: hides private fields, and adds ids. Not thread-safe. */
public final class RowIds {
  private static final byte[] ID = "_id".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] PART = PartField.NAME.getBytes(StandardCharsets.US_ASCII);
  private static final RawValue NULL = RawValue.of(BsonNull.VALUE);

  private final View view;
  private final BiFunction<Namespace, RawValue, RawValue> hiding;

  /**
   * @param part the id of the row's root document or group, if the stages keep that
   */
  public record Identified(RawValue part, Row row) {}

  RowIds(View view, BiFunction<Namespace, RawValue, RawValue> hiding) {
    this.view = view;
    this.hiding = hiding;
  }

  public Identified of(RawValue result) {
    RawValue carried = field(result, PART);
    RawValue document = hiding.apply(view.name(), without(result, PART));
    RawValue own = field(document, ID);
    RawValue part = carried != null ? carried : Objects.requireNonNullElse(own, NULL);
    if (own != null && isValid(own)) {
      return new Identified(part, new Row(own, document));
    }
    RawValue id = own == null && view.ids() != View.Ids.OWN_OR_HASH ? carried : own;
    return new Identified(
        part,
        withId(
            document,
            id == null ? new BsonString(ContentHash.of(document)) : asId(ExactBson.value(id))));
  }

  private static boolean isValid(RawValue id) {
    return switch (id.type()) {
      case BsonBytes.DOCUMENT, BsonBytes.ARRAY, BsonBytes.REGULAR_EXPRESSION, BsonBytes.UNDEFINED ->
          IdQuery.canBeId(ExactBson.value(id));
      default -> true;
    };
  }

  /** The key of a group can be an array, which MongoDB does not allow as an {@code _id}. */
  public static BsonValue asId(BsonValue key) {
    return IdQuery.canBeId(key) ? key : Bson.of("value", key);
  }

  /** Gives a row its {@link NumberedId}. */
  public static Row numbered(Row row, int number) {
    if (number == 1 && row.id().type() != BsonBytes.STRING) {
      return row;
    }
    BsonValue shared = ExactBson.value(row.id());
    BsonValue id = new NumberedId(CanonicalKey.of(row.id()), number).toId(shared);
    return id.equals(shared) ? row : withId(row.document(), id);
  }

  /** Works on the bytes, because decoding would merge fields of the same name. */
  private static Row withId(RawValue document, BsonValue id) {
    RawValue first = RawValue.of(Bson.of("_id", id));
    RawValue rest = without(document, ID);
    int ofRest = rest.length() - Integer.BYTES;
    ByteBuffer both =
        ByteBuffer.allocate(first.length() - 1 + ofRest).order(ByteOrder.LITTLE_ENDIAN);
    both.put(first.bytes(), 0, first.length() - 1)
        .put(rest.bytes(), rest.offset() + Integer.BYTES, ofRest)
        .putInt(0, both.capacity());
    return ReplyRows.row(both.array(), 0);
  }

  private static RawValue without(RawValue document, byte[] name) {
    RawValue value = field(document, name);
    if (value == null) {
      return document;
    }
    // A field is its type, its name, a zero byte and its value.
    int before = value.offset() - name.length - 2 - document.offset();
    int end = value.offset() + value.length();
    int after = document.offset() + document.length() - end;
    ByteBuffer rest = ByteBuffer.allocate(before + after).order(ByteOrder.LITTLE_ENDIAN);
    rest.put(document.bytes(), document.offset(), before)
        .put(document.bytes(), end, after)
        .putInt(0, rest.capacity());
    return RawValue.document(rest.array(), 0, rest.capacity());
  }

  private static @Nullable RawValue field(RawValue document, byte[] name) {
    byte[] bytes = document.bytes();
    int field = BsonBytes.findField(bytes, document.offset(), name);
    if (field < 0) {
      return null;
    }
    int value = field + name.length + 2;
    return new RawValue(
        bytes[field], bytes, value, BsonBytes.skipValue(bytes[field], bytes, value) - value);
  }
}
