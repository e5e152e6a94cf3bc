package dev.millrace.views.plan;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Two values that a join requires to be equal. Its further conditions only leave documents out.
 *
 * @param local an expression for the documents that arrive at the join
 * @param foreign an expression for the joined documents
 * @param before the stages that the joined documents have passed when they are compared
 */
public record JoinKey(BsonValue local, BsonValue foreign, Flow before, Form form) {
  public enum Form {
    /** {@code localField} and {@code foreignField}. */
    FIELDS,
    /** {@code $eq} in {@code $expr}. */
    EQUAL,
    /** {@code $in} in {@code $expr}: one value is a list that has the other. */
    IN_LIST
  }

  static JoinKey ofFields(BsonValue local, BsonString foreignField, Flow joined) {
    return new JoinKey(local, Bson.reference(foreignField.getValue()), soFar(joined), Form.FIELDS);
  }

  /**
   * Finds the comparisons with variables in a stage of the join's pipeline.
   *
   * @param joined the stages before it
   */
  static List<JoinKey> ofStage(BsonDocument stage, BsonDocument variables, Flow joined) {
    return required(stage.getOrDefault("$match", BsonNull.VALUE))
        .flatMap(query -> required(query.getOrDefault("$expr", BsonNull.VALUE)))
        .flatMap(it -> ofComparison(it, variables, soFar(joined)))
        .toList();
  }

  /** As {@link #ofStage}, with the comparisons that need not hold, such as those in an $or. */
  static List<JoinKey> possibleIn(BsonDocument stage, BsonDocument variables, Flow joined) {
    return nested(stage.getOrDefault("$match", BsonNull.VALUE))
        .flatMap(it -> ofComparison(it, variables, soFar(joined)))
        .toList();
  }

  private static Stream<BsonDocument> nested(BsonValue condition) {
    return switch (condition) {
      case BsonArray all -> all.stream().flatMap(JoinKey::nested);
      case BsonDocument it ->
          Stream.concat(Stream.of(it), it.values().stream().flatMap(JoinKey::nested));
      default -> Stream.empty();
    };
  }

  private static Flow soFar(Flow joined) {
    return joined.between(0, joined.stages().size());
  }

  /** The condition, and those in its {@code $and}. */
  private static Stream<BsonDocument> required(BsonValue condition) {
    if (!(condition instanceof BsonDocument it)) {
      return Stream.empty();
    }
    List<BsonValue> parts = it.get("$and") instanceof BsonArray all ? all : List.of();
    return Stream.concat(Stream.of(it), parts.stream().flatMap(JoinKey::required));
  }

  private static Stream<JoinKey> ofComparison(
      BsonDocument comparison, BsonDocument variables, Flow before) {
    boolean isInList = comparison.containsKey("$in");
    if (!(comparison.get(isInList ? "$in" : "$eq") instanceof BsonArray both) || both.size() != 2) {
      return Stream.empty();
    }
    Form form = isInList ? Form.IN_LIST : Form.EQUAL;
    return Stream.of(both.getValues(), both.getValues().reversed())
        .filter(it -> References.ofExpression(it.getFirst()).isNone())
        .filter(it -> !References.ofExpression(it.getLast()).isNone())
        .map(it -> new JoinKey(withValues(it.getFirst(), variables), it.getLast(), before, form))
        .filter(it -> !References.ofExpression(it.local()).isNone());
  }

  /** Replaces the variables of {@code let} by their expressions. */
  private static BsonValue withValues(BsonValue expression, BsonDocument variables) {
    return References.replacing(
        expression,
        text -> {
          FieldPath path = FieldPath.of(text.getValue());
          BsonValue value =
              path.first().startsWith("$$") ? variables.get(path.first().substring(2)) : null;
          if (value == null || path.isTopLevel()) {
            return value == null ? text : value;
          }
          return References.field(value)
              .<BsonValue>map(it -> Bson.reference(it.then(path.rest()).toString()))
              .orElse(Bson.of("$getField", Bson.of("input", value)));
        });
  }

  /** The stored field of the joined collection that is compared. */
  Optional<Copied> storedForeign() {
    return Copied.by(foreign, FieldPath.WHOLE)
        .flatMap(before::origin)
        .filter(it -> it.input() == before.input() && !it.value().mayLack())
        .map(Flow.Origin::value);
  }

  /**
   * Whether this is a {@code foreignField} that only the stages of a joined view produce. Millrace
   * then cannot put those stages into the join, because MongoDB would compare before them.
   */
  boolean needsViewByName() {
    return form == Form.FIELDS && !storedForeign().equals(Copied.by(foreign, FieldPath.WHOLE));
  }

  /** Where the local value is stored. */
  Optional<Flow.Origin> storedLocal(Flow parent) {
    return Copied.by(local, FieldPath.WHOLE)
        .map(it -> withoutIndexOfMatch(it, parent))
        .flatMap(parent::origin);
  }

  /** The {@code localField} buyer.0.country is the country of one of the joined buyers. */
  private Copied withoutIndexOfMatch(Copied value, Flow parent) {
    FieldPath matches = value.field().beforeIndex();
    return form != Form.FIELDS || matches.equals(value.field()) || parent.joinAt(matches).isEmpty()
        ? value
        : Copied.plain(matches.then(value.field().inside(matches).rest())).lacking();
  }

  /** The field by whose index MongoDB can find the joined documents. */
  public Optional<FieldPath> indexable() {
    return storedForeign()
        .filter(it -> form != Form.IN_LIST && it.conversion() == Copied.Conversion.NONE)
        .filter(any -> References.field(foreign).isPresent())
        .map(Copied::field);
  }

  /** Chooses the equalities by which a changed document leads to its parents; empty for none. */
  static Optional<Input.Link> link(List<JoinKey> keys, Flow parent) {
    Map<Input, List<Input.Equality>> byParent = new LinkedHashMap<>();
    for (JoinKey key : keys) {
      Optional<Flow.Origin> local = key.storedLocal(parent);
      Optional<Copied> foreign = key.storedForeign();
      if (local.isPresent() && foreign.isPresent()) {
        Input.Equality equality = new Input.Equality(foreign.get(), local.get().value());
        if (foreign.get().field().equals(FieldPath.ID)) {
          // No further equality finds fewer parents, and each would need the document's past.
          return Optional.of(new Input.Link(local.get().input(), List.of(equality)));
        }
        byParent.computeIfAbsent(local.get().input(), any -> new ArrayList<>()).add(equality);
      }
    }
    return byParent.entrySet().stream()
        .max(Comparator.comparingInt(it -> it.getValue().size()))
        .map(it -> new Input.Link(it.getKey(), it.getValue()));
  }
}
