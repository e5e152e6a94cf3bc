package dev.millrace.views.plan;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.bson.BsonValue;

/**
 * Finds the stored fields from which the fields of a view's rows come, by going backwards through
 * its stages and joins. The result decides which updates can be ignored, and whether the view
 * reveals a private field. Overlooking a field would leave rows outdated or reveal a value, so a
 * field is included in case of doubt.
 *
 * <p>{@code Fields} is a set of fields, and its method {@code and} forms the union. {@code
 * Fields.SHAPE} stands for whether a value exists and is a document or an array, without its
 * contents.
 */
final class FieldTrace {
  /**
   * If true, this finds the fields whose values can appear in a row. If false, it finds all fields
   * that can influence a row, such as those that a filter tests.
   */
  private final boolean tracesValuesOnly;

  /** The fields found so far, by the name of the collection or view that has them. */
  private final Map<String, Fields> fieldsBySourceName = new TreeMap<>();

  private FieldTrace(boolean tracesValuesOnly) {
    this.tracesValuesOnly = tracesValuesOnly;
  }

  /** Stores in {@link Input#used} of each input which of its fields can influence a row. */
  static void noteUsedFields(Flow view) {
    new FieldTrace(false).traceInput(view, Fields.ALL);
  }

  /**
   * Returns the fields whose values can appear in {@code rowFields}, for each collection and each
   * other view that this view reads.
   */
  static Map<String, Fields> shownIn(Fields rowFields, Flow view) {
    FieldTrace values = new FieldTrace(true);
    values.trace(view, rowFields);
    return values.fieldsBySourceName;
  }

  /**
   * Returns the fields of the documents entering the flow whose values can appear in {@code
   * rowFields}.
   */
  static Fields valuesIn(Fields rowFields, Flow flow) {
    return new FieldTrace(true).trace(flow, rowFields);
  }

  private Fields traceInput(Flow flow, Fields resultFields) {
    Fields fields = trace(flow, resultFields);
    if (!tracesValuesOnly) {
      flow.input().used = fields.and(flow.input().keyFields());
    }
    return fields;
  }

  /** Returns the fields of the documents entering the flow that lead to {@code resultFields}. */
  private Fields trace(Flow flow, Fields resultFields) {
    Fields fields = resultFields;
    for (Stage stage : flow.stages().reversed()) {
      fields = before(stage, fields);
    }
    return fields;
  }

  /** Goes back one stage: from the fields needed after it to the fields needed before it. */
  private Fields before(Stage stage, Fields after) {
    return switch (stage) {
      case Stage.Named it -> {
        fieldsBySourceName.merge(it.name(), after, Fields::and);
        yield after;
      }
      case Stage.Selection it -> tracesValuesOnly ? after : after.and(it.read());
      case Stage.Unwind it when tracesValuesOnly ->
          after.with(it.array(), after.at(it.array()).asElement());
      case Stage.Unwind it -> after.with(it.array(), Fields.SHAPE);
      case Stage.Replacement it when tracesValuesOnly -> ValueTrace.of(it.document(), after);
      case Stage.Replacement it -> References.ofExpression(it.document());
      case Stage.Removal it -> overwritten(after, it.fields());
      case Stage.Assignment it -> beforeAssignment(it, after);
      case Stage.Join it -> beforeJoin(it, after);
      case Stage.Union it -> {
        traceInput(it.other(), after);
        yield after;
      }
      case Stage.Facets it ->
          it.branches().entrySet().stream()
              .map(each -> trace(each.getValue(), after.at(FieldPath.of(each.getKey()))))
              .reduce(Fields.NONE, Fields::and);
    };
  }

  /**
   * Returns what is still needed of {@code after} before a stage that sets or removes {@code
   * fields}. The earlier values of those fields cannot reach the result.
   */
  private Fields overwritten(Fields after, Collection<FieldPath> fields) {
    Fields others = after;
    for (FieldPath field : fields) {
      others = others.without(field);
      if (!tracesValuesOnly && !field.isTopLevel()) {
        // The result still depends on the shape of the enclosing field: if that is an array, the
        // stage applies to each of its elements.
        others = others.with(field.outer(), Fields.SHAPE);
      }
    }
    return others;
  }

  private Fields beforeAssignment(Stage.Assignment stage, Fields after) {
    Fields read = overwritten(stage.keepsOthers() ? after : Fields.NONE, stage.fields().keySet());
    for (Map.Entry<FieldPath, BsonValue> each : stage.fields().entrySet()) {
      Fields wanted = after.at(each.getKey());
      Optional<FieldPath> copied = References.field(each.getValue());
      if (tracesValuesOnly) {
        read = read.and(ValueTrace.of(each.getValue(), wanted));
      } else if (copied.isPresent()) {
        read = read.with(copied.get(), wanted.and(Fields.SHAPE));
      } else {
        // Count the expression's fields even if nothing uses its result. Their values can cause an
        // error, and MongoDB then cannot compute the row.
        read = read.and(References.ofExpression(each.getValue()));
      }
    }
    return read;
  }

  private Fields beforeJoin(Stage.Join join, Fields after) {
    Fields wanted = after.at(join.as());
    Fields joinedFields = traceInput(join.joined(), wanted);
    Fields others = overwritten(after, List.of(join.as()));
    if (!tracesValuesOnly) {
      return join.keys().stream()
          .map(it -> References.ofExpression(it.local()))
          .reduce(others.and(join.variables()), Fields::and);
    }
    if (wanted.isNone()) {
      return others;
    }
    Fields shown = others.and(join.shownVariables());
    // A join matches a local value with an equal foreign value, so a row that shows one of the two
    // reveals both.
    for (JoinKey key : join.keys()) {
      Fields local = ValueTrace.of(key.local(), Fields.ALL);
      Fields shownOfLocal =
          References.field(key.local())
              .map(others::at)
              .orElse(others.overlaps(local) ? Fields.ALL : Fields.NONE);
      // Record that the foreign value is revealed as far as the local one is. key.before() has the
      // stages that the joined documents pass through before the comparison.
      trace(key.before(), ValueTrace.of(key.foreign(), shownOfLocal));
      if (joinedFields.overlaps(valuesIn(ValueTrace.of(key.foreign(), Fields.ALL), key.before()))) {
        shown = shown.and(local);
      }
    }
    return shown;
  }
}
