package dev.millrace.tap;

import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Explains why a file is not JSON. It quotes neither the file nor the parser, because either can
 * show a password.
 */
public final class JsonMistakes {
  /**
   * @param feature makes the parser accept the mistake
   */
  private record Mistake(JsonReadFeature feature, String explanation) {}

  private static final String COMMENT = "JSON allows no comments; remove this one";
  private static final List<Mistake> MISTAKES =
      List.of(
          new Mistake(
              JsonReadFeature.ALLOW_TRAILING_COMMA,
              "a trailing comma; remove the comma before the closing bracket"),
          new Mistake(JsonReadFeature.ALLOW_JAVA_COMMENTS, COMMENT),
          new Mistake(JsonReadFeature.ALLOW_YAML_COMMENTS, COMMENT),
          new Mistake(JsonReadFeature.ALLOW_SINGLE_QUOTES, "single quotes; write double quotes"),
          new Mistake(
              JsonReadFeature.ALLOW_UNQUOTED_PROPERTY_NAMES,
              "a key without quotes; put it in double quotes"),
          new Mistake(
              JsonReadFeature.ALLOW_BACKSLASH_ESCAPING_ANY_CHARACTER,
              "a single backslash in a text; write two"),
          new Mistake(
              JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS,
              "a line break or a tab in a text; add the closing quote, or write \\n or \\t"));

  private JsonMistakes() {}

  /**
   * @param error what the parser has thrown for this text
   */
  public static String explain(String text, JacksonException error) {
    String cause =
        MISTAKES.stream()
            .filter(it -> getsFurther(it.feature(), text, error))
            .map(Mistake::explanation)
            .findFirst()
            .orElseGet(() -> otherCause(error.getOriginalMessage()));
    return "invalid JSON at line %d, column %d: %s"
        .formatted(error.getLocation().getLineNr(), error.getLocation().getColumnNr(), cause);
  }

  private static boolean getsFurther(JsonReadFeature feature, String text, JacksonException error) {
    try {
      JsonMapper.builder().enable(feature).build().readTree(text);
      return true;
    } catch (JacksonException later) {
      return later.getLocation() == null
          || later.getLocation().getCharOffset() > error.getLocation().getCharOffset();
    }
  }

  private static String otherCause(String message) {
    if (message.startsWith("Unexpected end-of-input")) {
      return "the file ends too early; add the missing brackets, or write the file again";
    }
    if (message.startsWith("Unrecognized token")) {
      return "a word without quotes; write true, false or null in lower case, and other words in double quotes";
    }
    if (message.matches("(?s)Unexpected character \\('[“”„‘’].*")) {
      return "typographic quotes; write plain double quotes";
    }
    return message.contains("was expecting comma")
        ? "a comma is missing, or a quote in a text lacks its backslash"
        : "an unexpected character; correct it";
  }
}
