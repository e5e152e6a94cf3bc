package dev.millrace.checkpoint.internal.scope;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.LastingSetting;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.PrivateFields.Treatment;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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

  /** Marks the rules as those of a command's options, which no file has yet. */
  public static final LastingSetting FROM_OPTIONS =
      new LastingSetting("source.hidden_by", "options", LastingSetting.Effect.AT_ONCE, "");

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
    return in(StoredSettings.valuesIn(stored).keySet().stream());
  }

  /**
   * Refuses the first file after a {@code copy} if it lacks a rule of that copy. To remove a rule
   * from a file is a decision, but a new file can simply have been written without it.
   *
   * @param next the settings that the start would record
   */
  public static Optional<Failure.Fatal> refusal(Checkpoint stored, List<LastingSetting> next) {
    if (!StoredSettings.valuesIn(stored).containsKey(FROM_OPTIONS.key())
        || next.contains(FROM_OPTIONS)) {
      return Optional.empty();
    }
    List<Field> rules = in(next.stream().map(LastingSetting::key));
    String missing =
        in(stored).stream()
            .filter(earlier -> rules.stream().noneMatch(it -> it.includes(earlier)))
            .map(RecordedPrivateFields::described)
            .collect(Collectors.joining("; "));
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Failure.Fatal(
                "MR-PRIVATE-MISSING",
                "this file would show fields that `copy` has hidden in the target. Add these rules to `source.private`, or write the file again with `millrace init` and the options of that copy: "
                    + missing));
  }

  private static String described(Field rule) {
    String own =
        "%s: [%s]".formatted(rule.treatment().name().toLowerCase(Locale.ROOT), rule.path());
    return rule.collections().equals("*")
        ? own
        : "collections: {%s: {%s}}".formatted(rule.collections(), own);
  }

  private static List<Field> in(Stream<String> keys) {
    return keys.sorted()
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
