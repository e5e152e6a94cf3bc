package dev.millrace.checkpoint.internal.scope;

import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import dev.millrace.source.PrivateFingerprints;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of a {@link StoredScope} that identifies filter, projection and private fields. A
 * collection needs a new snapshot if its fingerprint has changed, unless {@link
 * PrivateFingerprints} show that the change concerns only other collections.
 *
 * @param others the fingerprint of the collections that no pattern matches; empty if their
 *     documents are unchanged
 * @param byPattern the fingerprints by {@code database.collection}; the first that matches applies
 */
public record DocumentFingerprints(String others, SequencedMap<String, String> byPattern) {
  /** Precedes the fingerprint of a view's definition. */
  private static final String VIEW = "~";

  /** Reads what {@link #text} returns. */
  public static DocumentFingerprints parse(String text) {
    List<String> parts = List.of(text.split(";", -1));
    SequencedMap<String, String> byPattern = new LinkedHashMap<>();
    for (String part : parts.subList(1, parts.size())) {
      int sign = part.indexOf('=');
      byPattern.put(
          URLDecoder.decode(part.substring(0, sign), StandardCharsets.UTF_8),
          part.substring(sign + 1));
    }
    return new DocumentFingerprints(parts.getFirst(), byPattern);
  }

  /** The fingerprint of a view, which its definition changes without any setting. */
  public static String ofView(String ofSettings, String ofDefinition) {
    return ofSettings + VIEW + ofDefinition;
  }

  public boolean hasViews() {
    return byPattern.values().stream().anyMatch(it -> it.contains(VIEW));
  }

  DocumentFingerprints withoutViews() {
    SequencedMap<String, String> ofCollections = new LinkedHashMap<>(byPattern);
    ofCollections.values().removeIf(it -> it.contains(VIEW));
    return new DocumentFingerprints(others, ofCollections);
  }

  public String of(Namespace collection) {
    return byPattern.entrySet().stream()
        .filter(it -> NamePattern.matches(it.getKey(), collection.toString()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(others);
  }

  /** The fingerprints of the single settings, and of a view's definition, within {@link #of}. */
  public List<String> partsOf(Namespace collection) {
    return Stream.of(of(collection).split("[+~]")).filter(it -> !it.isEmpty()).toList();
  }

  /** The stored form, {@code others;pattern=fingerprint;…}, which has no space and no slash. */
  public String text() {
    return others
        + byPattern.entrySet().stream()
            .map(it ->
                ";" + URLEncoder.encode(it.getKey(), StandardCharsets.UTF_8) + "=" + it.getValue())
            .collect(Collectors.joining());
  }
}
