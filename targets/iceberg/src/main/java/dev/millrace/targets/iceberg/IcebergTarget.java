package dev.millrace.targets.iceberg;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.model.Finding;
import dev.millrace.model.LastingSetting;
import dev.millrace.model.Namespace;
import dev.millrace.model.Probe;
import dev.millrace.removal.internal.TargetRecords;
import dev.millrace.sink.Sink;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.source.internal.fields.NamedField;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade;
import dev.millrace.table.TableView;
import dev.millrace.table.internal.rules.ColumnFields;
import dev.millrace.table.internal.rules.RowSettings;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.TargetParts;
import dev.millrace.targets.TargetTraits;
import dev.millrace.targets.Trial;
import dev.millrace.targets.iceberg.catalog.CatalogProbe;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.commit.LakeRecords;
import dev.millrace.targets.iceberg.settings.CatalogSettings;
import dev.millrace.targets.iceberg.settings.IcebergSettings;
import dev.millrace.targets.iceberg.settings.LakeOptions;
import dev.millrace.writer.TargetWithColumns;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** One namespace of an Iceberg catalog. */
record IcebergTarget(CatalogSettings catalog, LakeOptions lake, TableOptions tables)
    implements TargetWithColumns {
  @Override
  public String type() {
    return IcebergType.NAME;
  }

  @Override
  public Sink open(SinkContext context) {
    return new IcebergSink(with(context.types()).settings(), context, InstantSource.system());
  }

  @Override
  public List<Finding> check(Trial trial) {
    return IcebergCheck.run(settings(), trial);
  }

  @Override
  public IcebergTarget with(DeclaredTypes types) {
    return new IcebergTarget(catalog, lake, tables.with(types));
  }

  private Map<String, String> rowSettings() {
    Map<String, String> layouts = new TreeMap<>();
    lake.layouts()
        .forEach((name, it) ->
            layouts.put(
                name,
                it.partitionBy().stream().map(by -> by.transform() + " " + by.column()).toList()
                    + " "
                    + new TreeMap<>(it.numbers())));
    return RowSettings.of(tables, Map.of("sink.layout", layouts.toString()));
  }

  private List<LastingSetting> lastingSettings() {
    return tables.lastingSettings(
        LastingSetting.ofFirstStart(
            "sink.format_version",
            lake.formatVersion(),
            "It has no effect on existing tables. Set it back, or fill new tables with another pipeline name and `sink.namespace`"));
  }

  @Override
  public Probe probe() {
    return new CatalogProbe(catalog);
  }

  private CheckpointStore positions(String pipeline) {
    return new IcebergCheckpointStore(Lake.forWriting(catalog, pipeline, new Escalation()));
  }

  private DeadLetterStore deadLetters(String pipeline) {
    return new IcebergDeadLetterStore(new Lake(catalog, pipeline));
  }

  private TableView openTables(String pipeline) {
    return new IcebergTableView(settings(), pipeline);
  }

  private TableUpgrade upgrade(String pipeline, Map<Namespace, Map<String, ColumnType>> types) {
    return new IcebergUpgrade(settings(), pipeline, types);
  }

  @Override
  public TargetTraits traits() {
    return TargetWithColumns.super
        .traits()
        .withCommitDelay(lake.commitInterval())
        .withObstacle(catalog.catalogFile().map(_ -> Obstacle.LOCAL_FILE))
        .withNamedCollections(namedCollections())
        .withLastingSettings(lastingSettings())
        .withRowSettings(rowSettings());
  }

  @Override
  public TargetParts parts() {
    return TargetWithColumns.super
        .parts()
        .withPositions(this::positions)
        .withDeadLetters(this::deadLetters)
        .withTables(this::openTables)
        .withUpgrades(this::upgrade)
        .withRemovals(this::recordsToRemove);
  }

  private Map<String, Set<String>> namedCollections() {
    return Map.of(
        "sink.collections",
        tables.columns().rules().named().keySet(),
        "sink.layout",
        lake.layouts().keySet());
  }

  @Override
  public List<NamedField> namedFields() {
    List<NamedField> fields = new ArrayList<>(TargetWithColumns.super.namedFields());
    fields.addAll(
        ColumnFields.in(
            "sink.layout", lake.layouts(), it -> Map.of("numbers", it.numbers().keySet())));
    return fields;
  }

  IcebergSettings settings() {
    return new IcebergSettings(catalog, lake, tables);
  }

  private Optional<TargetRecords> recordsToRemove(String pipeline) {
    return Optional.of(new LakeRecords(new Lake(catalog, pipeline), catalog.describe()));
  }
}
