package dev.millrace.source.mongo.fields;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.model.Nearest;
import dev.millrace.source.internal.fields.NamedField;
import dev.millrace.source.internal.fields.NamedField.Use;
import dev.millrace.source.mongo.fields.FieldSample.Search;
import dev.millrace.table.FieldRules;
import dev.millrace.table.MissingValues;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Warns of named fields that the source does not have. A setting for several collections is right
 * if one of them has the field. For one use.
 */
public final class UnknownFields {
  private static final int MAX_COLLECTIONS = 200;

  /** The times are short, because the start of a pipeline waits for the result. */
  private static final Duration TOTAL_TIME = Duration.ofSeconds(10);

  private static final Duration TIME_OF_ALL_SEARCHES = Duration.ofSeconds(3);
  private static final Duration TIME_OF_ONE_SEARCH = Duration.ofSeconds(1);

  private final List<NamedField> fields;
  private final Map<Namespace, FieldSample> samples;
  private final LongSupplier nanoClock;
  private final long begunNanos;
  private final Map<Parent, Optional<Set<String>>> names = new HashMap<>();
  private final Set<String> uncheckedSettings = new TreeSet<>();
  private Duration leftForSearches = TIME_OF_ALL_SEARCHES;

  private record Parent(Namespace place, List<String> path) {}

  /** What the sample of one collection shows about a field. */
  private sealed interface Evidence {
    record Present() implements Evidence {}

    /** The collection is empty, or the value around the field always is. */
    record Empty() implements Evidence {}

    record Unread() implements Evidence {}

    /**
     * @param depth the index of the first name in the path that the sample lacks
     * @param meant a similar name that it has there
     */
    record Missing(Namespace place, int depth, Optional<String> meant) implements Evidence {}
  }

  public UnknownFields(
      List<NamedField> fields, Map<Namespace, FieldSample> samples, LongSupplier nanoClock) {
    this.fields = fields;
    this.samples = samples;
    this.nanoClock = nanoClock;
    this.begunNanos = nanoClock.getAsLong();
  }

  /** Returns the warnings, and a note on the settings that it could not compare. */
  public List<Finding> findings() {
    Set<Finding> findings = new LinkedHashSet<>();
    fields.stream()
        .sorted(
            Comparator.comparing(NamedField::use)
                .thenComparing(NamedField::setting)
                .thenComparing(it -> dotted(it.path())))
        .forEach(it -> compare(it).ifPresent(findings::add));
    if (!uncheckedSettings.isEmpty()) {
      findings.add(
          Finding.ok(
              "Millrace could not read enough samples to check all field names in `%s`"
                  .formatted(String.join("`, `", uncheckedSettings))));
    }
    return List.copyOf(findings);
  }

  private Optional<Finding> compare(NamedField field) {
    List<Namespace> places = samples.keySet().stream().filter(field.appliesTo()).sorted().toList();
    List<Evidence.Missing> misses = new ArrayList<>();
    boolean hasReadAll = places.size() <= MAX_COLLECTIONS;
    for (Namespace place : places.subList(0, Math.min(places.size(), MAX_COLLECTIONS))) {
      switch (evidence(field, place)) {
        case Evidence.Present any -> {
          return Optional.empty();
        }
        case Evidence.Missing it -> misses.add(it);
        case Evidence.Unread any -> hasReadAll = false;
        case Evidence.Empty any -> {}
      }
    }
    Optional<String> meant = corrected(field, misses);
    if (meant.isEmpty() && !hasReadAll) {
      uncheckedSettings.add(field.setting());
      return Optional.empty();
    }
    if (misses.isEmpty()
        || (meant.isEmpty() && mayComeLater(field, misses.size() < places.size()))) {
      return Optional.empty();
    }
    boolean warns =
        switch (search(field, misses)) {
          case FOUND -> false;
          case ABSENT -> true;
          // The field may be rare, but a false alarm costs less than a revealed value.
          case INCOMPLETE -> meant.isPresent() || field.use().hides();
        };
    return warns ? Optional.of(warning(field, misses, meant)) : Optional.empty();
  }

  /** A filter often tests a field that no document has yet, such as a mark for deleted ones. */
  private static boolean mayComeLater(NamedField field, boolean isAnyPlaceEmpty) {
    return field.use() == Use.FILTER || (isAnyPlaceEmpty && field.use() != Use.PRIVATE);
  }

