package dev.millrace.owner;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.checkpoint.internal.scope.RowRules;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The text in which a target stores a {@link Writer}'s rules and details.
 *
 * <p>The details are words after the rules. Each word has the form of a rule for private fields
 * whose pattern matches no collection, so a pipeline of 1.2.0 in the same target reads the record
 * and ignores them.
 */
record StoredRules(RowRules rules, WriterDetails details) {
  /** No word of the rules begins like this, because their patterns are URL-encoded. */
  private static final String START = " ~";

  /** Reads what {@link #text} wrote, and ignores the details of other releases. */
  static StoredRules parse(String text) {
    String[] pieces = text.split(START, -1);
    Map<String, List<String>> values = new HashMap<>();
    for (String word : Stream.of(pieces).skip(1).filter(it -> !it.isEmpty()).toList()) {
      List<String> parts =
          Stream.of(word.split(",")).map(it -> URLDecoder.decode(it, UTF_8)).toList();
      values.put(parts.getFirst(), parts.subList(2, parts.size()));
    }
    return new StoredRules(
        RowRules.parse(pieces[0]),
        new WriterDetails(
            values.getOrDefault("collections", List.of("")).getFirst(),
            values.getOrDefault("naming", List.of("")).getFirst(),
            values.containsKey("removed")));
  }

  String text() {
    return rules.text()
        + word("collections", details.collections())
        + word("naming", details.naming())
        + word("removed", details.isRemoved() ? "true" : "");
  }

  private static String word(String key, String value) {
    return value.isEmpty() ? "" : START + key + ",0," + URLEncoder.encode(value, UTF_8);
  }
}
