package dev.millrace.tap;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The rules that Meltano will apply to the discovered catalog. It passes them in the environment,
 * and discovers at each run. So discovery reads many documents only if a rule depends on the list
 * of fields. A run applies the exclusions to the fields that discovery has missed.
 */
public final class MeltanoSelection {
  private static final Pattern END_OF_STREAM = Pattern.compile("(?<!\\\\)\\.");
  private static final Pattern WILDCARD = Pattern.compile("[*?\\[]");

  /** Without Meltano, the user may select any field of any stream later. */
  static final MeltanoSelection UNKNOWN =
      new MeltanoSelection(List.of(Rule.of("*.*")), List.of("*"));

  private final List<Rule> rules;

  /** The patterns of the streams for whose fields {@code metadata} has rules. */
  private final List<String> withFieldMetadata;

  /** An entry of {@code select}. One without a path means {@code STREAM.*}. */
  private record Rule(boolean excludes, String streams, List<String> path) {
    static Rule of(String text) {
      boolean excludes = text.startsWith("!");
      String[] parts = END_OF_STREAM.split(text.substring(excludes ? 1 : 0), 2);
      String path = parts.length > 1 && !parts[1].isEmpty() ? parts[1] : FieldSelection.OTHERS;
      return new Rule(excludes, parts[0].replace("\\.", "."), List.of(path.split("\\.", -1)));
    }

    boolean isAboutFields() {
      return !path.equals(List.of(FieldSelection.OTHERS));
    }

    boolean namesOneField() {
      int names = path.size() - (path.getLast().equals(FieldSelection.OTHERS) ? 1 : 0);
      return isAboutFields() && path.stream().limit(names).noneMatch(WILDCARD.asPredicate());
    }
  }

  private MeltanoSelection(List<Rule> rules, List<String> withFieldMetadata) {
    this.rules = rules;
    this.withFieldMetadata = withFieldMetadata;
  }

  public static MeltanoSelection in(Map<String, String> environment) {
    try {
      JsonMapper mapper = JsonMapper.shared();
      JsonNode select = mapper.readTree(environment.getOrDefault("MELTANO_EXTRACT__SELECT", "{}"));
      if (!select.isArray()) {
        return UNKNOWN;
      }
      return new MeltanoSelection(
          select.valueStream().map(it -> Rule.of(it.asString())).toList(),
          withFieldRules(
              mapper.readTree(environment.getOrDefault("MELTANO_EXTRACT__METADATA", "{}"))));
    } catch (JacksonException e) {
      return UNKNOWN;
    }
  }

  /** A key can be nested or dotted. The path of a field's rule is {@code STREAM.FIELD.KEY}. */
  private static List<String> withFieldRules(JsonNode metadata) {
    List<String> streams = new ArrayList<>();
    metadata.forEachEntry((key, own) -> {
      if (key.contains(".")
          || own.propertyStream()
              .anyMatch(it -> it.getValue().isObject() || it.getKey().endsWith(".selected"))) {
        streams.add(key.split("\\.", -1)[0]);
      }
    });
    return streams;
  }

  /** Whether a field that discovery misses can change what the target gets of this stream. */
  boolean dependsOnFields(String stream) {
    List<Rule> own = rulesOf(stream);
    return withFieldMetadata.stream().anyMatch(it -> matches(it, stream))
        || (own.stream().anyMatch(it -> !it.excludes())
            && own.stream().anyMatch(Rule::isAboutFields));
  }

  /** The paths that rules name in this stream. Only the last name can be a wildcard, {@code *}. */
  List<List<String>> namedFields(String stream) {
    return rulesOf(stream).stream().filter(Rule::namesOneField).map(Rule::path).toList();
  }

  /** The paths that rules exclude from this stream. Their names can have wildcards. */
  List<List<String>> excludedFields(String stream) {
    return rulesOf(stream).stream()
        .filter(it -> it.excludes() && it.isAboutFields())
        .map(Rule::path)
        .toList();
  }

  private List<Rule> rulesOf(String stream) {
    return rules.stream().filter(it -> matches(it.streams(), stream)).toList();
  }

  private static boolean matches(String pattern, String stream) {
    return ShellPattern.of(pattern).matcher(stream).matches();
  }
}
