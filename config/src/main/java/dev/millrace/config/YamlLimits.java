package dev.millrace.config;

import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** What a configuration file may contain. The limits are tested before a tree is built. */
final class YamlLimits {
  static final int MAX_LEVELS = 200;
  private static final int MAX_KEY_CHARACTERS = 1_024;

  /** Enough for a bundle of certificates. */
  private static final int MAX_VALUE_CHARACTERS = 1 << 20;

  /** The parser's buffer is large, because each refill copies the value that is being read. */
  private static final int BUFFER_CHARACTERS = 64 << 10;

  private YamlLimits() {}

  static LoadSettings settings() {
    return LoadSettings.builder().setBufferSize(BUFFER_CHARACTERS).build();
  }

  static YAMLMapper mapper() {
    return YAMLMapper.builder(YAMLFactory.builder().loadSettings(settings()).build())
        .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
        .build();
  }

  /**
   * Returns the first limit that the text exceeds.
   *
   * @throws tools.jackson.core.JacksonException if the text is not YAML
   */
  static Optional<ConfigProblem> exceeded(YAMLMapper mapper, String file, String text) {
    try (JsonParser parser = mapper.createParser(text)) {
      int levels = 0;
      for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
        levels += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
        if (levels > MAX_LEVELS) {
          return problem(file, parser, "too deep a nesting", "at most " + MAX_LEVELS + " levels");
        }
        boolean isKey = token == JsonToken.PROPERTY_NAME;
        int maxCharacters = isKey ? MAX_KEY_CHARACTERS : MAX_VALUE_CHARACTERS;
        if ((isKey || token == JsonToken.VALUE_STRING)
            && parser.getStringLength() > maxCharacters) {
          return problem(
              file,
              parser,
              "a %s of %,d characters".formatted(isKey ? "key" : "value", parser.getStringLength()),
              "at most %,d".formatted(maxCharacters));
        }
      }
      return Optional.empty();
    }
  }

  private static Optional<ConfigProblem> problem(
      String file, JsonParser at, String found, String expected) {
    return Optional.of(
        new ConfigProblem(
            file + ", line " + at.currentTokenLocation().getLineNr(), found, expected));
  }
}
