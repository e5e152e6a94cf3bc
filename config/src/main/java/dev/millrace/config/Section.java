package dev.millrace.config;

import dev.millrace.model.Nearest;
import dev.millrace.settings.IgnoredSetting;
import dev.millrace.settings.Passwords;
import dev.millrace.settings.Setting;
import dev.millrace.settings.Settings;
import dev.millrace.settings.Values;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * One mapping of the configuration file. The caller reads every key that it supports; {@code
 * finish} then reports all other keys as unknown.
 */
final class Section implements Settings {
  private static final String FILE = "file";

  private final String path;
  private final @Nullable JsonNode node;
  private final Problems problems;
  private final VariableReferences references;

  /** The keys that the caller has asked for, and so supports. */
  private final Set<String> known = new LinkedHashSet<>();

  /** The required keys that were reported as missing. */
  private final Set<String> missed = new HashSet<>();

  /** Records which keys are read, and how. The JSON Schema is generated from it. */
  private final Outline outline;

  private final FileValues files;

  /**
   * @param path the path of this mapping; empty for the whole file
   * @param node null if the mapping is absent, which counts as empty
   */
  Section(String path, @Nullable JsonNode node, Problems problems, VariableReferences references) {
    this(path, node, problems, references, new Outline());
  }

  /**
   * @param outline records which keys are read, for the JSON Schema
   */
  Section(
      String path,
      @Nullable JsonNode node,
      Problems problems,
      VariableReferences references,
      Outline outline) {
    this(path, node, problems, references, outline, new FileValues());
  }

  private Section(
      String path,
      @Nullable JsonNode node,
      Problems problems,
      VariableReferences references,
      Outline outline,
      FileValues files) {
    outline.isMapping = true;
    this.files = files;
    this.outline = outline;
    this.path = path;
    this.node = node;
    this.problems = problems;
    this.references = references;
  }

  /** The values of a pipeline's settings that were read through {@code {file: PATH}} so far. */
  FileValues files() {
    return files;
  }

  /** Returns a fresh copy of this mapping, so that it can be read again. */
  Section again(FileValues values, Problems found) {
    return new Section(path, node, found, references, new Outline(), values);
  }

  /**
   * Lists all scalar values in a pipeline's mapping, including nested ones, for a digest of its
   * configuration. Call it after reading the keys, because only that shows which values are secret.
   */
  List<PipelineDigester.Value> scalars() {
    List<PipelineDigester.Value> all = new ArrayList<>();
    if (node != null) {
      addScalars("", node, outline, all);
    }
    return all;
  }

  private void addScalars(
      String key, JsonNode at, Outline known, List<PipelineDigester.Value> all) {
    FileValues.Value fromFile = namesFile(at) ? files.all().get(key) : null;
    if (fromFile != null) {
      String text = Values.stripped(fromFile.text().reveal());
      all.add(new PipelineDigester.Value(key, at.toString(), text, known.isSecret));
    } else if (at.isObject()) {
      for (String name : at.propertyNames()) {
        // A mapping under a secret key can only be {file: PATH}. Treat that path as secret too.
        Outline inner = known.keys.getOrDefault(name, known.isSecret ? known : new Outline());
        addScalars(key.isEmpty() ? name : key + "." + name, at.get(name), inner, all);
      }
    } else if (at.isArray()) {
      for (int i = 0; i < at.size(); i++) {
        addScalars(key + "[" + i + "]", at.get(i), known, all);
      }
    } else {
      String written = at.asString("");
      String text =
          references.resolve(written) instanceof VariableReferences.Resolved.Text resolved
              ? Values.stripped(resolved.text())
              : written;
      all.add(new PipelineDigester.Value(key, written, text, known.isSecret));
    }
  }

  /** Whether the file has this mapping. */
  boolean isPresent() {
    return node != null;
  }

  @Override
  public boolean has(String key) {
    known.add(key);
    outline.key(key);
    return hasUnoffered(key);
  }

  /** As {@code has}, but keeps the key out of the JSON Schema and of suggestions in messages. */
  @Override
  public boolean hasUnoffered(String key) {
    return node != null && node.has(key);
  }

  @Override
  public boolean isMapping(String key) {
    return has(key) && child(key).isObject();
  }

  boolean isList(String key) {
    return has(key) && child(key).isArray();
  }

  /** Whether the key is written without a value. */
  boolean isBlank(String key) {
    return has(key) && YamlScalar.meansNull(child(key));
  }

  String path(String key) {
    return (path.isEmpty() ? "" : path + ".") + Passwords.hidden(key);
  }

  @Override
  public void fault(String key, String found, String expected) {
    if (!hasUnoffered(key)) {
      missed.add(key);
    }
    problems.add(path(key), found, expected);
  }

