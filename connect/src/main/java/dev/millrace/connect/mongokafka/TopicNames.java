package dev.millrace.connect.mongokafka;

import dev.millrace.model.Namespace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Maps a namespace to the topic {@code prefix.database.collection.suffix}. The setting {@code
 * topic.namespace.map} can replace the part between prefix and suffix. Not thread-safe.
 */
final class TopicNames {
  private static final String ANY = "*";
  private static final Pattern VARIABLE = Pattern.compile("\\{([^{}]*)}");

  private final String separator;
  private final String prefix;
  private final String suffix;
  private final Map<String, String> byName = new HashMap<>();
  private final List<Rule> byPattern = new ArrayList<>();
  private final @Nullable String otherwise;
  private final Map<Namespace, String> known = new HashMap<>();

  /**
   * @param map the value of {@code topic.namespace.map}. Each key is a database, a {@code
   *     database.collection} name, a regular expression (with a leading slash), or {@code *}
   * @throws IllegalArgumentException with the reason, if the map is invalid
   */
  TopicNames(String prefix, String separator, String suffix, BsonDocument map) {
    this.separator = separator;
    this.prefix = prefix.isEmpty() ? "" : prefix + separator;
    this.suffix = suffix.isEmpty() ? "" : separator + suffix;
    String forAll = null;
    for (Map.Entry<String, BsonValue> entry : map.entrySet()) {
      String name = entry.getKey();
      if (!entry.getValue().isString()) {
        throw new IllegalArgumentException("the topic for \"" + name + "\" must be a text");
      }
      String topic = entry.getValue().asString().getValue();
      if (name.startsWith("/")) {
        checkVariables(topic);
        if (!topic.isEmpty()) {
          byPattern.add(new Rule(pattern(name.substring(1)), topic));
        }
      } else if (name.contains("/")) {
        throw new IllegalArgumentException(
            "\"" + name + "\" has a slash, which only the first character of a pattern may be");
      } else if (!topic.isEmpty()) {
        if (name.equals(ANY)) {
          forAll = topic;
        } else {
          byName.put(name, topic);
        }
      }
    }
    otherwise = forAll;
  }

  String of(Namespace namespace) {
    return known.computeIfAbsent(namespace, each -> prefix + middle(each) + suffix);
  }

  private String middle(Namespace namespace) {
    String collection = namespace.collection();
    String name = collection.isEmpty() ? namespace.database() : namespace.toString();
    String exact = byName.get(name);
    if (exact != null) {
      return exact;
    }
    String ofDatabase = byName.get(namespace.database());
    if (ofDatabase != null) {
      return joined(ofDatabase, collection);
    }
    for (Rule rule : byPattern) {
      if (rule.pattern.matcher(name).matches()) {
        return expanded(rule.topic, namespace);
      }
    }
    return otherwise != null ? otherwise : joined(namespace.database(), collection);
  }

  private String joined(String first, String collection) {
    return collection.isEmpty() ? first : first + separator + collection;
  }

  private String expanded(String topic, Namespace namespace) {
    return VARIABLE
        .matcher(topic)
        .replaceAll(variable -> Matcher.quoteReplacement(value(variable.group(1), namespace)));
  }

  private String value(String variable, Namespace namespace) {
    String collection = namespace.collection();
    return switch (variable) {
      case "db" -> namespace.database();
      case "sep" -> separator;
      case "coll" -> collection;
      case "sep_coll" -> collection.isEmpty() ? "" : separator + collection;
      case "coll_sep" -> collection.isEmpty() ? "" : collection + separator;
      case "sep_coll_sep" -> collection.isEmpty() ? "" : separator + collection + separator;
      default -> throw new IllegalArgumentException("{" + variable + "} is no variable");
    };
  }

  private void checkVariables(String topic) {
    expanded(topic, Namespace.NONE);
    if (VARIABLE.matcher(topic).replaceAll("").matches(".*[{}].*")) {
      throw new IllegalArgumentException("a bracket without its other half in \"" + topic + '"');
    }
  }

  private static Pattern pattern(String text) {
    try {
      return Pattern.compile(text);
    } catch (PatternSyntaxException e) {
      throw new IllegalArgumentException(
          "\"/" + text + "\" is no regular expression: " + e.getDescription(), e);
    }
  }

  private record Rule(Pattern pattern, String topic) {}
}
