package dev.millrace.views.plan;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/**
 * The documents of a collection on their way through stages.
 *
 * @param pipeline the stages for MongoDB, with the stages of joined views in place of their names.
 *     It is valid only if each join has a {@link Input#link}.
 */
record Flow(Input input, List<Stage> stages, List<BsonDocument> pipeline) {
  /** Where a value is stored. */
  record Origin(Input input, Copied value) {}

  /** Starts at a collection. Stages are added to the lists. */
  static Flow of(String collection) {
    Flow flow = empty(new Input(collection));
    flow.stages.add(new Stage.Named(collection));
    return flow;
  }

  static Flow empty(Input input) {
    return new Flow(input, new ArrayList<>(), new ArrayList<>());
  }

  /**
   * Returns a flow with only the stages from index {@code from} up to, but excluding, {@code to}.
   * It treats the documents that enter the first of them as if they were the collection's own.
   */
  Flow between(int from, int to) {
    return new Flow(input, List.copyOf(stages.subList(from, to)), List.of());
  }

  /** This flow's input, and those of its joins at any depth. */
  Stream<Input> inputs() {
    return Stream.concat(
            Stream.of(input), stages.stream().flatMap(Flow::inside).flatMap(Flow::inputs))
        .filter(it -> !it.collection.isEmpty())
        .distinct();
  }

  private static Stream<Flow> inside(Stage stage) {
    return switch (stage) {
      case Stage.Join it -> Stream.of(it.joined());
      case Stage.Union it -> Stream.of(it.other());
      case Stage.Facets it -> it.branches().values().stream();
      default -> Stream.empty();
    };
  }

  /** Whether each result has the {@code _id} of the document that it was made from. */
  boolean keepsId() {
    Copied id = Copied.plain(FieldPath.ID);
    return origin(id).equals(Optional.of(new Origin(input, id))) && !unwindsId();
  }

  /** The key of a group can be an array. One of its elements does not identify the group. */
  private boolean unwindsId() {
    FieldPath field = FieldPath.ID;
    for (Stage stage : stages.reversed()) {
      if (stage instanceof Stage.Unwind it && it.array().equals(field)) {
        return true;
      }
      field = before(stage, field).map(Copied::field).orElse(field);
    }
    return false;
  }

  /** Whether no result can have an {@code _id}. */
  boolean removesId() {
    return stages.reversed().stream()
        .flatMap(it -> removesId(it).stream())
        .findFirst()
        .orElse(false);
  }

  /** Empty if the stage leaves the {@code _id} alone. */
  private static Optional<Boolean> removesId(Stage stage) {
    Copied id = Copied.plain(FieldPath.ID);
    if (before(stage, FieldPath.ID).equals(Optional.of(id))) {
      return Optional.empty();
    }
    return Optional.of(
        switch (stage) {
          case Stage.Removal it -> it.fields().contains(FieldPath.ID);
          case Stage.Assignment it ->
              it.fields().keySet().stream().noneMatch(FieldPath.ID::overlaps);
          case Stage.Replacement(BsonValue it) ->
              Bson.isObject(it) && !it.asDocument().containsKey("_id");
          default -> false;
        });
  }

  /** Empty if the value is computed or removed. */
  Optional<Origin> origin(Copied wanted) {
    Copied value = wanted;
    Set<FieldPath> neverEmpty = new HashSet<>();
    for (int i = stages.size() - 1; i >= 0; i--) {
      Stage stage = stages.get(i);
      FieldPath field = value.field();
      if (!field.beforeIndex().equals(field)) {
        // In buyer.0.name, the number selects an element, and is no field of it.
        return Optional.empty();
      } else if (stage instanceof Stage.Unwind unwind && field.overlaps(unwind.array())) {
        boolean isOfJoin = between(0, i).joinAt(unwind.array()).isPresent();
        if (!field.startsWith(unwind.array()) || (!isOfJoin && isUnwoundBefore(i, unwind))) {
          // No query finds a stored document by such a value.
          return Optional.empty();
        }
        // An element that is no document has no fields, whatever the other elements have.
        value = isOfJoin || field.equals(unwind.array()) ? value : value.lacking();
        if (!unwind.keepsEmpty()) {
          neverEmpty.add(unwind.array());
        }
      } else if (stage instanceof Stage.Assignment || stage instanceof Stage.Replacement) {
        // It may have renamed the array.
        neverEmpty.clear();
      } else if (stage instanceof Stage.Join join && field.startsWith(join.as())) {
        Copied inside = Copied.plain(field.inside(join.as())).then(value);
        return join.joined().origin(neverEmpty.contains(join.as()) ? inside : inside.lacking());
      }
      Optional<Copied> earlier = before(stage, field);
      if (earlier.isEmpty()) {
        return Optional.empty();
      }
      value = earlier.get().then(value);
    }
    return value.field().isEmpty() ? Optional.empty() : Optional.of(new Origin(input, value));
  }

  private boolean isUnwoundBefore(int index, Stage.Unwind again) {
    return stages.subList(0, index).stream()
        .anyMatch(it -> it instanceof Stage.Unwind first && first.array().equals(again.array()));
  }

  /** The join that has filled this field, if no stage has replaced the array since. */
  Optional<Stage.Join> joinAt(FieldPath wanted) {
    FieldPath field = wanted;
    for (int i = stages.size() - 1; i >= 0 && field != null; i--) {
      if (stages.get(i) instanceof Stage.Join join && join.as().equals(field)) {
        return Optional.of(join);
      }
      if (!keepsElements(stages.get(i), field)) {
        field = before(stages.get(i), field).map(Copied::field).orElse(null);
      }
    }
    return Optional.empty();
  }

  /** Whether the stage names fields inside the array's elements, and so keeps their number. */
  private static boolean keepsElements(Stage stage, FieldPath array) {
    Collection<FieldPath> named =
        switch (stage) {
          case Stage.Removal it -> it.fields();
          case Stage.Assignment it -> it.fields().keySet();
          default -> List.of();
        };
    return named.stream().anyMatch(array::overlaps) && named.stream().noneMatch(array::startsWith);
  }

  /** Empty if the stage does not take the field from one of the document that arrives. */
  static Optional<Copied> before(Stage stage, FieldPath field) {
    Optional<Copied> same = Optional.of(Copied.plain(field));
    return switch (stage) {
      case Stage.Selection any -> same;
      case Stage.Named any -> same;
      case Stage.Union any -> Optional.empty();
      case Stage.Facets any -> Optional.empty();
      case Stage.Replacement it -> Copied.by(it.document(), field);
      case Stage.Join join -> same.filter(any -> !join.as().overlaps(field));
      case Stage.Removal it -> same.filter(any -> it.fields().stream().noneMatch(field::overlaps));
      case Stage.Unwind it ->
          it.index() != null && it.index().overlaps(field) ? Optional.empty() : same;
      case Stage.Assignment it -> beforeAssignment(it, field);
    };
  }

  private static Optional<Copied> beforeAssignment(Stage.Assignment stage, FieldPath field) {
    for (Map.Entry<FieldPath, BsonValue> each : stage.fields().entrySet()) {
      FieldPath assigned = each.getKey();
      if (assigned.overlaps(field)) {
        boolean isKept =
            !stage.keepsOthers() && References.field(each.getValue()).equals(Optional.of(assigned));
        return field.startsWith(assigned) && (assigned.isTopLevel() || isKept)
            ? Copied.by(each.getValue(), field.inside(assigned))
            : Optional.empty();
      }
    }
    return Optional.of(Copied.plain(field)).filter(any -> stage.keepsOthers());
  }
}
