package dev.millrace.table;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.internal.Internal;
import dev.millrace.json.JsonMode;
import dev.millrace.model.LastingSetting;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Setting;
import dev.millrace.settings.Settings;
import dev.millrace.settings.Values;
import dev.millrace.settings.Words;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How collections are stored in tables.
 *
 * @param keepOnDrop whether rows stay when their collection is dropped
 * @param softDeletes whether the rows of deleted documents stay, with the time of the delete
 * @param misfits what happens to a document that its table rejects
 * @param columns the options for typed columns; {@link ColumnOptions#NONE} if the target has none
 */
public record TableOptions(
    JsonMode json,
    TableName name,
    boolean keepOnDrop,
    boolean softDeletes,
    MisfitPolicy misfits,
    ColumnOptions columns) {
  /** The defaults for tables without typed columns. */
  public static final TableOptions USUAL =
      new TableOptions(JsonMode.RELAXED, TableName.OF_COLLECTION, false, false);

  public static final Setting<JsonMode> JSON =
      Setting.choice(
              "json",
              "[JSON format](docs/reference/values.md#json-formats): `relaxed`, `canonical` or `plain`.",
              JsonMode.class)
          .orElse(JsonMode.RELAXED);

  private static final Setting<TableName> TABLE =
      Setting.value(
              "table",
              "table name; may contain `{database}` and `{collection}`.",
              TableName::parse,
              "a table name, which can contain {database} and {collection}")
          .orElse(TableName.OF_COLLECTION, TableName.OF_COLLECTION.template());

  public static final Setting<Boolean> KEEP_ON_DROP =
      Setting.value(
              "on_drop",
              "`apply` deletes the rows of a dropped collection; `keep` keeps table and rows.",
              TableOptions::parseOnDrop,
              "apply (dropping a collection also removes it from the target) or keep (its rows remain)")
          .orElse(false, "apply");

  private static final Setting<Boolean> SOFT_DELETES =
      Setting.value(
              "soft_deletes",
              "`true` keeps rows of deleted documents and sets `deleted_at`.",
              Values::truth,
              "true (rows of deleted documents remain and are marked as deleted) or false")
          .orElse(false);

  /** The settings that {@link #in} reads. */
  public static final List<Setting<?>> SETTINGS =
      List.of(TABLE, JSON, KEEP_ON_DROP, SOFT_DELETES, MisfitPolicy.SETTING);

  /**
   * As {@link #SETTINGS}, for a target that also offers typed columns. These change the default of
   * {@link #JSON}. Such a target also has another default of {@code table}, which the manual and
   * the JSON Schema take from this list.
   */
  public static final List<Setting<?>> SETTINGS_WITH_COLUMNS =
      SETTINGS.stream()
          .<Setting<?>>map(
              it -> it == JSON ? JSON.defaultsTo("plain; relaxed without typed columns") : it)
          .<Setting<?>>map(it ->
              it == TABLE
                  ? TABLE.defaultsTo(
                      "{collection}; with several databases, {database}_{collection} unless their tables exist")
                  : it)
          .toList();

  public TableOptions(JsonMode json, TableName name, boolean keepOnDrop, boolean softDeletes) {
    this(json, name, keepOnDrop, softDeletes, MisfitPolicy.DEAD_LETTER);
  }

  public TableOptions(
      JsonMode json,
      TableName name,
      boolean keepOnDrop,
      boolean softDeletes,
      MisfitPolicy onRejection) {
    this(json, name, keepOnDrop, softDeletes, onRejection, ColumnOptions.NONE);
  }

  /** Returns a copy with another name. */
  public TableOptions named(TableName other) {
    return new TableOptions(json, other, keepOnDrop, softDeletes, misfits, columns);
  }

  /** Returns a copy with other columns. */
  public TableOptions with(ColumnOptions other) {
    return new TableOptions(json, name, keepOnDrop, softDeletes, misfits, other);
  }

  /** Returns a copy with the field types that the source knows. */
  public TableOptions with(DeclaredTypes types) {
    return with(columns.with(types));
  }

  /** Reads {@link #SETTINGS}. */
  public static TableOptions in(Settings settings) {
    return in(settings, settings.get(MisfitPolicy.SETTING));
  }

  /** As {@link #in(Settings)}, for a target that decides on {@link TableName#UNDECIDED}. */
  @Internal
  public static TableOptions in(Settings settings, boolean hasSeveralDatabases) {
    TableOptions options = in(settings);
    return hasSeveralDatabases && !settings.has(TABLE)
        ? options.named(TableName.UNDECIDED)
        : options;
  }

  /** As {@link #in(Settings)}, for a target whose {@code on_misfit} accepts other values. */
  public static TableOptions in(Settings settings, MisfitPolicy onRejection) {
    return new TableOptions(
        settings.get(JSON),
        settings.get(TABLE),
        settings.get(KEEP_ON_DROP),
        settings.get(SOFT_DELETES),
        onRejection);
  }

  /**
   * Returns the settings that Millrace stores with the checkpoint, to warn if existing rows were
   * written with other values.
   *
   * @param own further such settings of the target, which are appended
   */
  public List<LastingSetting> lastingSettings(LastingSetting... own) {
    // If sink.json is not set, record "default" instead of a format, because the actual format
    // depends on whether the pipeline began with typed columns.
    return Stream.concat(
            Stream.of(
                LastingSetting.ofDocuments("sink.json", columns.plainJson() ? "default" : json),
                LastingSetting.ofDocuments("sink.soft_deletes", softDeletes).atOnceIf(softDeletes)),
            Stream.of(own))
        .toList();
  }

  private static Optional<Boolean> parseOnDrop(String text) {
    return switch (Words.plain(text)) {
      case "apply" -> Optional.of(false);
      case "keep" -> Optional.of(true);
      default -> Optional.empty();
    };
  }

  /**
   * Whether rows can stay although their documents no longer exist, because {@code keepOnDrop} is
   * set or the pipeline does not replicate deletes or drops.
   */
  public boolean keepsRows() {
    return keepOnDrop || columns.declared().omitsDeletes();
  }

  /**
   * Returns a copy with these column types from the command line, by collection and field path.
   * They apply in addition to the setting {@code types}.
   */
  public TableOptions withTypes(Map<Namespace, Map<String, ColumnType>> types) {
    return with(
        columns.with(new ColumnRules(columns.rules().usual(), columns.rules().named(), types)));
  }
}
