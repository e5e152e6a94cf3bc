package dev.millrace.targets.sqlite;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.deadletters.NoDeadLetters;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.model.Probe;
import dev.millrace.owner.OwnedTables;
import dev.millrace.removal.internal.TargetRecords;
import dev.millrace.sink.Sink;
import dev.millrace.sql.SqlDeadLetterStore;
import dev.millrace.sql.SqlSink;
import dev.millrace.sql.SqlTableUpgrade;
import dev.millrace.sql.SqlTableView;
import dev.millrace.sql.SqlTarget;
import dev.millrace.sql.state.SqlRecords;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableUpgrade;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.TargetParts;
import dev.millrace.targets.TargetTraits;
import dev.millrace.targets.Trial;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A SQLite file. */
public record SqliteTarget(Path file, TableOptions tables) implements SqlTarget {
  @Override
  public SqliteTarget with(DeclaredTypes types) {
    return new SqliteTarget(file, tables.with(types));
  }

  @Override
  public String type() {
    return SqliteType.NAME;
  }

  @Override
  public Sink open(SinkContext context) {
    return new SqlSink(
        SharedFile.openForSink(file, context.pipeline()),
        tables.with(context.types()),
        CanonicalKey::of,
        context);
  }

  @Override
  public List<Finding> check(Trial trial) {
    Path folder = folder();
    if (!Files.isDirectory(folder)) {
      return List.of(
          Finding.fault("MR-SQLITE-FOLDER", "the folder %s does not exist".formatted(folder)));
    }
    if (!Files.isWritable(fileOrFolder())) {
      return List.of(
          Finding.fault(
              "MR-SQLITE-FOLDER", "Millrace has no write access to %s".formatted(fileOrFolder())));
    }
    List<Finding> findings = new ArrayList<>(SqliteCheck.run(this, trial));
    if (findings.stream().noneMatch(it -> it.level() == Finding.Level.FAULT)) {
      findings.addFirst(
          Finding.ok(
              "%s is writable, %,d MB free"
                  .formatted(file, folder.toFile().getUsableSpace() / 1_000_000)));
    }
    return findings;
  }

  @Override
  public Probe probe() {
    return () -> Files.isWritable(fileOrFolder());
  }

  /** The file, or its folder if there is no file yet. */
  private Path fileOrFolder() {
    return Files.exists(file) ? file : folder();
  }

  private Path folder() {
    return Optional.ofNullable(file.toAbsolutePath().getParent()).orElse(Path.of("/"));
  }

  private CheckpointStore positions(String pipeline) {
    return SqlitePositionFile.inTarget(file, pipeline);
  }

  private DeadLetterStore deadLetters(String pipeline) {
    return Files.exists(file)
        ? new SqlDeadLetterStore(SqliteFile.open(file), pipeline)
        : new NoDeadLetters();
  }

  private OwnedTables openTables(String pipeline) {
    return new SqlTableView(
        SqliteFile.openToRead(file),
        tables,
        CanonicalKey::of,
        pipeline,
        () -> Optional.of(openTables(pipeline)));
  }

  private TableUpgrade upgrade(String pipeline, Map<Namespace, Map<String, ColumnType>> types) {
    return new SqlTableUpgrade(SqliteFile.openExisting(file), tables.withTypes(types), pipeline);
  }

  @Override
  public TargetTraits traits() {
    return SqlTarget.super.traits().withObstacle(Optional.of(Obstacle.LOCAL_FILE));
  }

  @Override
  public TargetParts parts() {
    return SqlTarget.super
        .parts()
        .withPositions(this::positions)
        .withDeadLetters(this::deadLetters)
        .withOwners(this::openTables)
        .withUpgrades(this::upgrade)
        .withRemovals(this::recordsToRemove);
  }

  private Optional<TargetRecords> recordsToRemove(String pipeline) {
    return Optional.of(
        Files.exists(file)
            ? new SqlRecords(SqliteFile.open(file), tables.name(), pipeline)
            : TargetRecords.NONE);
  }
}
