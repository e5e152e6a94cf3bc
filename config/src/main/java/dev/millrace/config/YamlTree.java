package dev.millrace.config;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.composer.Composer;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.ScannerException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;
import org.snakeyaml.engine.v2.schema.FailsafeSchema;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Reads the YAML of a configuration into the tree that {@link Section} walks. */
final class YamlTree {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final String MERGE = "<<";
  private static final int MAX_KEY_CHARACTERS = 1_024;

  /** Enough for a bundle of certificates. */
  private static final int MAX_VALUE_CHARACTERS = 1 << 20;

  private static final LoadSettings SETTINGS =
      LoadSettings.builder()
          // Each refill of the buffer copies the value that is being read.
          .setBufferSize(64 << 10)
          // The library's core schema would also merge. It puts merged keys last, but the order of
          // the keys in a filter or a sort matters.
          .setSchema(new FailsafeSchema())
          // CheckedParser limits the size of aliases instead of their number.
          .setMaxAliasesForCollections(Integer.MAX_VALUE)
          // The library's own refusal of such a key names no line.
          .setAllowNonScalarKeys(true)
          .build();

  private YamlTree() {}

  /**
   * @throws YamlException at the first mistake
   */
  static JsonNode read(String text) {
    if (compose(text).orElse(null) instanceof MappingNode root) {
      return mapping(root);
    }
    throw new YamlException("no YAML mapping", "a mapping with the key pipelines");
  }

  private static Optional<Node> compose(String text) {
    try {
      ParserImpl parser = new ParserImpl(SETTINGS, new StreamReader(SETTINGS, text));
      return new Composer(SETTINGS, new CheckedParser(parser)).getSingleNode();
    } catch (ScannerException e) {
      // The context is where the token begins. The scanner misses a closing quote only much later.
      throw YamlException.invalid(e.getContextMark().or(e::getProblemMark));
    } catch (MarkedYamlEngineException e) {
      throw YamlException.invalid(e.getProblemMark());
    } catch (ReaderException e) {
      long line = text.lines().takeWhile(StreamReader::isPrintable).count() + 1;
      throw new YamlException(
          "the control character U+%04X in line %d".formatted(e.getCodePoint(), line),
          ConfigProblem.VALID_YAML);
    } catch (YamlEngineException | NumberFormatException e) {
      // The scanner throws the latter if the eight digits of an escape exceed an int.
      throw YamlException.invalid(Optional.empty());
    }
  }

  private static JsonNode value(Node node) {
    return switch (node) {
      case MappingNode mapping -> mapping(mapping);
      case SequenceNode list ->
          NODES.arrayNode().addAll(list.getValue().stream().map(YamlTree::value).toList());
      default -> YamlScalar.of(scalar(node, "value", MAX_VALUE_CHARACTERS));
    };
  }

  private static ObjectNode mapping(MappingNode node) {
    ObjectNode mapping = NODES.objectNode();
    Set<String> written = new HashSet<>();
    for (NodeTuple entry : node.getValue()) {
      ScalarNode key = scalar(entry.getKeyNode(), "key", MAX_KEY_CHARACTERS);
      if (!written.add(key.getValue())) {
        throw YamlException.invalid(key.getStartMark());
      }
      JsonNode value = value(entry.getValueNode());
      if (key.isPlain() && key.getValue().equals(MERGE)) {
        merge(key, value, mapping);
      } else {
        mapping.set(key.getValue(), value);
      }
    }
    return mapping;
  }

  /** Adds the keys that are missing, from one mapping or a list of them. */
  private static void merge(Node key, JsonNode from, ObjectNode into) {
    for (JsonNode each : from.isArray() ? from.values() : List.of(from)) {
      if (!each.isObject()) {
        throw new YamlException(
            key.getStartMark(),
            "a value of << that cannot be merged",
            "a mapping, or a list of mappings");
      }
      each.forEachEntry(into::putIfAbsent);
    }
  }

  private static ScalarNode scalar(Node node, String role, int maxCharacters) {
    if (!(node instanceof ScalarNode scalar)) {
      throw YamlException.invalid(node.getStartMark());
    }
    int length = scalar.getValue().length();
    if (length > maxCharacters) {
      throw new YamlException(
          node.getStartMark(),
          "a %s of %,d characters".formatted(role, length),
          "at most %,d".formatted(maxCharacters));
    }
    return scalar;
  }
}
