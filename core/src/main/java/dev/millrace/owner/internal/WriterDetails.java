package dev.millrace.owner.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.checkpoint.internal.scope.DocumentFingerprints;
import dev.millrace.model.Namespace;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a {@link Writer} records only if it has filters or private fields. The records of 1.2.0 and
 * earlier releases have none of it.
 *
 * <p>The details are stored as words after the writer's rules. Each word has the form of a rule for
 * private fields whose pattern matches no collection, so a pipeline of 1.2.0 in the same target
 * reads the record and ignores them.
 *
 * @param collections the part of the pipeline's scope that names its collections; empty if it has
 *     no private fields
 * @param naming its {@link OwnerStore#naming}; empty if it has no private fields
 * @param filters the fingerprints of its filters without their projections, as the text of {@link
 *     DocumentFingerprints}; empty if it has no filter
 * @param refused the collections whose tables it was refused; empty if it has no filter
 * @param isRemoved whether {@code millrace remove} has left this record to protect the tables
 */
public record WriterDetails(
    String collections, String naming, String filters, Set<Namespace> refused, boolean isRemoved) {
  static final WriterDetails NONE = new WriterDetails("", "", "", Set.of());

  /** No word of the rules begins like this, because their patterns are URL-encoded. */
  private static final String START = " ~";

  public WriterDetails {
    refused = Set.copyOf(refused);
  }

  /** Creates the details of a pipeline that was not removed. */
  public WriterDetails(String collections, String naming, String filters, Set<Namespace> refused) {
    this(collections, naming, filters, refused, false);
  }

  boolean hasFilters() {
    return !filters.isEmpty();
  }

  /** Returns the empty text if the collection has no filter. */
  String filterOf(Namespace collection) {
    return DocumentFingerprints.parse(filters).of(collection);
  }

  WriterDetails withRefused(Set<Namespace> next) {
    return new WriterDetails(collections, naming, filters, next, isRemoved);
  }

  WriterDetails removed() {
    return new WriterDetails(collections, naming, filters, refused, true);
  }

  /** The words to append to the text of the rules. */
  String text() {
    return word("collections", Stream.of(collections))
        + word("naming", Stream.of(naming))
        + word("filters", Stream.of(filters))
        + word("refused", refused.stream().sorted().map(Namespace::toString))
        + word("removed", Stream.of(isRemoved ? "true" : ""));
  }

  private static String word(String key, Stream<String> values) {
    String joined = values.map(it -> URLEncoder.encode(it, UTF_8)).collect(Collectors.joining(","));
    return joined.isEmpty() ? "" : START + key + ",0," + joined;
  }

  /** Returns the stored rules without the details that follow them. */
  static String rulesIn(String stored) {
    return stored.split(START, 2)[0];
  }

  /** Reads the details that follow the stored rules. */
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
        values.getOrDefault("filters", List.of("")).getFirst(),
        values.getOrDefault("refused", List.of()).stream()
            .map(Namespace::parse)
            .collect(Collectors.toSet()),
        values.containsKey("removed"));
  }
}
