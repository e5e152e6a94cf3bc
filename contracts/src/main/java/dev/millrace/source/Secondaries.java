package dev.millrace.source;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Which reads go to secondaries, and to which of them.
 *
 * @param tagSets in order of preference: the first set that matches a secondary counts, and a
 *     secondary must have all tags of the set. If there are none, the URI's {@code
 *     readPreferenceTags} apply, or else any secondary matches.
 * @param isOptional whether the primary serves the reads if no matching secondary is usable.
 *     Otherwise the reads wait for one. Only {@link Reads#SNAPSHOTS} can be optional.
 */
public record Secondaries(Reads reads, List<Map<String, String>> tagSets, boolean isOptional) {
  /** Everything is read from the primary. */
  public static final Secondaries NONE = new Secondaries(Reads.NONE, List.of());

  /** What {@link #tagSet} accepts, for messages. */
  public static final String TAGS =
      "tags of replica set members as name:value, such as nodeType:ANALYTICS or region:eu,use:reports";

  /** The reads that go to secondaries. */
  public enum Reads {
    NONE,
    /** Snapshots with their samples, refreshed documents, and all that {@code verify} reads. */
    SNAPSHOTS,
    /** Also the change stream, and the lookups of its documents. */
    ALL
  }

  public Secondaries {
    if (isOptional && reads != Reads.SNAPSHOTS) {
      throw new IllegalArgumentException("only SNAPSHOTS can be optional, and not " + reads);
    }
    tagSets = tagSets.stream().map(Map::copyOf).toList();
  }

  /** Selects reads that never fall back to the primary. */
  public Secondaries(Reads reads, List<Map<String, String>> tagSets) {
    this(reads, tagSets, false);
  }

  /** Parses {@code name:value,name:value}; empty if the text has another form. */
  public static Optional<Map<String, String>> tagSet(String text) {
    Map<String, String> tags = new LinkedHashMap<>();
    for (String tag : text.split(",", -1)) {
      int colon = tag.indexOf(':');
      String name = tag.substring(0, Math.max(0, colon)).strip();
      String value = tag.substring(colon + 1).strip();
      if (name.isEmpty() || value.isEmpty() || tags.put(name, value) != null) {
        return Optional.empty();
      }
    }
    return Optional.of(tags);
  }

  /** Parses tag sets with semicolons between them; empty if one of them has another form. */
  public static Optional<List<Map<String, String>>> tagSets(String text) {
    List<Map<String, String>> sets = new ArrayList<>();
    for (String set : text.split(";", -1)) {
      Optional<Map<String, String>> tags = tagSet(set);
      if (tags.isEmpty()) {
        return Optional.empty();
      }
      sets.add(tags.get());
    }
    return Optional.of(sets);
  }

  public boolean serveSnapshots() {
    return reads != Reads.NONE;
  }

  public boolean serveStream() {
    return reads == Reads.ALL;
  }

  /**
   * Returns a copy that reads the change stream from secondaries too, if snapshots require them. It
   * is for work outside the pipeline that opens its own stream, such as {@code verify}.
   */
  public Secondaries withStream() {
    return serveSnapshots() && !isOptional ? new Secondaries(Reads.ALL, tagSets) : this;
  }

  /** Describes the members for messages: {@code secondary with the tags use:reports}. */
  public String describe() {
    return tagSets.isEmpty() || tagSets.contains(Map.of())
        ? "secondary"
        : tagSets.stream()
            .map(Secondaries::text)
            .collect(Collectors.joining(" or ", "secondary with the tags ", ""));
  }

  private static String text(Map<String, String> tags) {
    return new TreeMap<>(tags)
        .entrySet().stream()
            .map(tag -> tag.getKey() + ":" + tag.getValue())
            .collect(Collectors.joining(","));
  }
}
