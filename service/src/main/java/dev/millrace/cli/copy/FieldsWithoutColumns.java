package dev.millrace.cli.copy;

import dev.millrace.cli.common.FieldArgument;
import dev.millrace.config.PipelineConfig;
import dev.millrace.internal.advice.Shell;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.PrivateFields.Treatment;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.FieldRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Warns that {@code exclude} and {@code include} choose only columns. Users take them for a way to
 * keep a field out of the target.
 */
final class FieldsWithoutColumns {
  private final List<Field> privateFields;

  private FieldsWithoutColumns(List<Field> privateFields) {
    this.privateFields = privateFields;
  }

  /** Returns the warnings for the settings that apply to one of these collections. */
  static List<Finding> warnings(PipelineConfig pipeline, Set<Namespace> collections) {
    ColumnRules all =
        pipeline.target().parts().columns().map(it -> it.options().rules()).orElse(null);
    if (all == null) {
      return List.of();
    }
    Map<String, FieldRules> named = all.named();
    Map<String, String> patterns =
        named.keySet().stream().collect(Collectors.toMap(Function.identity(), Function.identity()));
    Map<String, List<Namespace>> byPattern = new TreeMap<>();
    for (Namespace name : collections) {
      ColumnRules.longestMatch(patterns, name)
          .ifPresent(it -> byPattern.computeIfAbsent(it, any -> new ArrayList<>()).add(name));
    }
    FieldsWithoutColumns fields =
        new FieldsWithoutColumns(pipeline.source().privateFields().fields());
    List<Finding> warnings = new ArrayList<>();
    byPattern.forEach((pattern, names) -> {
      FieldRules rules = all.of(names.getFirst());
      List<Field> readable = fields.readable(pattern, rules.exclude(), names);
      if (!readable.isEmpty()) {
        warnings.add(ofExcluded(pattern, readable));
      }
      if (!rules.include().isEmpty()) {
        warnings.add(ofIncluded(pattern));
      }
    });
    return warnings;
  }

  /** Returns rules that would remove the excluded fields which are not private yet. */
  private List<Field> readable(String pattern, List<String> excluded, List<Namespace> names) {
    return excluded.stream()
        .map(it -> String.join(".", FieldRules.steps(it)))
        .filter(Field::isPath)
        .filter(path -> !names.stream().allMatch(it -> isPrivate(it, path)))
        .map(path -> new Field(pattern, path, Treatment.EXCLUDE))
        .toList();
  }

  private boolean isPrivate(Namespace name, String path) {
    return SecretFields.isHidden(privateFields, name, path);
  }

  private static Finding ofExcluded(String pattern, List<Field> readable) {
    return Warning.of(
            CopyCodes.IN_DOCUMENT,
            "anyone who can read the target can still read {field} of {collection} in the column `document`, because `exclude` removes only columns",
            readable.stream().map(Field::path).collect(Collectors.joining(", ")),
            pattern)
        .advice(
            "To keep the values out of the target, add {}, or name the fields in --mask or --hash",
            FieldArgument.options(readable))
        .risk(Warning.Risk.EXPOSES)
        .finding();
  }

  private static Finding ofIncluded(String pattern) {
    return Warning.of(
            CopyCodes.IN_DOCUMENT,
            "anyone who can read the target can read the other fields of {collection} in the column `document`, because `include` chooses only columns",
            pattern)
        .advice(
            "To keep a field out of the target, name it in --omit, --mask or --hash, as in --omit {}",
            Shell.word(pattern + ":password"))
        .risk(Warning.Risk.EXPOSES)
        .finding();
  }
}
