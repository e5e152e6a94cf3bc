package dev.millrace.source.internal.views;

import dev.millrace.json.CanonicalKey;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Identifies one of the rows of a view that have the same {@code _id}, as after {@code $unwind}.
 * The first row keeps that id. The others get a text such as {@code 65a0…#row2}.
 *
 * @param key the {@link CanonicalKey} of the id that the rows share
 * @param number counts from 1
 */
public record NumberedId(String key, int number) {
  private static final String MARK = "#row";
  private static final Pattern NUMBERED =
      Pattern.compile("(.+)" + MARK + "([1-9]\\d{0,8})", Pattern.DOTALL);

  /** Reverses {@link #toId}. */
  public static NumberedId of(BsonValue id) {
    Matcher text = NUMBERED.matcher(id.isString() ? id.asString().getValue() : "");
    return text.matches()
        ? new NumberedId(text.group(1), Integer.parseInt(text.group(2)))
        : new NumberedId(CanonicalKey.of(id), 1);
  }

  /**
   * Returns the id of the row. If the shared id itself looks numbered, the first row gets a number
   * too, or it could have the id of another row.
   */
  public BsonValue toId(BsonValue shared) {
    boolean looksNumbered =
        shared instanceof BsonString it && NUMBERED.matcher(it.getValue()).matches();
    return number == 1 && !looksNumbered ? shared : new BsonString(key + MARK + number);
  }
}
