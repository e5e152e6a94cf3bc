package dev.millrace.targets.crate;

import dev.millrace.checkpoint.internal.AdoptingStore;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.JsonBuffer;
import dev.millrace.model.Change;
import dev.millrace.model.Finding;
import dev.millrace.model.LastingSetting;
import dev.millrace.model.Namespace;
import dev.millrace.model.Probe;
import dev.millrace.owner.OwnedTables;
import dev.millrace.settings.DatabaseLogin;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DocumentJson;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableParcel;
import dev.millrace.table.TableUpgrade;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.TargetParts;
import dev.millrace.targets.TargetTraits;
import dev.millrace.targets.Trial;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CratePing;
import dev.millrace.targets.crate.client.CrateSettings;
import dev.millrace.targets.crate.state.CratePositions;
import dev.millrace.targets.crate.upgrade.CrateTableUpgrade;
import dev.millrace.targets.crate.writing.CrateStorage;
import dev.millrace.writer.TableTarget;
import dev.millrace.writer.internal.StoragePositions;
import dev.millrace.writer.storage.TableStorage;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A schema of a CrateDB cluster.
 *
 * @param nodes {@code http://host:4200} or {@code https://host:4200}, used in turn
 * @param nativeSetting whether the columns of new tables follow the BSON types, without wrappers.
 *     If it is empty, the pipeline keeps its format, and a new one is native
 * @param shards of each new table; empty for the server's default
 */
public record CrateTarget(
    List<URI> nodes,
    Optional<DatabaseLogin> login,
    String schema,
    TableOptions tables,
    CrateObjects objects,
    OnMisfit onMisfit,
    OnForeignTable onForeignTable,
    Optional<Boolean> nativeSetting,
    Optional<Integer> shards)
    implements TableTarget {
  private static final String NEW_TABLES_ONLY =
      "It has no effect on existing tables. Set it back, or fill new tables with another pipeline name and `sink.schema`";

  public CrateTarget {
    MisfitPolicy misfits = onMisfit == OnMisfit.STOP ? MisfitPolicy.STOP : MisfitPolicy.DEAD_LETTER;
    tables =
        new TableOptions(
            tables.json(), tables.name(), tables.keepOnDrop(), tables.softDeletes(), misfits);
  }

  /** Creates a target that refuses existing tables without a suitable key. */
  public CrateTarget(
      List<URI> nodes,
      Optional<DatabaseLogin> login,
      String schema,
      TableOptions tables,
      CrateObjects objects,
      OnMisfit onMisfit) {
    this(nodes, login, schema, tables, objects, onMisfit, OnForeignTable.REFUSE);
  }

  /** Creates a target whose new tables have the default form and number of shards. */
  public CrateTarget(
      List<URI> nodes,
      Optional<DatabaseLogin> login,
      String schema,
      TableOptions tables,
      CrateObjects objects,
      OnMisfit onMisfit,
      OnForeignTable onForeignTable) {
    this(
        nodes,
        login,
        schema,
        tables,
        objects,
        onMisfit,
        onForeignTable,
        Optional.empty(),
        Optional.empty());
  }

  CrateSettings settings() {
    return new CrateSettings(
        nodes,
        login,
        schema,
        tables,
        objects == CrateObjects.DYNAMIC,
        onForeignTable == OnForeignTable.SET_ASIDE,
        onMisfit == OnMisfit.TEXT,
        nativeSetting,
        shards);
  }

  @Override
  public String type() {
    return CrateType.NAME;
  }

  @Override
  public CrateStorage openStorage(String pipeline) {
    return openStorage(SinkContext.of(pipeline));
  }

  @Override
  public CrateStorage openStorage(SinkContext context) {
    return new CrateStorage(settings(), context);
  }

  /** Rows carry their BSON whatever the setting is, because each table keeps its format. */
  @Override
  public TableParcel.Form form(TableStorage storage) {
    TableParcel.Form usual = TableTarget.super.form(storage);
    return new TableParcel.Form(
        new WithBson(usual.json()), usual.softDeletes(), usual.keepsMisfits(), usual.key(), null);
  }

  private record WithBson(DocumentJson json) implements DocumentJson {
    @Override
    public void write(byte[] bson, int offset, JsonBuffer out) {
      json.write(bson, offset, out);
    }

    @Override
    public boolean keepsBson() {
      return true;
    }
  }

  @Override
  public List<Finding> check(Trial trial) {
    List<Finding> findings = new ArrayList<>(CrateCheck.run(this));
    if (findings.stream().noneMatch(it -> it.level() == Finding.Level.FAULT)) {
      findings.addAll(
          CrateCheck.names(
              this,
              trial.pipeline(),
              trial.documents().stream().map(Change.Read::namespace).collect(Collectors.toSet())));
    }
    return findings;
  }

  @Override
  public TargetTraits traits() {
    return TableTarget.super
        .traits()
        .withLastingSettings(
            tables.lastingSettings(
                LastingSetting.ofFirstStart("sink.object", objects, NEW_TABLES_ONLY)));
  }

  @Override
  public TargetParts parts() {
    return TableTarget.super
        .parts()
        .withPositionKeeper(this::positions)
        .withOwners(this::openTables)
        .withUpgrades(this::upgrade)
        .withRoomCheck((pipeline, collections) -> ShardCheck.run(this, pipeline, collections));
  }

  @Override
  public Probe probe() {
    return new CratePing(settings(), Duration.ofMillis(Probe.TIMEOUT_MILLIS));
  }

  private OwnedTables openTables(String pipeline) {
    return new CrateTableView(this, openStorage(pipeline), pipeline);
  }

  private AdoptingStore positions(String pipeline) {
    CrateClient client = new CrateClient(settings(), Optional.empty());
    return StoragePositions.open(this, pipeline, new CratePositions(client, schema));
  }

  private TableUpgrade upgrade(String pipeline, Map<Namespace, Map<String, ColumnType>> types) {
    return new CrateTableUpgrade(settings(), pipeline, types);
  }
}