  /** Whether any error was found so far, here or in another section. */
  boolean hasErrorsInFile() {
    return !problems.found().isEmpty();
  }

  @Override
  public void ignored(String key, IgnoredSetting why) {
    if (node != null && node.has(key)) {
      problems.warn(why.at(path(key)));
    }
  }

  @Override
  public void warnOfUnknownKeys() {
    IgnoredSetting unknown =
        IgnoredSetting.because(
            "Millrace does not know this key", "Use one of " + String.join(", ", known));
    if (node != null) {
      node.propertyNames().stream()
          .filter(key -> !known.contains(key))
          .forEach(key -> ignored(key, unknown));
    }
  }

  @Override
  public <T> Optional<T> find(Setting<T> setting) {
    outline.key(setting.key()).setting = setting;
    return Settings.super.find(setting);
  }

  /** Parses a string, number or boolean. */
  @Override
  public <T> Optional<T> value(String key, Function<String, Optional<T>> parser, String expected) {
    outline.key(key).value = new ValueRule(parser, expected);
    return has(key) ? scalar(path(key), child(key), false, parser, expected) : Optional.empty();
  }

  <T> Optional<T> required(String key, Function<String, Optional<T>> parser, String expected) {
    if (!has(key)) {
      fault(key, "nothing", expected);
    }
    return value(key, parser, expected);
  }

  Optional<String> text(String key, String expected) {
    return value(key, t -> Optional.of(t).filter(x -> !x.isBlank()), expected);
  }

  /** As {@link #value}, but messages never show the configured value. */
  @Override
  public <T> Optional<T> secret(String key, Function<String, Optional<T>> parser, String expected) {
    outline.key(key).value = new ValueRule(parser, expected);
    outline.key(key).isSecret = true;
    return has(key) ? scalar(path(key), child(key), true, parser, expected) : Optional.empty();
  }

  /**
   * Reads a YAML list or a comma-separated string. An absent key gives an empty list, but an
   * explicitly empty one is an error.
   */
  @Override
  public <T> List<T> list(
      String key, boolean secret, Function<String, Optional<T>> parser, String expected) {
    outline.key(key).value = new ValueRule(parser, expected);
    outline.key(key).isListOfValues = true;
    outline.key(key).isSecret = secret;
    List<T> values = new ArrayList<>();
    if (!has(key)) {
      return values;
    }
    JsonNode child = child(key);
    if (child.isArray()) {
      int i = 0;
      for (JsonNode element : child.values()) {
        scalar(path(key) + "[" + i++ + "]", element, secret, parser, expected)
            .ifPresent(values::add);
      }
      if (i == 0) {
        fault(key, "an empty list", expected);
      }
      return values;
    }
    BiConsumer<String, String> fault = (found, wanted) -> fault(key, found, wanted);
    return scalar(path(key), child, secret, Optional::of, expected)
        .map(it -> AddressMistakes.parseList(it, secret, namesFile(child), parser, expected, fault))
        .orElse(values);
  }

  /** As {@link #list}, but passes each element that is a mapping to {@code ofMapping}. */
  <T> List<T> listWithMappings(
      String key,
      Function<String, Optional<T>> parser,
      String expected,
      Consumer<Section> ofMapping) {
    if (!isList(key) || child(key).valueStream().noneMatch(JsonNode::isObject)) {
      return list(key, false, parser, expected);
    }
    List<T> values = new ArrayList<>();
    int i = 0;
    for (JsonNode element : child(key).values()) {
      String at = path(key) + "[" + i++ + "]";
      if (element.isObject() && !namesFile(element)) {
        ofMapping.accept(
            new Section(at, element, problems, references, outline.key(key).element()));
      } else {
        scalar(at, element, false, parser, expected).ifPresent(values::add);
      }
    }
    return values;
  }

  /** As {@link #json}, for a list. */
  Optional<String> jsonList(String key) {
    outline.key(key).isAnyList = true;
    return isList(key)
        ? Optional.of(YamlScalar.extendedJson(child(key)).toString())
        : Optional.empty();
  }

  /** Returns a mapping as Extended JSON, without resolving references to variables. */
  Optional<String> json(String key) {
    outline.key(key).isMapping = true;
    return isMapping(key)
        ? Optional.of(YamlScalar.extendedJson(child(key)).toString())
        : Optional.empty();
  }

  /** Returns a nested mapping. A key without a value counts as absent. */
  @Override
  public Section section(String key) {
    JsonNode child = has(key) ? child(key) : null;
    if (child != null && !child.isObject()) {
      if (!YamlScalar.meansNull(child)) {
        fault(key, shown(child), "a mapping");
      }
      child = null;
    }
    return new Section(path(key), child, problems, references, outline.key(key), files);
  }

