package dev.millrace.cli.copy;

import dev.millrace.cli.common.FieldArgument;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.PrivateFields.Treatment;
import dev.millrace.table.MissingValues;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bson.BSONException;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Finds fields that look like passwords or tokens in sample documents. Keeps none of the values.
 */
final class SecretFields {
  /** Collections in which few documents may have a secret, so that one document is no evidence. */
  static final Pattern ACCOUNTS =
      Pattern.compile("(?i)user|account|admin|member|customer|session|token|auth|credential");

  private static final Pattern NAME =
      Pattern.compile(
          "(?i).*(pass(word|wd|phrase)(hash|salt|digest|history)?|pwd|secret|token(s|hash)?|(api|private|secret|access)key|bcrypt|argon2)");
  private static final Pattern PASSWORD_HASH = Pattern.compile("\\$(2[aby]|argon2(id|i|d))\\$");

  /** Passport and Payload write both. One alone is as likely a checksum or an ingredient. */
  private static final List<String> SALTED_HASH = List.of("hash", "salt");

  private final Map<Namespace, Set<String>> paths = new TreeMap<>();
  private final List<Field> hidden;

  /**
   * @param hidden the fields that are private already. Their hashes still look like secrets
   */
  SecretFields(List<Field> hidden) {
    this.hidden = hidden;
  }

  void add(Namespace collection, RawValue document) {
    Set<String> found = paths.computeIfAbsent(collection, any -> new TreeSet<>());
    try {
      collect(document.toDocument(), "", false, found);
    } catch (BSONException | IllegalArgumentException e) {
      // The copy reports the malformed document.
    }
  }

  /**
   * @param isInMap whether the path ends above the value, because a name looked like data
   */
  private static void collect(BsonValue value, String path, boolean isInMap, Set<String> found) {
    if (value instanceof BsonArray elements) {
      elements.forEach(it -> collect(it, path, isInMap, found));
    } else if (value instanceof BsonDocument fields) {
      boolean isSalted = fields.keySet().containsAll(SALTED_HASH);
      fields.forEach((name, inner) -> {
        boolean isKey = isInMap || name.contains(".") || !MissingValues.shown(name).equals(name);
        String next = isKey ? path : path + (path.isEmpty() ? "" : ".") + name;
        boolean isNamed =
            NAME.matcher(name.replaceAll("[-_]", "")).matches()
                || (isSalted && SALTED_HASH.contains(name));
        if (!isSecret(inner, isNamed)) {
          collect(inner, next, isKey, found);
        } else if (Field.isPath(next)
            && found.stream().noneMatch(it -> next.startsWith(it + "."))) {
          // Rules must not overlap.
          found.removeIf(it -> it.startsWith(next + "."));
          found.add(next);
        }
      });
    }
  }

  private static boolean isSecret(BsonValue value, boolean isNamed) {
    return switch (value) {
      case BsonString text ->
          isNamed
              ? !text.getValue().matches("\\**")
              : PASSWORD_HASH.matcher(text.getValue()).lookingAt();
      case BsonArray elements -> elements.stream().anyMatch(it -> isSecret(it, isNamed));
      default -> isNamed && value.isBinary();
    };
  }

  /**
   * Whether a rule hides the field. In a copy of several databases, rules name the database too.
   */
  static boolean isHidden(List<Field> rules, Namespace collection, String path) {
    return Stream.of(collection.collection(), collection.toString())
        .map(name -> new Field(name, path, Treatment.MASK))
        .anyMatch(field -> rules.stream().anyMatch(it -> it.includes(field)));
  }

  /** The warning, which ends with a line that has the option that masks the fields. */
  Optional<String> warning() {
    List<Field> rules =
        paths.entrySet().stream()
            .flatMap(it ->
                it.getValue().stream()
                    .filter(path -> !isHidden(hidden, it.getKey(), path))
                    .map(path -> new Field(it.getKey().collection(), path, Treatment.MASK)))
            .distinct()
            .toList();
    return rules.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "anyone who can read the target can read the following fields, which look like passwords or tokens. To hide them, run this command again with the option below, or with these fields in --hash or --omit:%n    %s"
                .formatted(FieldArgument.options(rules)));
  }
}
