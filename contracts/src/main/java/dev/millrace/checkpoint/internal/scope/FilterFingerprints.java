package dev.millrace.checkpoint.internal.scope;

import dev.millrace.model.LastingSetting;
import dev.millrace.model.Namespace;
import dev.millrace.source.Subset;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.bson.BsonDocument;

/**
 * Tells a changed filter from a changed projection. A scope has one fingerprint for both, and its
 * text must stay as released versions wrote it. So the checkpoint's settings record the fingerprint
 * that the filter would have alone.
 */
public final class FilterFingerprints {
  private static final String PREFIX = "source.filter.";

  private FilterFingerprints() {}

  public static List<LastingSetting> toSettings(Subset subset) {
    return Stream.concat(Stream.of(subset), subset.rules().stream().map(Subset.Rule::subset))
        .filter(it -> it.isFiltering() && it.isProjecting())
        .map(it ->
            new LastingSetting(
                PREFIX + it.fingerprint(), ofFilter(it), LastingSetting.Effect.AT_ONCE, ""))
        .distinct()
        .toList();
  }

  private static String ofFilter(Subset subset) {
    return new Subset(subset.filter(), new BsonDocument()).fingerprint();
  }

  /**
   * Returns the fingerprint of each collection's filter. It also covers the projection if the
   * settings have none for the filter alone.
   */
  public static Function<Namespace, String> in(String scope, Map<String, String> settings) {
    DocumentFingerprints documents = new StoredScope(scope).rules();
    return name ->
        documents.partsOf(name).stream()
            .findFirst()
            .map(it -> settings.getOrDefault(PREFIX + it, it))
            .orElse("");
  }
}
