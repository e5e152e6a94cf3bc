package dev.millrace.source.mongo.holds;

import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import dev.millrace.source.internal.fields.NamedField;
import dev.millrace.source.mongo.fields.FieldSample;
import dev.millrace.source.mongo.fields.SourceSamples;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Asks the source whether a rule hides anything. A rule that does is not misspelt. */
record RuleEvidence(
    SourceSamples samples, Function<Namespace, String> nameOf, LongSupplier nanoClock) {
  /** A search reads a whole collection, and the pipeline waits for it. */
  private static final Duration TIME_OF_ONE_SEARCH = Duration.ofSeconds(2);

  private static final Duration TIME_OF_ALL_SEARCHES = Duration.ofSeconds(10);

  boolean hidesAnything(Doubt.Rule rule) {
    return switch (rule) {
      case Doubt.FieldRule(NamedField field) -> exists(field);
      case Doubt.CollectionRule it ->
          samples.existing().get().stream()
              .anyMatch(name -> NamePattern.matches(it.written(), nameOf.apply(name)));
    };
  }

  /** All samples come first, so that a long search cannot keep a usual field from being found. */
  private boolean exists(NamedField field) {
    List<FieldSample> places =
        Stream.of(samples.collections(), samples.views())
            .flatMap(it -> it.entrySet().stream().sorted(Map.Entry.comparingByKey()))
            .filter(it -> field.appliesTo().test(it.getKey()))
            .map(Map.Entry::getValue)
            .toList();
    List<String> path = field.path();
    List<String> parent = path.subList(0, path.size() - 1);
    if (places.stream()
        .anyMatch(it -> it.namesIn(parent).orElse(Set.of()).contains(path.getLast()))) {
      return true;
    }
    long begun = nanoClock.getAsLong();
    return places.stream()
        .takeWhile(any -> nanoClock.getAsLong() - begun < TIME_OF_ALL_SEARCHES.toNanos())
        .anyMatch(it -> it.search(path, TIME_OF_ONE_SEARCH) == FieldSample.Search.FOUND);
  }
}