  /** Returns all keys, for a mapping whose keys the user chooses. */
  @Override
  public Collection<String> keys() {
    outline.takesAnyKey = true;
    return node == null ? List.of() : node.propertyNames();
  }

  /** A list of mappings. */
  List<Section> sections(String key) {
    List<Section> sections = new ArrayList<>();
    if (!has(key) || !child(key).isArray()) {
      if (has(key)) {
        fault(key, shown(child(key)), "a list of mappings");
      }
      return sections;
    }
    int i = 0;
    for (JsonNode element : child(key).values()) {
      String at = path(key) + "[" + i++ + "]";
      if (element.isObject()) {
        sections.add(new Section(at, element, problems, references, outline.key(key).element()));
      } else {
        problems.add(at, shown(element), "a mapping");
      }
    }
    return sections;
  }

  /**
   * Reports each key that was never read as an error.
   *
   * @param elsewhere the keys of other target types, which get a more specific message
   */
  void finish(Collection<String> elsewhere) {
    if (node == null) {
      return;
    }
    Set<String> foundOrMissed = new HashSet<>(missed);
    foundOrMissed.addAll(node.propertyNames());
    outline.finished(foundOrMissed);
    for (String key : node.propertyNames()) {
      if (known.contains(key) || problems.isFull()) {
        continue;
      }
      String all = "one of " + known.stream().sorted().collect(Collectors.joining(", "));
      if (elsewhere.contains(key)) {
        fault(key, "a key that this type does not have", all);
        continue;
      }
      fault(
          key,
          "an unknown key",
          Nearest.to(key, known).map(near -> near + " (did you mean this key?)").orElse(all));
    }
  }

  @Override
  public void finish() {
    finish(List.of());
  }

  private <T> Optional<T> scalar(
      String at,
      JsonNode child,
      boolean secret,
      Function<String, Optional<T>> parser,
      String expected) {
    if (namesFile(child)) {
      return file(at, child).flatMap(file -> fromFile(at, file, parser, expected));
    }
    if (!child.isValueNode() || child.isNull()) {
      problems.add(at, shown(child), expected);
      return Optional.empty();
    }
    String raw = child.asString();
    return switch (references.resolve(raw)) {
      case VariableReferences.Resolved.Unset unset -> {
        problems.add(
            at,
            "a reference to environment variable " + unset.name() + ", which is not set",
            "a value for this variable, or a default: ${" + unset.name() + ":…}");
        yield Optional.empty();
      }
      case VariableReferences.Resolved.Text text -> {
        String stripped = Values.stripped(text.text());
        if (SavedText.isInTypographicQuotes(stripped)) {
          problems.add(at, "a value in typographic quotation marks", "\" or ' around the value");
          yield Optional.empty();
        }
        Optional<T> value = parser.apply(stripped);
        if (value.isEmpty()) {
          // Show the reference to a variable, not its value, which may be a misplaced secret.
          problems.add(
              at, secret ? AddressMistakes.describe(stripped, parser) : quoted(raw), expected);
        }
        yield value;
      }
    };
  }

  /** The file that has the value of this key; empty if the configuration itself has it. */
  Optional<Path> fileOf(String key) {
    return has(key) && namesFile(child(key)) ? file(path(key), child(key)) : Optional.empty();
  }

  /** {@code {file: PATH}} can stand for any single value. */
  private static boolean namesFile(JsonNode value) {
    return value.isObject() && value.size() == 1 && value.path(FILE).isValueNode();
  }

  private Optional<Path> file(String at, JsonNode reference) {
    return scalar(at + "." + FILE, reference.get(FILE), true, Values::path, Values.PATH);
  }

  private <T> Optional<T> fromFile(
      String at, Path file, Function<String, Optional<T>> parser, String expected) {
    Optional<String> text = files.read(at, file, (found, fix) -> problems.add(at, found, fix));
    // Keep the spaces around a password, and trim all other values.
    Optional<T> value =
        text.map(it -> at.endsWith("password") ? it : Values.stripped(it)).flatMap(parser);
    if (text.isPresent() && value.isEmpty()) {
      problems.add(
          at,
          AddressMistakes.describe(Values.stripped(text.get()), parser) + " in " + file,
          expected);
    }
    return value;
  }

  private JsonNode child(String key) {
    if (node == null) {
      throw new IllegalStateException("asked for a key of an absent mapping");
    }
    return node.get(key);
  }

  private static String shown(JsonNode node) {
    return switch (node.getNodeType()) {
      case OBJECT -> "a mapping";
      case ARRAY -> "a list";
      case NULL, MISSING -> "nothing";
      default -> "a single value";
    };
  }

  static String quoted(String value) {
    String text = Passwords.hidden(value);
    return '"' + (text.length() > 60 ? text.substring(0, 60) + "…" : text) + '"';
  }
}
