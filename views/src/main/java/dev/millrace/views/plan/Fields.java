package dev.millrace.views.plan;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A set of fields of a document, at any depth. As in a projection, a path passes through arrays.
 *
 * @param others whether it has the fields that {@code named} does not mention
 */
public record Fields(boolean others, Map<String, Fields> named) {
  public static final Fields ALL = new Fields(true, Map.of());
  public static final Fields NONE = new Fields(false, Map.of());

  /**
   * Whether a value exists, and whether it is a document or an array, but none of its fields. No
   * field has the empty name in a path.
   */
  static final Fields SHAPE = new Fields(false, Map.of("", ALL));

  /** No field can have this name. */
  private static final String OF_COUNT = "\0";

  /** Only the number of an array's elements, which is never private. */
  static final Fields COUNT = new Fields(false, Map.of(OF_COUNT, ALL));

  public boolean isNone() {
    return !others && named.values().stream().allMatch(Fields::isNone);
  }

  /** The part of this set that is inside the field. */
  public Fields at(FieldPath path) {
    return path.isEmpty() ? this : child(path.first()).at(path.rest());
  }

  private Fields child(String name) {
    return named.getOrDefault(name, others ? ALL : NONE);
  }

  public Fields without(FieldPath path) {
    return replacing(path, NONE);
  }

  /** Removes what a rule for a private field hides. A wildcard spares a value without fields. */
  Fields withoutPrivate(FieldPath rule) {
    return rule.endsInWildcard() ? replacing(rule.outer(), SHAPE) : without(rule);
  }

  /** Whether this has anything that a rule for a private field hides. */
  boolean hasPrivate(FieldPath rule) {
    Fields hidden = rule.endsInWildcard() ? at(rule.outer()).without(FieldPath.of("")) : at(rule);
    return hidden.overlaps(ALL);
  }

  /** Whether both sets have some value. A mere count is none. */
  public boolean overlaps(Fields other) {
    return (others && other.others)
        || Stream.concat(named.keySet().stream(), other.named.keySet().stream())
            .anyMatch(name -> !name.equals(OF_COUNT) && child(name).overlaps(other.child(name)));
  }

  /**
   * Returns what is needed of an array, if this is needed of an element that takes its place. A
   * wildcard that hides the array's elements does not hide that one.
   */
  Fields asElement() {
    return with(FieldPath.EVERY, without(FieldPath.EVERY));
  }

  /** The names of the top-level fields, unless it has {@link #others}. */
  public Set<String> topLevel() {
    Set<String> names = new TreeSet<>(named.keySet());
    names.removeIf(it -> child(it).isNone());
    return names;
  }

  /** Adds these parts of the field. */
  public Fields with(FieldPath path, Fields inside) {
    FieldPath beforeIndex = path.beforeIndex();
    return beforeIndex.equals(path) || inside.isNone()
        ? replacing(path, at(path).and(inside))
        : replacing(beforeIndex, ALL);
  }

  private Fields replacing(FieldPath path, Fields inside) {
    if (path.isEmpty()) {
      return inside;
    }
    Map<String, Fields> next = new HashMap<>(named);
    next.put(path.first(), child(path.first()).replacing(path.rest(), inside));
    return new Fields(others, next);
  }

  public Fields and(Fields more) {
    Map<String, Fields> both = new HashMap<>();
    Stream.concat(named.keySet().stream(), more.named.keySet().stream())
        .forEach(name -> both.computeIfAbsent(name, it -> child(it).and(more.child(it))));
    return new Fields(others || more.others, both);
  }

  /** Whether an update of this path can change one of the fields. It may have array indexes. */
  public boolean isChangedAt(FieldPath updated) {
    if (updated.isEmpty()) {
      return !isNone();
    }
    return child(updated.first()).isChangedAt(updated.rest())
        || (FieldPath.isIndex(updated.first()) && isChangedAt(updated.rest()));
  }
}
