package dev.millrace.config;

import java.util.Optional;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;

/**
 * Finds the tags that Jackson would drop. It reads {@code !ENV TOKEN} as the text {@code TOKEN},
 * and the password {@code !abc} as an empty one.
 */
final class YamlTags {
  static final String FOUND =
      "a YAML tag (a word that begins with !) that Millrace does not support";
  static final String EXPECTED =
      "\"${NAME}\" for an environment variable, or {file: PATH} for a value in a file; put a text that begins with ! in quotes";

  /** The standard YAML tags, which are harmless because they only state a value's type. */
  private static final Pattern STANDARD =
      Pattern.compile("tag:yaml\\.org,2002:(str|int|float|bool|null|timestamp|map|seq|merge)");

  private YamlTags() {}

  static boolean hasUnsupported(Event event) {
    Optional<String> tag =
        switch (event) {
          // A lone ! before a quoted value marks it as a string. Before an unquoted one, the user
          // may have meant it as part of the value.
          case ScalarEvent scalar ->
              scalar.getTag().filter(it -> scalar.isPlain() || !it.equals("!"));
          case CollectionStartEvent collection -> collection.getTag();
          default -> Optional.empty();
        };
    return tag.filter(it -> !STANDARD.matcher(it).matches()).isPresent();
  }
}
