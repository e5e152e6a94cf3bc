package dev.millrace.checkpoint.internal.scope;

import dev.millrace.internal.PrivateFingerprints;
import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of a {@link dev.millrace.source.Source#scope} that identifies filter, projection and
 * private fields. A collection needs a new snapshot if its fingerprint has changed, unless {@link
 * PrivateFingerprints} show that the change concerns only other collections.
 *
 * @param others the fingerprint of the collections that no pattern matches; empty if their
 *     documents are unchanged
 * @param byPattern the fingerprints by {@code database.collection}; the first that matches applies
 */
public record DocumentFingerprints(String others, SequencedMap<String, String> byPattern) {
  private static final Pattern VIEW = Pattern.compile(";[^;= ]*=[^;~ ]*~[0-9a-f]+");

  /**
   * Parses the fingerprints of a scope. Unless they are empty, the scope begins with {@link #text}
   * and a space.
   */
  public static DocumentFingerprints in(String scope) {
    int blank = fingerprintsAndDatabase(scope).indexOf(' ');
    List<String> parts = List.of(scope.substring(0, Math.max(0, blank)).split(";", -1));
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
    return ofSettings + "~" + ofDefinition;
  }

  public static boolean hasViews(String scope) {
    return VIEW.matcher(fingerprintsAndDatabase(scope)).find();
  }

  /** Whether two scopes have the same settings for documents, and the same database. */
  public static boolean describeSameDocuments(String scope, String other) {
    return withoutViews(scope).equals(withoutViews(other));
  }

  private static String withoutViews(String scope) {
    return VIEW.matcher(fingerprintsAndDatabase(scope)).replaceAll("").strip();
  }

  private static String fingerprintsAndDatabase(String scope) {
    return scope.substring(0, Math.max(0, scope.indexOf('/')));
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
