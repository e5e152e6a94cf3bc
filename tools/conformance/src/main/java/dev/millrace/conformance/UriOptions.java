package dev.millrace.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.mongodb.ConnectionString;
import java.net.URLEncoder;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonNumber;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * The options that a test file adds to the connection string of a client. The driver only logs a
 * warning for an option that it ignores, so this class refuses such options.
 *
 * @param values by the option's name in lower case; only {@code readPreferenceTags} has several
 */
record UriOptions(Map<String, List<String>> values) {
  static final UriOptions NONE = new UriOptions(Map.of());

  private static final String DIRECT = "directconnection";

  /** Only parsed, to learn what the driver makes of an option. */
  private static final String PROBE = "mongodb://localhost/";

  /**
   * @param field the field of the file that has these options, for messages
   * @throws Fields.NotUnderstood if the driver would ignore an option
   */
  static UriOptions of(String field, BsonDocument options) {
    Map<String, List<String>> values = new TreeMap<>();
    options.forEach((name, value) -> {
      String option = "%s of %s".formatted(name, field);
      List<String> texts =
          value instanceof BsonArray tagSets && name.equalsIgnoreCase("readPreferenceTags")
              ? tagSets.stream().map(tags -> text(option, tags)).toList()
              : List.of(text(option, value));
      texts.forEach(text -> requireEffect(option, name, text));
      values.put(name.toLowerCase(Locale.ROOT), texts);
    });
    return new UriOptions(values);
  }

  private static String text(String option, BsonValue value) {
    return switch (value) {
      case BsonString string -> string.getValue();
      case BsonBoolean flag -> String.valueOf(flag.getValue());
      case BsonNumber number when number.doubleValue() == (double) number.longValue() ->
          String.valueOf(number.longValue());
      case BsonArray list ->
          list.stream().map(each -> text(option, each)).collect(Collectors.joining(","));
      case BsonDocument pairs when pairs.keySet().stream().noneMatch(k -> k.startsWith("$$")) ->
          pairs.entrySet().stream()
              .map(pair -> pair.getKey() + ":" + text(option, pair.getValue()))
              .collect(Collectors.joining(","));
      default -> throw new Fields.NotUnderstood("the value of " + option);
    };
  }

  private static void requireEffect(String option, String name, String value) {
    // The driver has no public list of its options, but toString() omits unknown ones.
    if (probe(name, value).filter(parsed -> !parsed.toString().contains("?")).isPresent()) {
      throw new Fields.NotUnderstood(option + ", which the driver does not know,");
    }
    // The driver also ignores a flag whose value is neither true nor false.
    if (hasNoEffect(name, value) && probe(name, "true").isPresent() && !hasNoEffect(name, "true")) {
      throw new Fields.NotUnderstood("the value of " + option);
    }
  }

  private static boolean hasNoEffect(String name, String value) {
    // The driver's equals() does not compare loadBalanced.
    return probe(name, value)
        .filter(parsed -> parsed.equals(new ConnectionString(PROBE)))
        .filter(parsed -> parsed.isLoadBalanced() == null)
        .isPresent();
  }

  /**
   * Empty if the driver rejects the option on its own. It then knows the option, and {@link #addTo}
   * shows whether it is valid together with the others.
   */
  private static Optional<ConnectionString> probe(String name, String value) {
    try {
      return Optional.of(new ConnectionString(PROBE + "?" + pair(name, value)));
    } catch (IllegalArgumentException rejected) {
      return Optional.empty();
    }
  }

  private static String pair(String name, String value) {
    return URLEncoder.encode(name, UTF_8) + "=" + URLEncoder.encode(value, UTF_8);
  }

  boolean has(String name) {
    return values.containsKey(name.toLowerCase(Locale.ROOT));
  }

  /** Whether the client must connect to one server only. */
  boolean isDirect() {
    return values.getOrDefault(DIRECT, List.of()).stream()
        .flatMap(value -> probe(DIRECT, value).stream())
        .anyMatch(parsed -> Boolean.TRUE.equals(parsed.isDirectConnection()));
  }

  /**
   * Adds the options to a connection string, in place of those with the same names. It leaves
   * {@link #isDirect} to the caller, because the driver rejects that option beside several hosts.
   *
   * @throws IllegalArgumentException if the driver rejects a value or the combination
   */
  ConnectionString addTo(ConnectionString uri) {
    if (values.isEmpty()) {
      return uri;
    }
    String[] parts = uri.getConnectionString().split("\\?", 2);
    Stream<String> kept =
        Stream.of(parts)
            .skip(1)
            .flatMap(query -> Stream.of(query.split("[&;]", -1)))
            .filter(pair -> !has(pair.split("=", 2)[0]));
    Stream<String> added =
        values.entrySet().stream()
            .filter(option -> !(option.getKey().equals(DIRECT) && isDirect()))
            .flatMap(option -> option.getValue().stream().map(text -> pair(option.getKey(), text)));
    return new ConnectionString(
        parts[0] + "?" + Stream.concat(kept, added).collect(Collectors.joining("&")));
  }
}
