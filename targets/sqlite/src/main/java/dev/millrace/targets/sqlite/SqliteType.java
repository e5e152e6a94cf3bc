package dev.millrace.targets.sqlite;

import dev.millrace.settings.Placeholders;
import dev.millrace.settings.Setting;
import dev.millrace.settings.Settings;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetAddress;
import dev.millrace.targets.TargetContext;
import dev.millrace.targets.TargetType;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The target type {@code sqlite} and its settings. */
public final class SqliteType implements TargetType {
  static final String NAME = "sqlite";

  private static final Setting<Path> FILE =
      Setting.path("file", "created if missing, in an existing folder.").required(Path.of(""));

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String title() {
    return "SQLite";
  }

  @Override
  public Optional<TargetAddress> recognize(String address, String database) {
    return SqliteAddress.file(address, Path.of("").toAbsolutePath())
        .map(it -> TargetAddress.of(FILE.key(), it.toString()));
  }

  @Override
  public String exampleAddress() {
    return "shop.db";
  }

  @Override
  public List<Setting<?>> settings() {
    List<Setting<?>> all = new ArrayList<>(List.of(FILE));
    all.addAll(ColumnOptions.SETTINGS);
    all.addAll(TableOptions.SETTINGS_WITH_COLUMNS);
    return all;
  }

  @Override
  public Target configure(Settings settings, TargetContext pipeline) {
    Placeholders.refuse(
        settings,
        FILE,
        Placeholders.USE_TABLE + ". For a file for each database, run a pipeline for each");
    return new SqliteTarget(
        settings.get(FILE),
        TableOptions.in(settings, pipeline.severalDatabases()).with(ColumnOptions.in(settings)));
  }
}
