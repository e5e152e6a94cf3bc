package dev.millrace.connect.debezium;

import dev.millrace.model.Namespace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/** Applies Debezium's {@code field.exclude.list} and {@code field.renames} to record values. */
final class FieldRules {
  static final FieldRules NONE = new FieldRules(List.of());

  private static final Pattern DOT = Pattern.compile("\\.");

  private final List<Rule> rules;

  private FieldRules(List<Rule> rules) {
    this.rules = rules;
  }

  /**
   * Parses the rules.
   *
   * @param excluded entries of the form {@code database.collection.field}; the first two parts may
   *     contain {@code *}
   * @param renamed entries of the same form, followed by a colon and the new name
   * @throws IllegalArgumentException if an entry has another form
   */
  static FieldRules of(List<String> excluded, List<String> renamed) {
    List<Rule> rules = new ArrayList<>();
    excluded.forEach(each -> rules.add(rule(each, null)));
    for (String each : renamed) {
      String[] parts = each.split(":", -1);
      if (parts.length != 2 || parts[1].isEmpty()) {
        throw new IllegalArgumentException(
            "\"" + each + "\" is not of the form database.collection.field:newName");
      }
      rules.add(rule(parts[0], parts[1]));
    }
    return new FieldRules(rules);
  }

  private static Rule rule(String text, @Nullable String newName) {
    String[] parts = DOT.split(text.strip(), -1);
    if (parts.length < 3 || Arrays.asList(parts).contains("")) {
      throw new IllegalArgumentException(
          "\"" + text + "\" is not of the form database.collection.field");
    }
    String collections = (parts[0] + "\\." + parts[1]).replace("*", ".*");
    return new Rule(
        Pattern.compile(collections, Pattern.CASE_INSENSITIVE),
        List.of(parts).subList(2, parts.length),
        newName);
  }

  /** Returns the rules that apply to a collection. */
  FieldRules in(Namespace namespace) {
    return new FieldRules(
        rules.stream()
            .filter(rule -> rule.collections.matcher(namespace.toString()).matches())
            .toList());
  }

  boolean isEmpty() {
    return rules.isEmpty();
  }

  /** Applies the rules to a whole document, in place. */
  void applyTo(BsonDocument document) {
    rules.forEach(rule -> rule.applyTo(document, 0));
  }

  /**
   * Applies the rules in place to an update's {@code updatedFields}, whose names are dotted paths.
   */
  void applyToChanges(BsonDocument changes) {
    for (Rule rule : rules) {
      for (Map.Entry<String, BsonValue> entry : List.copyOf(changes.entrySet())) {
        String name = entry.getKey();
        List<String> path = withoutIndexes(name);
        if (path.size() < rule.path.size()) {
          if (path.equals(rule.path.subList(0, path.size()))) {
            rule.applyTo(entry.getValue(), path.size());
          }
        } else if (rule.covers(path)) {
          changes.remove(name);
          String other = rule.renamed(name);
          if (other != null) {
            changes.put(other, entry.getValue());
          }
        }
      }
    }
  }

  /** Returns a field's dotted path after renaming; null if the field is excluded. */
  @Nullable String name(String field) {
    for (Rule rule : rules) {
      if (rule.covers(withoutIndexes(field))) {
        return rule.renamed(field);
      }
    }
    return field;
  }

  private static boolean isIndex(String part) {
    return !part.isEmpty() && part.chars().allMatch(c -> c >= '0' && c <= '9');
  }

  private static List<String> withoutIndexes(String name) {
    return DOT.splitAsStream(name).filter(part -> !isIndex(part)).toList();
  }

  /**
   * One excluded or renamed field.
   *
   * @param newName null if the field is excluded
   */
  private record Rule(Pattern collections, List<String> path, @Nullable String newName) {
    boolean covers(List<String> other) {
      return other.size() >= path.size() && path.equals(other.subList(0, path.size()));
    }

    /** Applies the rule to a value that the first {@code depth} parts of the path lead to. */
    void applyTo(BsonValue value, int depth) {
      if (value instanceof BsonArray array) {
        array.stream().filter(BsonValue::isDocument).forEach(each -> applyTo(each, depth));
      } else if (value instanceof BsonDocument document) {
        String name = path.get(depth);
        if (depth < path.size() - 1) {
          BsonValue inner = document.get(name);
          if (inner != null) {
            applyTo(inner, depth + 1);
          }
        } else {
          BsonValue old = document.remove(name);
          if (old != null && newName != null) {
            document.put(newName, old);
          }
        }
      }
    }

    @Nullable String renamed(String name) {
      if (newName == null) {
        return null;
      }
      String[] parts = DOT.split(name);
      int named = 0;
      for (int i = 0; i < parts.length; i++) {
        if (!isIndex(parts[i]) && ++named == path.size()) {
          parts[i] = newName;
        }
      }
      return String.join(".", parts);
    }
  }
}
