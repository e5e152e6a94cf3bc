package dev.millrace.config;

import dev.millrace.internal.NumberRange;
import dev.millrace.settings.Values;
import dev.millrace.settings.Words;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The parser of a scalar value, from which a JSON Schema is derived. The schema may accept more
 * than the parser, but never less.
 *
 * @param expected what to write, as error messages say it
 */
record ValueRule(Function<String, ? extends Optional<?>> parser, String expected) {
  private static final String NUMBER = "^([-+]?[0-9.]+([eE][-+]?[0-9]+)?|0[ox][0-9a-fA-F]+)$";
  private static final Pattern WORD = Pattern.compile("\\b[a-zA-Z_]+\\b");

  /**
   * Returns the values of a choice. For another parser, returns the words in {@link #expected} that
   * it accepts, as suggestions for editors; none if it accepts any text.
   */
  List<String> words() {
    if (parser instanceof Words<?> choice) {
      return choice.constants().stream().map(it -> Words.plain(it.name())).toList();
    }
    return accepts("anything")
        ? List.of()
        : WORD.matcher(expected)
            .results()
            .map(MatchResult::group)
            .distinct()
            .filter(this::accepts)
            .toList();
  }

  private boolean accepts(String text) {
    return parser.apply(text).isPresent();
  }

  /** The schema of the value as it is written, without references to variables or files. */
  ObjectNode schema() {
    ObjectNode schema = JsonNodeFactory.instance.objectNode();
    ArrayNode types = schema.putArray("type").add("string");
    List<String> words = words();

    if (expected.equals(Values.TRUTH)) {
      types.add("boolean");
      return schema.put("pattern", anyCase(List.of("true", "false", "yes", "no", "on", "off")));
    }
    if (parser instanceof Words<?>) {
      schema.put("pattern", anyCase(words));
      if (words.stream().anyMatch(word -> Values.truth(word).isPresent())) {
        types.add("boolean");
      }
    } else if (expected.equals(Values.DURATION)) {
      schema.put("pattern", "^([0-9].*[A-Za-z]|[+]?[Pp].+)$");
    } else if (expected.equals(Values.BYTES)) {
      types.add("integer");
      schema.put("pattern", "^[0-9.]+\\s*([KMGTkmgt][Ii]?)?[Bb]?$|" + NUMBER).put("minimum", 1);
    } else if (parser instanceof NumberRange range) {
      types.add("integer");
      schema.put("pattern", NUMBER).put("minimum", range.from()).put("maximum", range.to());
    } else {
      types.add("number");
      if (accepts("true") || accepts("false")) {
        types.add("boolean");
      }
    }
    return schema;
  }

  /**
   * Builds a regular expression that ignores letter case, as {@link Words#plain} does. JSON Schema
   * has no flag for that.
   */
  static String anyCase(List<String> words) {
    return words.stream()
        .map(word ->
            Words.plain(word).chars().mapToObj(ValueRule::spellings).collect(Collectors.joining()))
        .collect(Collectors.joining("|", "^(", ")$"));
  }

  private static String spellings(int letter) {
    return letter == '_' ? "[_-]" : "[%c%c]".formatted(letter, Character.toUpperCase(letter));
  }
}
