package dev.millrace.owner.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What a {@link Writer} records only if it has private fields, or was removed. The records of 1.2.0
 * and earlier releases have none of it.
 *
 * <p>The details are stored as words after the writer's rules. Each word has the form of a rule for
 * private fields whose pattern matches no collection, so a pipeline of 1.2.0 in the same target
 * reads the record and ignores them.
 *
 * @param collections the part of the pipeline's scope that names its collections; empty if it has
 *     no private fields
 * @param naming its {@link OwnerStore#naming}; empty if it has no private fields
 * @param isRemoved whether {@code millrace remove} has left this record to protect the tables
 */
public record WriterDetails(String collections, String naming, boolean isRemoved) {
  static final WriterDetails NONE = new WriterDetails("", "", false);

  /** No word of the rules begins like this, because their patterns are URL-encoded. */
  private static final String START = " ~";

  WriterDetails removed() {
    return new WriterDetails(collections, naming, true);
  }

  /** The words to append to the text of the rules. */
  String text() {
    return word("collections", collections)
        + word("naming", naming)
        + word("removed", isRemoved ? "true" : "");
  }

  private static String word(String key, String value) {
    return value.isEmpty() ? "" : START + key + ",0," + URLEncoder.encode(value, UTF_8);
  }

  /** Returns the stored rules without the details that follow them. */
  static String rulesIn(String stored) {
    return stored.split(START, 2)[0];
  }

  /** Reads the details that follow the stored rules, and ignores the words of other releases. */
  static WriterDetails in(String stored) {
    Map<String, List<String>> values = new HashMap<>();
    for (String word : Stream.of(stored.split(START)).skip(1).toList()) {
      List<String> parts =
          Stream.of(word.split(",")).map(it -> URLDecoder.decode(it, UTF_8)).toList();
      values.put(parts.getFirst(), parts.subList(2, parts.size()));
    }
    return new WriterDetails(
        values.getOrDefault("collections", List.of("")).getFirst(),
        values.getOrDefault("naming", List.of("")).getFirst(),
        values.containsKey("removed"));
  }
}
