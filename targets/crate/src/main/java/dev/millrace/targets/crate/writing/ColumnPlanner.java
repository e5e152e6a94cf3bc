package dev.millrace.targets.crate.writing;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.FieldRules;
import dev.millrace.table.MissingValues;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateSettings;
import dev.millrace.targets.crate.client.ServerVersion;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.Document;
import dev.millrace.targets.crate.values.Column;
import dev.millrace.targets.crate.values.ColumnForms;
import dev.millrace.targets.crate.values.TypeSurvey;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Chooses columns for the new fields of a batch: all of them in a native table, and otherwise only
 * maps.
 */
final class ColumnPlanner {
  /** This many documents with new fields show which objects are maps. */
  private static final int DOCUMENTS_FOR_MAPS = 1_000;

  private static final int MOST_MAP_WARNINGS = 20;

  private final CrateClient client;
  private final CrateSettings config;
  private final DeclaredTypes source;
  private final Set<CrateTable> sampled = Collections.newSetFromMap(new WeakHashMap<>());
  private final WarnOnce warnings = new WarnOnce(ColumnPlanner.class);
  private @Nullable ServerVersion version;

  ColumnPlanner(CrateClient client, CrateSettings config, DeclaredTypes source) {
    this.client = client;
    this.config = config;
    this.source = source;
  }

  /**
   * Declares the columns of these documents and, the first time, those of a sample. Returns false
   * if the table is full.
   */
  boolean declare(
      CrateTable table, Namespace collection, List<Document> documents, NativeColumns existing) {
    JsonMode mode = config.tables().json();
    TypeSurvey survey = new TypeSurvey();
    int needed =
        table.columns().isNative()
            ? documents.size()
            : Math.min(documents.size(), DOCUMENTS_FOR_MAPS);
    for (Document it : documents.subList(0, needed)) {
      if (it.bson() == null) {
        survey.add(it.json(), mode, /* isDeleted= */ false);
      } else {
        survey.add(it.bson());
      }
    }
    List<RawValue> sample =
        sampled.add(table) ? client.turns().waitFor(() -> source.sample(collection)) : List.of();
    sample.forEach(survey::add);
    NewColumns columns = new NewColumns(client.forTable(table.name()), table);
    if (table.columns().isNative()) {
      MapChoice maps = new MapChoice(table, /* isNative= */ true, version().hasNumeric());
      existing.untyped().prepareFor(survey, maps, documents.getFirst());
      existing.integers().widenFor(survey, version().hasNumeric());
      List<NewColumns.Addition> missing = maps.missingIn(columns, table.form(mode).data(), survey);
      existing
          .withheld()
          .note(
              missing.stream()
                  .filter(it -> it.values().hasEmptyValue())
                  .map(NewColumns.Addition::path)
                  .toList());
      return add(table, columns, missing);
    }
    List<NewColumns.Addition> missing =
        new MapChoice(table, /* isNative= */ false, /* hasNumeric= */ true)
            .missingIn(columns, table.form(mode).data(), survey);
    missing.stream()
        .filter(it -> becomesText(it.column()))
        .findFirst()
        .ifPresent(it -> explainText(table, it.path()));
    return add(table, columns, MapChoice.toDeclare(missing));
  }

  private static boolean add(
      CrateTable table, NewColumns columns, List<NewColumns.Addition> additions) {
    additions.stream()
        .filter(it -> it.column().type() == Column.Type.IGNORED)
        // An object with a key for each day can have a map under each of them.
        .limit(MOST_MAP_WARNINGS)
        .forEach(it -> explainMap(table, it.path()));
    return columns.add(additions);
  }

  static void explainMap(CrateTable table, List<String> path) {
    Warning.of(
            "MR-CRATE-MAP",
            "comparisons and sums inside field {field} of table {table} need a cast, such as ::DOUBLE",
            shown(path),
            table.name())
        .advice("Its keys are data, so it gets one column without types")
        .log(ColumnPlanner.class);
  }

  private ServerVersion version() {
    if (version == null) {
      version = ServerVersion.requireSupported(client);
    }
    return version;
  }

  private boolean becomesText(Column ifNative) {
    return ifNative.type() == Column.Type.TIMESTAMP
        || (ifNative.type() == Column.Type.NUMERIC && config.tables().json() != JsonMode.PLAIN);
  }

  private void explainText(CrateTable table, List<String> path) {
    if (!config.asksForNative()) {
      warnings.warn(
          "text",
          () ->
              Warning.of(
                      "MR-CRATE-NOT-NATIVE",
                      "comparisons of dates and decimals give wrong answers without a cast (::TIMESTAMPTZ, ::NUMERIC), because Millrace stores them as text, as in field {field} of table {table}",
                      shown(path),
                      table.name())
                  .advice(
                      "For typed columns, set `native: true` (for cdc-relay: CRATEDB_NATIVE=true), and run `millrace tables upgrade`"));
    }
  }

  private static String shown(List<String> path) {
    return MissingValues.inSentence(
        path.stream()
            .map(ColumnForms::fieldName)
            .map(FieldRules::escaped)
            .collect(Collectors.joining(".")));
  }
}
