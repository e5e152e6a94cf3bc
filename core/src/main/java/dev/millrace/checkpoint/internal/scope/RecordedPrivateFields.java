package dev.millrace.checkpoint.internal.scope;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.LastingSetting;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.PrivateFields.Treatment;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records the rules for private fields among a checkpoint's settings, without the hash key. A
 * fingerprint shows only that the rules have changed. A command without a configuration file must
 * also know whether a rule is missing, and which one.
 */
public final class RecordedPrivateFields {
  /** Released versions read the value of each key below {@code source.private} as a number. */
  private static final String PREFIX = "source.hidden.";

  /** The rule is in the key, because a checkpoint replaces a long value with its checksum. */
  private static final Pattern KEY =
      Pattern.compile(Pattern.quote(PREFIX) + "(MASK|HASH|EXCLUDE),([^,]+),([^,]+)");

  private RecordedPrivateFields() {}

  public static List<LastingSetting> toSettings(PrivateFields rules) {
    return rules.fields().stream()
        .map(it ->
            String.join(
                ",",
                PREFIX + it.treatment(),
                URLEncoder.encode(it.collections(), UTF_8),
                URLEncoder.encode(it.path(), UTF_8)))
        .map(key -> new LastingSetting(key, "", LastingSetting.Effect.AT_ONCE, ""))
        .toList();
  }

  /** Returns the rules of the last start. A checkpoint of 1.3.0 or earlier records none. */
  public static List<Field> in(Checkpoint stored) {
    return StoredSettings.valuesIn(stored).keySet().stream()
        .sorted()
        .map(KEY::matcher)
        .filter(Matcher::matches)
        .map(it ->
            new Field(
                URLDecoder.decode(it.group(2), UTF_8),
                URLDecoder.decode(it.group(3), UTF_8),
                Treatment.valueOf(it.group(1))))
        .toList();
  }
}
