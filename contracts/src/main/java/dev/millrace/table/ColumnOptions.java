package dev.millrace.table;

import dev.millrace.json.JsonMode;
import dev.millrace.settings.IgnoredSetting;
import dev.millrace.settings.Setting;
import dev.millrace.settings.Settings;
import dev.millrace.table.internal.TypeNames;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Whether and how tables get a typed column for each field of the documents.
 *
 * @param chosen the configured choice. If empty, new pipelines get columns, and existing ones keep
 *     their layout.
 * @param plainJson whether a table with typed columns stores the document as plain JSON, not
 *     Extended JSON
 * @param rules which fields get which columns
 * @param declared the field types that the source knows
 * @param storesRest whether the column {@code document} has only what the other columns lack
 */
public record ColumnOptions(
    Optional<Choice> chosen,
    boolean plainJson,
    ColumnRules rules,
    DeclaredTypes declared,
    boolean storesRest) {
  /** The values of the setting {@code columns}. */
  public enum Choice {
    TYPED,
    NONE
  }

  /** Tables store only whole documents, without typed columns. */
  public static final ColumnOptions NONE =
      new ColumnOptions(Optional.of(Choice.NONE), false, ColumnRules.USUAL);

  /** The defaults. */
  public static final ColumnOptions USUAL =
      new ColumnOptions(Optional.empty(), true, ColumnRules.USUAL);

  private static final Setting<Choice> COLUMNS =
      Setting.choice(
              "columns",
              "`typed` gives each field of the documents a column; `none` stores documents alone. If unset, an existing SQL pipeline keeps its format.",
              Choice.class)
          .defaultsTo("typed");

  private enum Content {
    WHOLE,
    REST
  }

  private static final Setting<Content> DOCUMENT =
      Setting.choice(
              "document",
              "what the column `document` has: the `whole` document, or only the `rest` [that no other column holds](docs/guides/columns.md#store-each-value-once).",
              Content.class)
          .orElse(Content.WHOLE);

  /** The settings that {@link #in} reads. */
  public static final List<Setting<?>> SETTINGS =
      Stream.concat(Stream.of(COLUMNS, DOCUMENT), ColumnRules.SETTINGS.stream()).toList();

  /** The settings that {@link #withoutRelatedTables} reads. */
  public static final List<Setting<?>> SETTINGS_WITHOUT_RELATED_TABLES =
      Stream.concat(Stream.of(COLUMNS), ColumnRules.SETTINGS_WITHOUT_RELATED_TABLES.stream())
          .toList();

  public ColumnOptions(Optional<Choice> chosen, boolean plainJson, ColumnRules rules) {
    this(chosen, plainJson, rules, DeclaredTypes.NONE, false);
  }

  /** Returns a copy with {@code document: rest}. */
  public ColumnOptions withRest() {
    return new ColumnOptions(chosen, plainJson, rules, declared, true);
  }

  /**
   * Returns the JSON format of the document in a table with typed columns.
   *
   * @param mode the Extended JSON mode to use if {@code plainJson} is false
   */
  public DocumentJson json(JsonMode mode) {
    return plainJson ? DocumentJson.PLAIN : DocumentJson.extended(mode);
  }

  /** Returns a copy with other rules. */
  public ColumnOptions with(ColumnRules other) {
    return new ColumnOptions(chosen, plainJson, other, declared, storesRest);
  }

  /** Returns a copy with the field types that the source knows. */
  public ColumnOptions with(DeclaredTypes other) {
    return new ColumnOptions(chosen, plainJson, rules, other, storesRest);
  }

  /**
   * Reads {@link #SETTINGS}. Documents are stored as plain JSON unless {@link TableOptions#JSON} is
   * set.
   */
  public static ColumnOptions in(Settings settings) {
    return in(settings, TypeNames.MILLRACE_ONLY);
  }

  /** As {@link #in(Settings)}, for a target whose {@code types} accepts further names. */
  public static ColumnOptions in(Settings settings, TypeNames typeNames) {
    ColumnOptions options = read(settings, true, typeNames);
    if (settings.get(DOCUMENT) == Content.WHOLE) {
      return options;
    }
    if (!options.allowsColumns()) {
      settings.fault(
          DOCUMENT,
          "rest, with `columns: none`",
          "whole, because no other column would have the values");
    } else if (!options.plainJson() && settings.get(TableOptions.JSON) != JsonMode.PLAIN) {
      settings.fault(
          DOCUMENT,
          "rest, with Extended JSON in `json`",
          "whole, or `json: plain`, because columns do not keep BSON types");
    }
    return options.withRest();
  }

  /** Whether the settings allow any column for a field. */
  public boolean allowsColumns() {
    return !chosen().equals(NONE.chosen());
  }

  /** As {@link #in}, but it does not offer child tables and history, and reports them as errors. */
  public static ColumnOptions withoutRelatedTables(Settings settings) {
    ColumnOptions options = read(settings, false, TypeNames.MILLRACE_ONLY);
    if (settings.hasUnoffered(DOCUMENT.key())) {
      settings.fault(
          DOCUMENT.key(),
          "a setting of other targets",
          "no such setting, because this target stores only whole documents");
    }
    if (options.rules().hasRelatedTables()) {
      settings.fault(
          "collections",
          "child_tables or history",
          "neither, because this target does not have them; arrays are JSON columns");
    }
    return options;
  }

  private static ColumnOptions read(
      Settings settings, boolean offersRelatedTables, TypeNames typeNames) {
    if (settings.find(COLUMNS).equals(Optional.of(Choice.NONE))) {
      IgnoredSetting why =
          IgnoredSetting.because(
              "`columns` is none",
              "Remove it, or set `columns: typed` and run `millrace tables upgrade`");
      ColumnRules.SETTINGS.forEach(it -> settings.ignored(it.key(), why));
    }
    return new ColumnOptions(
        settings.find(COLUMNS),
        !settings.has(TableOptions.JSON),
        ColumnRules.in(settings, offersRelatedTables, typeNames));
  }
}
