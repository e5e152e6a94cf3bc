package dev.millrace.views.plan;

import dev.millrace.views.plan.ViewReader.Step;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonValue;

/**
 * Describes how the key of a view's {@code $group} depends on the fields stored in the collection
 * on which the view is defined. Millrace uses it to find the groups of a changed document, and then
 * the other documents of those groups.
 *
 * <p>For example, if sales are grouped by {@code shop} and by the day of {@code soldAt}, then
 * {@code copies} has {@code shop}, {@code dates} has {@code soldAt}, and {@code storedFields} has
 * both.
 *
 * @param storedFields the top-level fields that decide to which groups a document belongs
 * @param stages a pipeline that takes documents with these fields, and returns one result for each
 *     of their groups. A result has the group's key as {@code _id}. Its array {@link #DATES} has a
 *     sample value for each entry of {@code dates}, taken from one document of the group.
 * @param copies the parts of the key that are copied from stored fields, by their path in the key
 * @param dates the stored date fields from which the key takes a period, such as the day or the
 *     month
 */
public record GroupKey(
    List<FieldPath> storedFields,
    List<BsonDocument> stages,
    Map<FieldPath, Copied> copies,
    List<Dated> dates) {
  public static final String DATES = "__millrace_dates";

  /**
   * A stored date field by whose period, such as the day, the view groups.
   *
   * @param period how far apart the dates of one group can be
   */
  public record Dated(FieldPath field, Duration period) {}

  private record ZonedDate(FieldPath field, BsonValue zone) {}

  /**
   * Analyzes the key of the {@code $group} that is the last of {@code steps}.
   *
   * @param flow the view's stages, reduced to what they do with fields
   * @param steps the view's stages up to and including the {@code $group}. Each has its original
   *     BSON as {@code written()}, and its index in {@code flow} as {@code from()}.
   * @return empty if no query can find the documents of one group
   */
  static Optional<GroupKey> of(Flow flow, List<Step> steps) {
    BsonValue key = Stages.keyOfGroup(steps.getLast().written());
    SearchableParts parts = new SearchableParts();
    parts.add(FieldPath.WHOLE, key, flow.between(0, steps.getLast().from()));
    List<Dated> dates = new ArrayList<>();
    parts.periods.forEach(
        (date, it) -> it.longest().ifPresent(period -> dates.add(new Dated(date.field(), period))));

    Deque<BsonDocument> stages = new ArrayDeque<>();
    stages.add(
        Bson.of(
            "$group", Bson.of("_id", key).append(DATES, Bson.of("$first", Bson.reference(DATES)))));
    // If needed.others() is true, the key may depend on any field, not only on named ones.
    Fields needed = References.ofExpression(key);
    for (Step step : steps.subList(0, steps.size() - 1).reversed()) {
      needed =
          needed.others()
              ? needed
              : addIfNeeded(step, flow.stages().get(step.from()), needed, stages);
    }
    if (needed.others() || (parts.copies.isEmpty() && dates.isEmpty())) {
      return Optional.empty();
    }
    BsonArray values =
        new BsonArray(dates.stream().map(it -> Bson.reference(it.field().toString())).toList());
    stages.addFirst(Bson.of("$set", Bson.of(DATES, values)));
    List<FieldPath> stored = needed.topLevel().stream().map(FieldPath::of).toList();
    return Optional.of(new GroupKey(stored, List.copyOf(stages), parts.copies, dates));
  }

  /**
   * Adds to the front of {@code stages} the part of this stage that affects the needed fields.
   * Filters are left out: to find a document's former group with them, Millrace would also need the
   * former values of the fields that they test. So a document that the view filters out still
   * yields a group key, which only costs a needless query.
   *
   * @return the fields that are needed before this stage; {@code Fields.ALL} if the key depends on
   *     a stage that this method cannot reproduce, such as a join
   */
  private static Fields addIfNeeded(
      Step step, Stage stage, Fields needed, Deque<BsonDocument> stages) {
    Set<String> names = needed.topLevel();
    switch (stage) {
      case Stage.Selection any -> {}
      case Stage.Join join when !names.contains(join.as().first()) -> {}
      case Stage.Removal any -> stages.addFirst(step.written());
      case Stage.Unwind it -> {
        if (names.contains(it.array().first())
            || (it.index() != null && names.contains(it.index().first()))) {
          stages.addFirst(step.written());
          return needed.with(it.array(), Fields.ALL);
        }
      }
      case Stage.Assignment it -> {
        BsonDocument fields = Bson.copy(Bson.body(step.written()).asDocument());
        fields.keySet().removeIf(name -> !names.contains(FieldPath.of(name).first()));
        Fields read = References.ofExpression(fields);
        stages.addFirst(Bson.of(step.name(), fields.append(DATES, Bson.reference(DATES))));
        Fields kept = needed;
        for (Map.Entry<FieldPath, BsonValue> each : it.fields().entrySet()) {
          boolean keepsOwnValue =
              References.field(each.getValue()).equals(Optional.of(each.getKey()));
          kept = each.getKey().isTopLevel() && !keepsOwnValue ? kept.without(each.getKey()) : kept;
        }
        return kept.and(read);
      }
      default -> {
        return Fields.ALL;
      }
    }
    return needed;
  }

  /**
   * The stored fields by which a query finds the documents of a group, in the order that suits an
   * index: those tested for equality, and then the dates.
   */
  public List<FieldPath> searched() {
    return Stream.concat(
            copies.values().stream().map(Copied::field), dates.stream().map(Dated::field))
        .distinct()
        .toList();
  }

  /**
   * Collects the parts of a group key that a query on stored fields can search for: copied fields,
   * and periods of dates. It ignores all other parts of the key.
   */
  private static final class SearchableParts {
    final Map<FieldPath, Copied> copies = new LinkedHashMap<>();
    final Map<ZonedDate, Periods> periods = new LinkedHashMap<>();

    /**
     * Examines the expression that computes one part of the key.
     *
     * @param before the stages that run before the expression
     */
    void add(FieldPath pathInKey, BsonValue expression, Flow before) {
      Optional<Copied> stored = stored(expression, before);
      Optional<BsonDocument> dateArguments = Periods.argumentsOf(expression);
      if (Bson.isObject(expression)) {
        expression
            .asDocument()
            .forEach((name, it) -> add(pathInKey.then(FieldPath.of(name)), it, before));
      } else if (stored.isPresent()) {
        copies.put(pathInKey, stored.get());
      } else if (dateArguments.isPresent()) {
        BsonValue zone = dateArguments.get().get("timezone", BsonNull.VALUE);
        stored(dateArguments.get().get("date", BsonNull.VALUE), before)
            .filter(it -> it.equals(Copied.plain(it.field())) && !it.field().equals(FieldPath.ID))
            .filter(it -> !isUnwound(it.field(), before))
            .map(it ->
                periods.computeIfAbsent(new ZonedDate(it.field(), zone), any -> new Periods()))
            .ifPresent(it -> it.add(Bson.operator(expression), dateArguments.get()));
      } else {
        References.field(expression).ifPresent(field -> addComputed(pathInKey, field, before));
      }
    }

    /**
     * If an earlier stage has computed this field, passes that stage's expression to {@code add}.
     */
    private void addComputed(FieldPath pathInKey, FieldPath field, Flow before) {
      for (int i = before.stages().size() - 1; i >= 0 && field.isTopLevel(); i--) {
        Stage stage = before.stages().get(i);
        boolean isUnwound = stage instanceof Stage.Unwind it && it.array().overlaps(field);
        if (isUnwound || !Flow.before(stage, field).equals(Optional.of(Copied.plain(field)))) {
          if (stage instanceof Stage.Assignment it && it.fields().containsKey(field)) {
            add(pathInKey, Objects.requireNonNull(it.fields().get(field)), before.between(0, i));
          }
          return;
        }
      }
    }

    /**
     * Returns the stored field whose value the expression copies; empty if the value is computed,
     * or comes from a joined collection.
     */
    private static Optional<Copied> stored(BsonValue expression, Flow before) {
      return Copied.by(expression, FieldPath.WHOLE)
          .flatMap(before::origin)
          .filter(it -> it.input() == before.input())
          .map(Flow.Origin::value);
    }

    private static boolean isUnwound(FieldPath field, Flow before) {
      return before.stages().stream()
          .anyMatch(it -> it instanceof Stage.Unwind unwind && unwind.array().overlaps(field));
    }
  }
}
