package dev.millrace.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.model.LastingSetting;
import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Shows which collections the private fields apply to. A scope has only one fingerprint for all
 * private fields, and its text must stay as released versions wrote it. So the checkpoint records
 * these details among its settings.
 *
 * @param ofAll the part of each document fingerprint that these details explain; empty if there are
 *     no private fields or no details
 * @param byPattern the sum of the rules' hashes, by {@code database.collection}. All patterns that
 *     match apply. A collection's sum stays the same if a rule moves to another of its patterns.
 * @param paths the paths of the private fields, by the same patterns. Checkpoints do not record
 *     them
 */
public record PrivateFingerprints(
    String ofAll, Map<String, Long> byPattern, Map<String, Set<String>> paths) {
  public static final PrivateFingerprints NONE = new PrivateFingerprints("", Map.of(), Map.of());

  private static final String KEY = "source.private";
  private static final String PREFIX = KEY + ".";

  /** Reads what {@link #toSettings} wrote. */
  public static PrivateFingerprints in(Map<String, String> settings) {
    Map<String, Long> byPattern = new HashMap<>();
    settings.forEach((key, value) -> {
      if (key.startsWith(PREFIX)) {
        byPattern.put(
            URLDecoder.decode(key.substring(PREFIX.length()), UTF_8),
            Long.parseUnsignedLong(value, 16));
      }
    });
    return new PrivateFingerprints(settings.getOrDefault(KEY, ""), byPattern, Map.of());
  }

  public List<LastingSetting> toSettings() {
    List<LastingSetting> all = new ArrayList<>();
    if (!ofAll.isEmpty()) {
      all.add(setting(KEY, ofAll));
    }
    new TreeMap<>(byPattern)
        .forEach((pattern, sum) ->
            all.add(setting(PREFIX + URLEncoder.encode(pattern, UTF_8), Long.toHexString(sum))));
    return all;
  }

  private static LastingSetting setting(String key, String value) {
    return new LastingSetting(key, value, LastingSetting.Effect.AT_ONCE, "");
  }

  /** The fingerprint of the rules that {@link PrivateFields#of} returns; 0 if there are none. */
  public long sumFor(Namespace collection) {
    boolean hasAllRules = PrivateFields.isTemporary(collection);
    return byPattern.entrySet().stream()
        .filter(it -> hasAllRules || NamePattern.matches(it.getKey(), collection.toString()))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  /** Whether these rules hide every field of the collection that the others do, in any way. */
  public boolean hidesAllOf(PrivateFingerprints other, Namespace collection) {
    return shownOf(other, collection).isEmpty();
  }

  /** Returns the paths in the collection that the other rules hide, and these do not. */
  public List<String> shownOf(PrivateFingerprints other, Namespace collection) {
    List<String> own = pathsIn(collection);
    return other.pathsIn(collection).stream()
        .filter(path -> own.stream().noneMatch(it -> covers(it, path)))
        .toList();
  }

  private static boolean covers(String outer, String path) {
    return outer.endsWith("." + PrivateFields.EVERY)
        ? path.startsWith(outer.substring(0, outer.length() - 1))
        : (path + ".").startsWith(outer + ".");
  }

  public List<String> pathsIn(Namespace collection) {
    boolean hasAllRules = PrivateFields.isTemporary(collection);
    return paths.entrySet().stream()
        .filter(it -> hasAllRules || NamePattern.matches(it.getKey(), collection.toString()))
        .flatMap(it -> it.getValue().stream())
        .toList();
  }
}
