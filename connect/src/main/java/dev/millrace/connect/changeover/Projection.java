package dev.millrace.connect.changeover;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonNumber;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * One {@code $project} or {@code $unset} stage. The connector applies it to its records, because
 * the engine needs fields that the stage may remove. It keeps or removes fields, copies them, and
 * sets constants, with MongoDB's rules for arrays and for the order of fields.
 */
final class Projection {
  private static final String ID = "_id";

  private final Branch root = new Branch(new LinkedHashMap<>());

  /** Whether the stage names the fields to remove, rather than those to keep. */
  private final boolean excludes;

  private sealed interface Node {}

  private record Branch(Map<String, Node> fields) implements Node {
    Stream<Node> leaves() {
      return fields.values().stream()
          .flatMap(it -> it instanceof Branch branch ? branch.leaves() : Stream.of(it));
    }

    boolean computes() {
      return leaves().anyMatch(it -> !(it instanceof Flag));
    }
  }

  private enum Flag implements Node {
    KEEP,
    REMOVE
  }

  private record Copy(List<String> path) implements Node {}

  private record Constant(BsonValue value) implements Node {}

  /**
   * Parses the operand of {@code $project}.
   *
   * @throws IllegalArgumentException with advice, if it is invalid or has an operator
   */
  Projection(BsonValue fields) {
    addAll("", fields);
    Node id = root.fields().remove(ID);
    if (id != null && id != Flag.KEEP) {
      throw new IllegalArgumentException(
          "a stage changes `_id`, which identifies the record. Remove `_id` from the stage");
    }
    excludes = root.leaves().anyMatch(Flag.REMOVE::equals);
    if (!excludes) {
      root.fields().put(ID, Flag.KEEP);
    } else if (!root.leaves().allMatch(Flag.REMOVE::equals)) {
      throw new IllegalArgumentException(
          "one $project cannot both keep and remove fields. Write two stages");
    }
  }

  /** Parses the operand of {@code $unset}. */
  static Projection unset(BsonValue names) {
    BsonDocument fields = new BsonDocument();
    for (BsonValue name : names instanceof BsonArray several ? several : List.of(names)) {
      if (!name.isString()) {
        throw new IllegalArgumentException(
            "$unset needs the name of a field, or an array of names");
      }
      fields.append(name.asString().getValue(), BsonBoolean.FALSE);
    }
    return new Projection(fields);
  }

  private void addAll(String prefix, BsonValue fields) {
    if (!(fields instanceof BsonDocument named) || named.isEmpty()) {
      throw new IllegalArgumentException("$project and $unset need at least one field");
    }
    named.forEach((name, value) -> {
      String path = prefix + name;
      switch (value) {
        case BsonDocument it when it.keySet().equals(Set.of("$literal")) ->
            add(path, new Constant(it.values().iterator().next()));
        case BsonDocument it -> addAll(path + ".", it);
        case BsonArray it -> throw unsupported(path);
        case BsonString it when it.getValue().startsWith("$") ->
            add(path, new Copy(parts(it.getValue().substring(1))));
        case BsonBoolean it -> add(path, it.getValue() ? Flag.KEEP : Flag.REMOVE);
        case BsonNumber it -> add(path, it.doubleValue() == 0 ? Flag.REMOVE : Flag.KEEP);
        default -> add(path, new Constant(value));
      }
    });
  }

  private void add(String path, Node leaf) {
    List<String> parts = parts(path);
    Node parent = root;
    for (String name : parts.subList(0, parts.size() - 1)) {
      if (parent instanceof Branch branch) {
        parent = branch.fields().computeIfAbsent(name, any -> new Branch(new LinkedHashMap<>()));
      }
    }
    if (!(parent instanceof Branch branch) || branch.fields().put(parts.getLast(), leaf) != null) {
      throw new IllegalArgumentException(
          "\"%s\" overlaps another field of its stage. Remove one of them".formatted(path));
    }
  }

  private static List<String> parts(String path) {
    List<String> parts = List.of(path.split("\\.", -1));
    if (parts.stream().anyMatch(it -> it.isEmpty() || it.startsWith("$"))) {
      throw unsupported(path);
    }
    return parts;
  }

  private static IllegalArgumentException unsupported(String path) {
    return new IllegalArgumentException(
        "Millrace cannot compute \"%s\": its $project keeps, removes and copies fields, and sets constants. Compute the value in the consumer"
            .formatted(path));
  }

  /** Whether the stage copies a field or sets a constant. */
  boolean computes() {
    return root.computes();
  }

  /** Whether the stage never changes the value at this dotted path. */
  boolean keeps(String path) {
    Node node = root;
    for (String name : path.split("\\.", -1)) {
      if (node instanceof Branch branch) {
        node = branch.fields().get(name);
        if (node == null) {
          // A number can select an element of an array, from which the stage removes fields.
          return excludes && !name.matches("\\d+");
        }
      }
    }
    return node == Flag.KEEP;
  }

  BsonDocument applyTo(BsonDocument input) {
    return project(root, input, input);
  }

  private BsonDocument project(Branch branch, BsonDocument document, BsonDocument input) {
    BsonDocument result = new BsonDocument();
    document.forEach((name, value) -> {
      Node node = branch.fields().get(name);
      if (node instanceof Branch inner) {
        descend(inner, value, input).ifPresent(it -> result.put(name, it));
      } else if (excludes ? node == null : node == Flag.KEEP) {
        result.put(name, value);
      }
    });
    branch
        .fields()
        .forEach((name, node) -> {
          switch (node) {
            case Copy it -> valueAt(input, it.path()).ifPresent(value -> result.put(name, value));
            case Constant it -> result.put(name, it.value());
            case Branch it when !result.containsKey(name) && it.computes() ->
                result.put(name, project(it, new BsonDocument(), input));
            default -> {}
          }
        });
    return result;
  }

  private Optional<BsonValue> descend(Branch branch, BsonValue value, BsonDocument input) {
    if (value instanceof BsonDocument document) {
      return Optional.of(project(branch, document, input));
    }
    if (value instanceof BsonArray array) {
      return Optional.of(
          new BsonArray(
              array.stream().flatMap(it -> descend(branch, it, input).stream()).toList()));
    }
    if (excludes) {
      return Optional.of(value);
    }
    return branch.computes()
        ? Optional.of(project(branch, new BsonDocument(), input))
        : Optional.empty();
  }

  private static Optional<BsonValue> valueAt(BsonValue value, List<String> path) {
    if (path.isEmpty()) {
      return Optional.of(value);
    }
    return switch (value) {
      case BsonDocument document ->
          Optional.ofNullable(document.get(path.getFirst()))
              .flatMap(it -> valueAt(it, path.subList(1, path.size())));
      case BsonArray array ->
          Optional.of(
              new BsonArray(
                  array.stream()
                      .filter(BsonValue::isDocument)
                      .flatMap(it -> valueAt(it, path).stream())
                      .toList()));
      default -> Optional.empty();
    };
  }
}
