package dev.millrace.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes the configuration file of one or more pipelines. Each secret becomes a reference to an
 * environment variable.
 *
 * <p>A key is a path of up to three parts, such as {@code sink.tls.ca}. The third may contain dots.
 */
public final class ConfigDraft {
  private static final int LEVELS = 3;
  private static final Pattern PLAIN =
      Pattern.compile("(?!(null|true|false|yes|no|on|off)$)[a-z][a-z0-9_.-]+");

  private final Map<String, String> environment;
  private final Map<String, String> missingVariables = new LinkedHashMap<>();
  private final List<Node> pipelines = new ArrayList<>(List.of(new Node()));

  /** A node of the YAML tree: either a value or a mapping. */
  private static final class Node {
    final Map<String, Node> keys = new LinkedHashMap<>();
    String value = "";
  }

  public ConfigDraft(Map<String, String> environment) {
    this.environment = new TreeMap<>(environment);
  }

  /** Begins another pipeline, which gets all keys that are set from here on. */
  public void addPipeline() {
    pipelines.add(new Node());
  }

  public void set(String key, String value) {
    put(key, literal(value));
  }

  /** Sets a key to a list, unless the list is empty. */
  public void set(String key, List<String> values) {
    set(partsOf(key), values);
  }

  /** As {@link #set(String, List)}, for a key of any depth, whose parts may contain dots. */
  public void set(List<String> key, List<String> values) {
    if (!values.isEmpty()) {
      put(
          key,
          values.stream().map(ConfigDraft::literal).collect(Collectors.joining(", ", "[", "]")));
    }
  }

  /** Sets a key to a mapping in YAML's braces. It becomes one line, so it cannot set other keys. */
  public void setMapping(String key, String yaml) {
    put(key, VariableReferences.escape(yaml).replaceAll("\\R", " "));
  }

  /**
   * Sets a key to a reference to an environment variable. It uses a variable that already has this
   * secret, and otherwise one that is unset.
   *
   * @param preferred the text from which the name of a new variable is derived
   */
  public void setSecret(String key, String value, String preferred) {
    String wanted = preferred.toUpperCase(Locale.ROOT).replaceAll("\\W", "_");
    String variable =
        Stream.concat(Stream.of(wanted), environment.keySet().stream())
            .filter(it -> it.matches("[A-Za-z]\\w*") && value.equals(environment.get(it)))
            .findFirst()
            .orElseGet(() -> unused(wanted));
    if (environment.put(variable, value) == null) {
      missingVariables.put(variable, key);
    }
    setVariable(key, variable);
  }

  /** Sets a key to a reference to this environment variable. */
  public void setVariable(String key, String variable) {
    put(key, quoted("${" + variable + "}"));
  }

  private String unused(String variable) {
    return environment.containsKey(variable) ? unused("MILLRACE_" + variable) : variable;
  }

  /** The variables that a user of the file must still set, each with its key. */
  public Map<String, String> missingVariables() {
    return Collections.unmodifiableMap(missingVariables);
  }

  public String text() {
    return pipelines.stream()
        .map(it -> "  - " + mapping(it).indent(4).stripLeading())
        .collect(Collectors.joining("", "pipelines:\n", ""));
  }

  /** Parses the draft as if the user had set all its variables. */
  public ConfigResult read() {
    return new FileReader(environment).read(Path.of("the arguments"), Optional.of(text()));
  }

  private static List<String> partsOf(String key) {
    return List.of(key.split("\\.", LEVELS));
  }

  private void put(String key, String yaml) {
    put(partsOf(key), yaml);
  }

  private void put(List<String> key, String yaml) {
    Node node = pipelines.getLast();
    for (String part : key) {
      node.value = "";
      node = node.keys.computeIfAbsent(part, any -> new Node());
    }
    node.keys.clear();
    node.value = " " + yaml;
  }

  private static String mapping(Node parent) {
    StringBuilder text = new StringBuilder();
    parent.keys.forEach((key, node) ->
        text.append(quoted(key))
            .append(':')
            .append(node.value)
            .append('\n')
            .append(mapping(node).indent(2)));
    return text.toString();
  }

  private static String literal(String value) {
    return quoted(VariableReferences.escape(value));
  }

  private static String quoted(String text) {
    return PLAIN.matcher(text).matches()
        ? text
        : text.codePoints()
            .mapToObj(ConfigDraft::escaped)
            .collect(Collectors.joining("", "\"", "\""));
  }

  private static String escaped(int character) {
    if (character == '"' || character == '\\') {
      return "\\" + Character.toString(character);
    }
    boolean isVisible = (character >= ' ' && character <= '~') || Character.isLetter(character);
    return isVisible ? Character.toString(character) : "\\U%08X".formatted(character);
  }
}
