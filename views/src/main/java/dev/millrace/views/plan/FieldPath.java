package dev.millrace.views.plan;

import dev.millrace.source.PrivateFields;
import java.util.List;
import java.util.stream.Stream;

/** The dotted path of a field. The empty path is the whole document. */
public record FieldPath(List<String> names) {
  public static final FieldPath WHOLE = new FieldPath(List.of());
  public static final FieldPath ID = of("_id");
  static final FieldPath EVERY = of(PrivateFields.EVERY);

  public static FieldPath of(String dotted) {
    return new FieldPath(List.of(dotted.split("\\.", -1)));
  }

  static boolean isIndex(String name) {
    return !name.isEmpty() && name.chars().allMatch(it -> it >= '0' && it <= '9');
  }

  public boolean isEmpty() {
    return names.isEmpty();
  }

  boolean isTopLevel() {
    return names.size() == 1;
  }

  boolean endsInWildcard() {
    return names.getLast().equals(PrivateFields.EVERY);
  }

  public String first() {
    return names.getFirst();
  }

  public FieldPath rest() {
    return new FieldPath(names.subList(1, names.size()));
  }

  /** The document or array that has this field. */
  FieldPath outer() {
    return new FieldPath(names.subList(0, names.size() - 1));
  }

  /** The path up to the first name that may be an array's index. */
  FieldPath beforeIndex() {
    for (int i = 1; i < names.size(); i++) {
      if (isIndex(names.get(i))) {
        return new FieldPath(names.subList(0, i));
      }
    }
    return this;
  }

  FieldPath then(FieldPath inner) {
    return new FieldPath(Stream.concat(names.stream(), inner.names.stream()).toList());
  }

  boolean startsWith(FieldPath outer) {
    return names.size() >= outer.names.size()
        && names.subList(0, outer.names.size()).equals(outer.names);
  }

  /** The rest of this path, which {@link #startsWith} the other. */
  FieldPath inside(FieldPath outer) {
    return new FieldPath(names.subList(outer.names.size(), names.size()));
  }

  boolean overlaps(FieldPath other) {
    return startsWith(other) || other.startsWith(this);
  }

  @Override
  public String toString() {
    return String.join(".", names);
  }
}
