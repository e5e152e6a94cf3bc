package dev.millrace.connect.changeover;

import dev.millrace.model.RawValue;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;
import org.bson.json.StrictJsonWriter;
import org.jspecify.annotations.Nullable;

/** Writes BSON as JSON, exactly as the replaced connectors do. */
@SuppressWarnings("ImmutableEnumChecker") // the driver's settings are immutable
public enum JsonText {
  /** The driver's legacy strict mode, which predates Extended JSON v2. */
  STRICT(settings(strict()), ", "),
  /** Extended JSON v2, canonical. */
  EXTENDED(settings(JsonMode.EXTENDED), ", "),
  /** Extended JSON v2, relaxed. */
  RELAXED(settings(JsonMode.RELAXED), ", "),
  /** Relaxed, with strings for most types that JSON lacks. */
  SIMPLIFIED(simplified(), ", "),
  /** {@link #STRICT} without blanks after commas. */
  COMPACT_STRICT(compact(settings(strict())), ","),
  /** {@link #EXTENDED} without blanks after commas. */
  COMPACT_EXTENDED(compact(settings(JsonMode.EXTENDED)), ","),
  /** {@link #RELAXED} without blanks after commas. */
  COMPACT_RELAXED(compact(settings(JsonMode.RELAXED)), ",");

  /**
   * The length of the prefix to strip after a value is written as field {@code v} of a document.
   */
  private static final int BEFORE_VALUE = "{\"v\": ".length();

  private final JsonWriterSettings settings;

  /** The fast writer; null for rarely used formats. */
  private final @Nullable FastJson fast;

  JsonText(JsonWriterSettings.Builder builder, String comma) {
    settings = builder.build();
    fast =
        switch (name().replace("COMPACT_", "")) {
          case "STRICT" -> new FastJson(true, comma, this::of);
          case "RELAXED" -> new FastJson(false, comma, this::of);
          default -> null;
        };
  }

  public String of(RawValue value) {
    return fast == null ? of(value.toValue()) : fast.of(value);
  }

  public String of(BsonValue value) {
    if (value instanceof BsonDocument document) {
      return document.toJson(settings);
    }
    String whole = new BsonDocument("v", value).toJson(settings);
    return whole.substring(BEFORE_VALUE, whole.length() - 1);
  }

  @SuppressWarnings("deprecation") // existing consumers expect this format
  private static JsonMode strict() {
    return JsonMode.STRICT;
  }

  private static JsonWriterSettings.Builder settings(JsonMode mode) {
    return JsonWriterSettings.builder()
        .outputMode(mode)
        .doubleConverter((value, out) -> number(value, mode, out));
  }

  /** Writes a double as Java and MongoDB drivers before 5.7 do: 1.0E22, not 1.0E+22. */
  private static void number(double value, JsonMode mode, StrictJsonWriter out) {
    if (mode == JsonMode.EXTENDED || (mode == JsonMode.RELAXED && !Double.isFinite(value))) {
      out.writeStartObject();
      out.writeName("$numberDouble");
      out.writeString(Double.toString(value));
      out.writeEndObject();
    } else {
      out.writeNumber(Double.toString(value));
    }
  }

  private static JsonWriterSettings.Builder compact(JsonWriterSettings.Builder settings) {
    return settings.indent(true).indentCharacters("").newLineCharacters("");
  }

  private static JsonWriterSettings.Builder simplified() {
    return settings(JsonMode.RELAXED)
        .binaryConverter(
            (value, out) -> out.writeString(Base64.getEncoder().encodeToString(value.getData())))
        .dateTimeConverter((millis, out) ->
            out.writeString(
                DateTimeFormatter.ISO_DATE_TIME.format(
                    Instant.ofEpochMilli(millis).atZone(ZoneOffset.UTC))))
        .decimal128Converter((value, out) -> out.writeString(value.toString()))
        .objectIdConverter((value, out) -> out.writeString(value.toHexString()))
        .symbolConverter((value, out) -> out.writeString(value));
  }
}
