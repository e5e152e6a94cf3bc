package dev.millrace.views.plan;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.bson.BsonBinary;
import org.bson.BsonBinarySubType;
import org.bson.BsonDecimal128;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonObjectId;
import org.bson.BsonRegularExpression;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.types.Decimal128;
import org.bson.types.ObjectId;
import org.jspecify.annotations.Nullable;

/** Reverses {@code $toString} and {@code $toObjectId}: finds the stored values that match a key. */
public final class Spellings {
  private static final Pattern NUMBER =
      Pattern.compile("-?\\d{1,34}(\\.\\d{1,34})?([eE][-+]?\\d{1,3})?");
  private static final Pattern UUID_TEXT =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

  /** Texts of other types, such as dates and binary data. */
  private static final Pattern UNUSUAL =
      Pattern.compile(
          "\\d{4}-.*T.*Z|.*=|[\\[{].*|true|false|(?i:-?(nan|inf|infinity))", Pattern.DOTALL);

  /** {@code $toString} can round a double to six digits. */
  private static final double ROUNDING = 1e-5;

  private Spellings() {}

  /**
   * Returns values for {@code $in}; empty if they cannot be listed.
   *
   * @param ofStored what the view does to the stored value before it compares it
   */
  public static List<BsonValue> of(BsonValue key, Copied.Conversion ofStored) {
    String text = textOf(key);
    if (text == null || UNUSUAL.matcher(text).matches()) {
      return List.of();
    }
    List<BsonValue> all = new ArrayList<>(List.of(key, new BsonString(text)));
    if (ObjectId.isValid(text)) {
      ObjectId id = new ObjectId(text);
      all.add(new BsonObjectId(id));
      all.add(new BsonString(id.toHexString()));
      all.addAll(
          ofStored == Copied.Conversion.TO_OBJECT_ID ? inOtherCases(id.toHexString()) : List.of());
    } else if (UUID_TEXT.matcher(text).matches()) {
      all.add(new BsonBinary(UUID.fromString(text)));
    } else if (NUMBER.matcher(text).matches()) {
      all.add(new BsonDecimal128(new Decimal128(new BigDecimal(text, MathContext.DECIMAL128))));
    }
    return all;
  }

  /** The condition for the doubles whose text the key can be. */
  public static Optional<BsonDocument> roundedTo(BsonValue key) {
    if (!(key instanceof BsonString text)
        || ObjectId.isValid(text.getValue())
        || !NUMBER.matcher(text.getValue()).matches()) {
      return Optional.empty();
    }
    double number = Double.parseDouble(text.getValue());
    double margin = Math.abs(number) * ROUNDING;
    return Optional.of(
        Bson.of("$gte", new BsonDouble(number - margin))
            .append("$lte", new BsonDouble(number + margin))
            .append("$type", new BsonString("double")));
  }

  private static @Nullable String textOf(BsonValue key) {
    return switch (key) {
      case BsonString it -> it.getValue();
      case BsonObjectId it -> it.getValue().toHexString();
      case BsonInt32 it -> String.valueOf(it.getValue());
      case BsonInt64 it -> String.valueOf(it.getValue());
      case BsonDouble it when it.getValue() == it.intValue() && Math.abs(it.getValue()) < 1e6 ->
          String.valueOf(it.intValue());
      case BsonBinary it when it.getType() == BsonBinarySubType.UUID_STANDARD.getValue() ->
          it.asUuid().toString();
      default -> null;
    };
  }

  /**
   * {@code $toObjectId} accepts any mix of cases, but a pattern that ignores case reads the whole
   * index. A mixed text begins in one case, and changes to the other at some letter. Each of these
   * beginnings is a short range of the index.
   */
  private static List<BsonValue> inOtherCases(String lower) {
    String upper = lower.toUpperCase(Locale.ROOT);
    List<BsonValue> all = new ArrayList<>(List.of(new BsonString(upper)));
    IntStream.range(0, lower.length())
        .filter(i -> Character.isLetter(lower.charAt(i)))
        .skip(1)
        .forEach(i -> {
          all.add(new BsonRegularExpression("^" + lower.substring(0, i) + upper.charAt(i)));
          all.add(new BsonRegularExpression("^" + upper.substring(0, i) + lower.charAt(i)));
        });
    return all;
  }
}
