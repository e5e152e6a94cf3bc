package dev.millrace.verify;

import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.sink.parts.TypeNotice;
import dev.millrace.table.FieldRules;
import dev.millrace.table.MissingValues;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The fields whose columns have recently got a new type. That outdates earlier counts of their
 * missing values. Times are in milliseconds since 1970, as the counts store them.
 */
public record RetypedFields(Set<TypeNotice.Changed> changes) {
  public static final RetypedFields NONE = new RetypedFields(Set.of());

  public static RetypedFields of(List<TypeNotice> notices) {
    return new RetypedFields(
        notices.stream()
            .filter(TypeNotice.Changed.class::isInstance)
            .map(TypeNotice.Changed.class::cast)
            .collect(Collectors.toUnmodifiableSet()));
  }

  public boolean includes(RetypedFields other) {
    return changes.containsAll(other.changes);
  }

  /** The time of the collection's last retype; 0 if it has none. */
  public long lastMillis(Namespace collection) {
    return in(collection).mapToLong(it -> it.time().toEpochMilli()).max().orElse(0);
  }

  /** Returns the counts without those of the fields that were retyped after this time. */
  public Map<MissingField, Long> currentOf(
      Namespace collection, Map<MissingField, Long> counts, long countedMillis) {
    Set<String> outdated =
        in(collection)
            .filter(it -> it.time().toEpochMilli() > countedMillis)
            .map(it -> MissingValues.shown(it.field()))
            // The count under a placeholder can include other fields.
            .filter(it -> !FieldRules.steps(it).contains(MissingValues.UNNAMED))
            .collect(Collectors.toSet());
    Map<MissingField, Long> current = new TreeMap<>(counts);
    current.keySet().removeIf(it -> outdated.contains(MissingValues.shown(it.path())));
    return current;
  }

  private Stream<TypeNotice.Changed> in(Namespace collection) {
    return changes.stream().filter(it -> it.collection().equals(collection));
  }
}