  private Evidence evidence(NamedField field, Namespace place) {
    List<String> reached = new ArrayList<>();
    for (int depth = 0; depth < field.path().size(); depth++) {
      String name = field.path().get(depth);
      Parent parent = new Parent(place, List.copyOf(reached));
      Set<String> present = names.computeIfAbsent(parent, this::read).orElse(null);
      if (present == null) {
        return new Evidence.Unread();
      }
      if (present.isEmpty()) {
        return new Evidence.Empty();
      }
      boolean mayBeIndex = field.use() == Use.FILTER && looksLikeIndex(field, depth);
      if (present.contains(name)) {
        reached.add(name);
      } else if (!mayBeIndex) {
        return new Evidence.Missing(place, depth, similar(name, parent, present));
      }
    }
    return new Evidence.Present();
  }

  private static boolean looksLikeIndex(NamedField field, int depth) {
    return depth > 0 && field.path().get(depth).matches("\\d+");
  }

  private Optional<Set<String>> read(Parent parent) {
    return nanoClock.getAsLong() - begunNanos < TOTAL_TIME.toNanos()
        ? sample(parent.place()).namesIn(parent.path())
        : Optional.empty();
  }

  private FieldSample sample(Namespace place) {
    return Objects.requireNonNull(samples.get(place));
  }

  /** Suggests no name that could be private data, or that a terminal would interpret. */
  private Optional<String> similar(String name, Parent parent, Set<String> present) {
    boolean isPrivate =
        fields.stream()
            .filter(it -> it.use() == Use.PRIVATE && it.appliesTo().test(parent.place()))
            .anyMatch(it -> Collections.indexOfSubList(parent.path(), it.path()) == 0);
    return Nearest.byTypo(name, present)
        .filter(it -> !isPrivate && it.matches("\\P{C}+") && MissingValues.shown(it).equals(it));
  }

  private static Optional<String> corrected(NamedField field, List<Evidence.Missing> misses) {
    return misses.stream()
        .filter(it -> it.meant().isPresent())
        .max(Comparator.comparingInt(Evidence.Missing::depth))
        .map(it -> {
          List<String> path = new ArrayList<>(field.path());
          path.set(it.depth(), it.meant().orElseThrow());
          return dotted(path);
        });
  }

  private Search search(NamedField field, List<Evidence.Missing> misses) {
    Search result = Search.ABSENT;
    for (Evidence.Missing miss : misses) {
      // A query would find an array's element by its index, although this setting cannot.
      if (looksLikeIndex(field, miss.depth()) || !leftForSearches.isPositive()) {
        return Search.INCOMPLETE;
      }
      long before = nanoClock.getAsLong();
      Search one = sample(miss.place()).search(field.path(), TIME_OF_ONE_SEARCH);
      leftForSearches = leftForSearches.minusNanos(nanoClock.getAsLong() - before);
      if (one == Search.FOUND) {
        return one;
      }
      if (one == Search.INCOMPLETE) {
        result = one;
      }
    }
    return result;
  }

  private static Finding warning(
      NamedField field, List<Evidence.Missing> misses, Optional<String> meant) {
    return Warning.of(
            field.use() == Use.PRIVATE ? "MR-PRIVATE-UNUSED" : "MR-FIELD-UNKNOWN",
            "{}, because `{setting}` names the field {field}, which no document in a sample of {name}{} has: {}",
            field.use().risk(),
            field.setting(),
            dotted(field.path()),
            misses.getFirst().place().toString(),
            misses.size() == 1 ? "" : " (and %d more)".formatted(misses.size() - 1),
            meant
                .map("did you mean %s?"::formatted)
                .orElse("correct the path, unless the field is rare or new"))
        .about(misses.stream().map(Evidence.Missing::place).toList())
        .risk(
            field.use() == Use.COLUMN || field.use() == Use.INCLUDED
                ? Warning.Risk.NONE
                : Warning.Risk.EXPOSES)
        .finding();
  }

  private static String dotted(List<String> path) {
    return path.stream().map(FieldRules::escaped).collect(Collectors.joining("."));
  }
}
