package dev.millrace.cli.tables;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.model.Namespace;
import dev.millrace.table.Cell;
import dev.millrace.table.ColumnAdvice;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.writer.columns.PlaceholderTexts;
import dev.millrace.writer.columns.TextValues;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Counts the types of a field's values, and chooses the type that its column needs. */
final class FieldCensus {
  private static final Set<ColumnType> TEXTS = Set.of(ColumnType.TEXT, ColumnType.OBJECT_ID);

  private final Namespace namespace;
  private final String path;
  private final boolean readsText;
  private final Map<ColumnType, Long> values = new EnumMap<>(ColumnType.class);

  /** The types that would lack a value other than a placeholder, such as "n/a". */
  private final Set<ColumnType> lacking = EnumSet.noneOf(ColumnType.class);

  private long placeholders;

  /**
   * @param readsText whether the target's number and time columns read text
   */
  FieldCensus(Namespace namespace, String path, boolean readsText) {
    this.namespace = namespace;
    this.path = path;
    this.readsText = readsText && !FieldRules.steps(path).getFirst().equals(FieldRules.ID);
  }

  Namespace namespace() {
    return namespace;
  }

  String path() {
    return path;
  }

  void add(Cell value) {
    values.merge(value.type(), 1L, Long::sum);
    if (readsText
        && value.type() == ColumnType.TEXT
        && value.value() != null
        && PlaceholderTexts.isOne(value.value().toString())) {
      placeholders++;
      return;
    }
    for (ColumnType type : ColumnType.values()) {
      if (!lacking.contains(type)
          && !type.accepts(value.type())
          && !(readsText && TextValues.readsAs(value, type))) {
        lacking.add(type);
      }
    }
  }

  boolean isEmpty() {
    return values.isEmpty();
  }

  boolean hasOnlyText() {
    return TEXTS.containsAll(values.keySet());
  }

  boolean hasOnly(ColumnType type) {
    return type == ColumnType.TEXT ? hasOnlyText() : values.keySet().equals(Set.of(type));
  }

  /** Returns the type that the values have, apart from text that reads as it, and placeholders. */
  ColumnType onlyType() {
    List<ColumnType> others = values.keySet().stream().filter(it -> it != ColumnType.TEXT).toList();
    if (values.size() == 1 && placeholders == values.getOrDefault(ColumnType.TEXT, -1L)) {
      throw refusal("these are only placeholders");
    }
    if (values.size() == 1) {
      return values.keySet().iterator().next();
    }
    if (hasOnlyText()) {
      return ColumnType.TEXT;
    }
    // JSON holds everything, so it would hide that objects and real text disagree.
    boolean hasRealText = values.getOrDefault(ColumnType.TEXT, 0L) > placeholders;
    if (others.size() > 1
        || lacking.contains(others.getFirst())
        || (hasRealText && others.contains(ColumnType.JSON))) {
      throw refusal("its documents do not agree on a type");
    }
    return others.getFirst();
  }

  /** Fails if a column of this type would lack values. */
  void requireFit(ColumnType type) {
    if (lacking.contains(type)) {
      throw refusal(
          "a column of type %s would lack values; to accept that, add --overwrite"
              .formatted(type.word()));
    }
  }

  private CommandFailure refusal(String reason) {
    String wide = (lacking.contains(ColumnType.TEXT) ? ColumnType.JSON : ColumnType.TEXT).word();
    return CommandFailure.usage(
        "%s. Nothing has changed, because %s. Correct the documents, and run the command again. Or store all values as %s, which queries cannot sum: `%s`"
            .formatted(
                described(),
                reason,
                wide,
                ColumnAdvice.command(namespace + "." + path + "=" + wide)));
  }

  String described() {
    return values.entrySet().stream()
        .map(it -> String.format(Locale.ROOT, "%s (%,d)", it.getKey().word(), it.getValue()))
        .collect(
            Collectors.joining(
                ", ", "field %s of %s has values of type ".formatted(path, namespace), ""));
  }
}
