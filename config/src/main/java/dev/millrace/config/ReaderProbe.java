package dev.millrace.config;

import dev.millrace.settings.Secret;
import dev.millrace.targets.TargetContext;
import dev.millrace.targets.TargetType;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Discovers all configuration keys. It runs the code that reads the configuration on generated
 * samples, and records in an {@code Outline} (a tree of keys) which keys that code asks for.
 *
 * <p>Some keys are read only if the value of another key is a mapping, a list or a certain word. So
 * this class gives each discovered key a value in each of these forms.
 */
final class ReaderProbe {
  /** A sample key for mappings whose keys the user chooses, such as collection names. */
  static final String ANY_KEY = "any_key";

  private final ObjectNode sample;
  private final Consumer<Section> reader;

  /** The path of the one key whose value is not varied, such as {@code .type}. */
  private final String fixedKey;

  private final Outline rootOutline = new Outline();

  private ReaderProbe(ObjectNode sample, String fixedKey, Consumer<Section> reader) {
    this.sample = sample;
    this.fixedKey = fixedKey;
    this.reader = reader;
  }

  /** Discovers the keys of the whole file, except those under {@code sink}. */
  static Outline ofFile() {
    return new ReaderProbe(
            JsonNodeFactory.instance.objectNode(),
            ".pipelines.sink",
            root -> new FileReader(Map.of()).read(root))
        .outline();
  }

  /** Discovers the keys under {@code sink} for this type of target. */
  static Outline of(TargetType type) {
    TargetContext pipeline =
        new TargetContext("sample", new Secret("mongodb://localhost/sample"), false);
    return new ReaderProbe(
            JsonNodeFactory.instance.objectNode().put("type", type.name()),
            ".type",
            sink -> new TargetReader(sink, pipeline).read())
        .outline();
  }

  private Outline outline() {
    read();
    explore("", sample, rootOutline);
    return rootOutline;
  }

  private void explore(String path, ObjectNode mapping, Outline outline) {
    if (outline.takesAnyKey) {
      outline.key(ANY_KEY);
    }
    // Iterate by index, because each attempt can discover further keys.
    for (int i = 0; i < outline.keys.size(); i++) {
      String key = List.copyOf(outline.keys.keySet()).get(i);
      String inner = path + "." + key;
      if (!inner.equals(fixedKey)) {
        tryForms(inner, mapping, key, outline.key(key));
        mapping.remove(key);
      }
    }
  }

  private void tryForms(String path, ObjectNode parent, String key, Outline place) {
    parent.put(key, "");
    read();
    for (String word : place.value == null ? List.<String>of() : place.value.words()) {
      parent.put(key, word);
      read();
    }
    ObjectNode mapping = parent.putObject(key);
    read();
    explore(path, mapping, place);
    ObjectNode element = parent.putArray(key).addObject();
    read();
    if (place.element != null) {
      explore(path, element, place.element);
    }
  }

  private void read() {
    reader.accept(
        new Section("", sample, new Problems(), new VariableReferences(Map.of()), rootOutline));
  }
}
