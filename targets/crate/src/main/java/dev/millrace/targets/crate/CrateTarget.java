package dev.millrace.targets.crate;

import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.model.Change;
import dev.millrace.model.Finding;
import dev.millrace.model.LastingSetting;
import dev.millrace.model.Namespace;
import dev.millrace.model.Probe;
import dev.millrace.settings.DatabaseLogin;
import dev.millrace.sink.Sink;
import dev.millrace.table.ColumnType;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade;
import dev.millrace.table.TableView;
import dev.millrace.targets.DeadLetterTarget;
import dev.millrace.targets.Trial;
import dev.millrace.targets.VerifiableTarget;
import dev.millrace.targets.crate.client.CratePing;
import dev.millrace.targets.crate.client.CrateSettings;
import dev.millrace.targets.crate.upgrade.CrateTableUpgrade;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A schema of a CrateDB cluster.
 *
 * @param nodes {@code http://host:4200} or {@code https://host:4200}, used in turn
 */
public record CrateTarget(
    List<URI> nodes,
    Optional<DatabaseLogin> login,
    String schema,
    TableOptions tables,
    CrateObjects objects,
    OnMisfit onMisfit,
    OnForeignTable onForeignTable)
    implements DeadLetterTarget, VerifiableTarget {
  private static final String NEW_TABLES_ONLY =
      "It has no effect on existing tables. Set it back, or fill new tables with another pipeline name and `sink.schema`";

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

  CrateSettings settings() {
    return new CrateSettings(
        nodes,
        login,
        schema,
        tables,
        objects == CrateObjects.DYNAMIC,
        onForeignTable == OnForeignTable.SET_ASIDE);
  }

  @Override
  public String type() {
    return CrateType.NAME;
  }

  @Override
  public Sink open(String pipeline) {
    return CrateSink.open(this, pipeline);
  }

  @Override
  public List<Finding> check(Trial trial) {
    List<Finding> findings = new ArrayList<>(CrateCheck.run(this));
    if (findings.stream().noneMatch(it -> it.level() == Finding.Level.FAULT)) {
      findings.addAll(
          CrateCheck.names(
              this,
              trial.documents().stream().map(Change.Read::namespace).collect(Collectors.toSet())));
    }
    return findings;
  }

  @Override
  public Map<Namespace, String> foreignRows(
      String pipeline, Set<Namespace> collections, Set<Namespace> recorded) {
    return CrateCheck.foreignRows(this, collections, recorded);
  }

  @Override
  public List<LastingSetting> lastingSettings() {
    return tables.lastingSettings(
        LastingSetting.ofFirstStart("sink.object", objects, NEW_TABLES_ONLY));
  }

  @Override
  public Probe probe() {
    return new CratePing(settings(), Duration.ofMillis(Probe.TIMEOUT_MILLIS));
  }

  @Override
  public Optional<DeadLetterStore> deadLetters(String pipeline) {
    return Optional.of(CrateSink.letters(this, pipeline));
  }

  @Override
  public boolean canBeAudited() {
    return true;
  }

  @Override
  public Optional<TableView> tables(String pipeline) {
    return Optional.of(CrateSink.view(this, pipeline));
  }

  @Override
  public Optional<TableUpgrade> upgrade(String pipeline) {
    return upgrade(pipeline, Map.of());
  }

  @Override
  public Optional<TableUpgrade> upgrade(
      String pipeline, Map<Namespace, Map<String, ColumnType>> types) {
    return Optional.of(new CrateTableUpgrade(settings(), pipeline, types));
  }

  @Override
  public boolean takesOneCollection() {
    return !tables.name().isOfEachCollection();
  }

  @Override
  public Optional<Obstacle> againstSeveralInstances() {
    return tables.softDeletes()
        ? Optional.empty()
        : Optional.of(
            new Obstacle(
                "writes to CrateDB without soft_deletes",
                "soft_deletes: true (CrateDB cannot reject late writes of a former leader, which could restore deleted rows)"));
  }

  @Override
  public boolean softDeletes() {
    return tables.softDeletes();
  }

  @Override
  public boolean keepsDropped() {
    return tables.keepOnDrop();
  }
}
