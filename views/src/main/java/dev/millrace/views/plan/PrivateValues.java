package dev.millrace.views.plan;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Keeps private values out of the rows of one view, and out of the ids that Millrace gives them.
 *
 * @param rules the private fields of a collection or a view
 */
record PrivateValues(String view, Flow flow, Function<String, List<FieldPath>> rules) {
  /**
   * A value that is private where it is stored must be private wherever a row has it.
   *
   * @throws UnsupportedViewException if a row can show one
   */
  void refuseRevealing() {
    Fields id = Fields.NONE.with(FieldPath.ID, Fields.ALL);
    refuse(
        id,
        "The _id of a row cannot be private, so move the value to another field, remove _id, and list that field");
    Fields readable = Fields.ALL;
    for (FieldPath field : rules.apply(view)) {
      readable = readable.withoutPrivate(field);
    }
    refuse(
        readable,
        "Remove that field in the view, or list each field of the view that has its value");
  }

  private void refuse(Fields readable, String remedy) {
    firstPrivate(readable, flow)
        .ifPresent(field -> {
          throw new UnsupportedViewException(
              "MR-VIEW-PRIVATE",
              "its rows can show the private field %s. %s under `source.private.collections.%s`"
                  .formatted(field, remedy, view));
        });
  }

  private Optional<String> firstPrivate(Fields readable, Flow stages) {
    return FieldTrace.shownIn(readable, stages).entrySet().stream()
        .flatMap(shown ->
            rules.apply(shown.getKey()).stream()
                .filter(shown.getValue()::hasPrivate)
                .map(field -> field + " of " + shown.getKey()))
        .findFirst();
  }

  /**
   * Whether the {@code _id} that documents have after this many stages may have a private value. It
   * has one if it comes from a private field, or if it shares its origin with a later one.
   */
  boolean isIdPrivateAfter(int stages) {
    Fields id = Fields.NONE.with(FieldPath.ID, Fields.ALL);
    if (firstPrivate(id, flow.between(0, stages)).isPresent()) {
      return true;
    }
    Map<String, Fields> origins = FieldTrace.shownIn(id, flow.between(0, stages));
    for (int i = 0; i < flow.stages().size(); i++) {
      if (flow.stages().get(i) instanceof Stage.Named(String name)
          && hidesAny(origins, name, flow.between(0, i))) {
        return true;
      }
    }
    return hidesAny(origins, view, flow);
  }

  private boolean hidesAny(Map<String, Fields> origins, String name, Flow stages) {
    Fields hidden = Fields.NONE;
    for (FieldPath rule : rules.apply(name)) {
      hidden = hidden.with(rule.endsInWildcard() ? rule.outer() : rule, Fields.ALL);
    }
    return FieldTrace.shownIn(hidden.without(FieldPath.ID), stages).entrySet().stream()
        .anyMatch(it -> it.getValue().overlaps(origins.getOrDefault(it.getKey(), Fields.NONE)));
  }
}
