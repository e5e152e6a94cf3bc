package dev.millrace.source;

import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Fields whose values must not reach any target, dead letter, log or HTTP response. The source
 * hides them as it reads documents, so the engine and the targets never see the original values.
 *
 * @param fields the rules, of which no two may {@linkplain Field#overlaps overlap}
 * @param hashKey the secret key of the hashes; never logged
 * @param asWritten the fields and collections whose rules the user means as they are written, so
 *     that Millrace holds nothing back for them
 */
public record PrivateFields(List<Field> fields, String hashKey, List<String> asWritten) {
  public static final PrivateFields NONE = new PrivateFields(List.of(), "");

  /** Stands for all fields of a document, or all elements of an array, at the end of a path. */
  public static final String EVERY = "*";

  /** The temporary collections of {@code $out}, {@code mapReduce} and renames between databases. */
  private static final Pattern TEMPORARY =
      Pattern.compile("(?s)tmp\\.(agg_out|mr)\\..+|tmp\\w{5}\\.renameCollection");

  private static final Pattern TABLE_OF_TEMPORARY =
      Pattern.compile("(?i)(?<!\\p{Alnum})(?:" + TEMPORARY.pattern() + ")");

  public PrivateFields(List<Field> fields, String hashKey) {
    this(fields, hashKey, List.of());
  }

  public PrivateFields {
    fields = List.copyOf(fields);
    asWritten = List.copyOf(asWritten);
    for (int i = 0; i < fields.size(); i++) {
      for (Field other : fields.subList(i + 1, fields.size())) {
        if (fields.get(i).overlaps(other)) {
          throw new IllegalArgumentException(fields.get(i).path() + " and " + other.path());
        }
      }
    }
  }

  /** How a private field is hidden. */
  public enum Treatment {
    /** A fixed text replaces the value, whatever its type. */
    MASK,
    /**
     * A keyed hash replaces each value in the field. Equal values have equal hashes, in all
     * collections.
     */
    HASH,
    /** The field is removed. */
    EXCLUDE
  }

  /**
   * The rule for one private field.
   *
   * @param collections a name or a pattern, as in the source's configuration
   * @param path the field's dotted path. Array indexes are not part of it: {@code items.price} is
   *     the price of every element of {@code items}.
   */
  public record Field(String collections, String path, Treatment treatment) {
    /**
     * The {@code _id} cannot be private. It is needed to update and delete a row, and to find its
     * document.
     */
    private static final String ID = "_id";

    public Field {
      if (!isPath(path)) {
        throw new IllegalArgumentException(path);
      }
    }

    /** Whether this is a valid path for a private field. */
    public static boolean isPath(String path) {
      List<String> names = List.of(path.split("\\.", -1));
      return !names.getFirst().equals(ID)
          && !names.getFirst().equals(EVERY)
          && names.stream().noneMatch(name -> name.isEmpty() || name.matches("\\d+|\\$.*"))
          && names.subList(0, names.size() - 1).stream().noneMatch(EVERY::equals);
    }

    public List<String> names() {
      return List.of(path.split("\\."));
    }

    public boolean isIn(String collection) {
      return NamePattern.matches(collections, collection);
    }

    /** Whether this rule applies to the field of the other, in all its collections. */
    public boolean includes(Field inner) {
      return isIn(inner.collections)
          && (path.endsWith("." + EVERY)
              ? inner.path.startsWith(path.substring(0, path.length() - 1))
              : (inner.path + ".").startsWith(path + "."));
    }

    /**
     * Whether both rules can apply to the same collection, and their paths match the same field or
     * one path lies inside the other.
     */
    public boolean overlaps(Field other) {
      List<String> mine = names();
      List<String> theirs = other.names();
      for (int i = 0; i < Math.min(mine.size(), theirs.size()); i++) {
        if (!mine.get(i).equals(theirs.get(i))
            && !mine.get(i).equals(EVERY)
            && !theirs.get(i).equals(EVERY)) {
          return false;
        }
      }
      return NamePattern.meet(collections, other.collections);
    }
  }

  /**
   * The private fields of a collection. All rules apply to a temporary collection, because it can
   * be renamed to any other.
   *
   * @param deployment whether the rules name collections as {@code database.collection}
   */
  public List<Field> of(Namespace collection, boolean deployment) {
    String name = deployment ? collection.toString() : collection.collection();
    return isTemporary(collection) ? fields : fields.stream().filter(it -> it.isIn(name)).toList();
  }

  /**
   * Whether the name is that of a temporary collection. For {@code $out}, {@code mapReduce} and
   * renames between databases, MongoDB writes the documents to such a collection first, and then
   * gives it the final name.
   */
  public static boolean isTemporary(Namespace collection) {
    return TEMPORARY.matcher(collection.collection()).matches();
  }

  /**
   * As {@link #isTemporary}, for the name of a table, which may include the database and have
   * another letter case.
   */
  public static boolean isTableOfTemporary(String table) {
    return TABLE_OF_TEMPORARY.matcher(table).find();
  }

  /** Whether any rule is only for some collections. */
  public boolean dependOnNames() {
    return fields.stream().anyMatch(it -> !it.collections().equals("*"));
  }

  /** Whether the user has confirmed this name of a field or a collection in a rule. */
  public boolean isMeantAsWritten(String name) {
    return asWritten.contains(name) || asWritten.contains(name + "." + EVERY);
  }

  public boolean isNone() {
    return fields.isEmpty();
  }

  @Override
  public String toString() {
    return "PrivateFields" + fields;
  }

  /** Whether a text has the form of a masked or hashed value. */
  public static boolean looksConcealed(String text) {
    return text.equals("***")
        || (text.length() == 64 && text.chars().allMatch(HexFormat::isHexDigit));
  }
}
