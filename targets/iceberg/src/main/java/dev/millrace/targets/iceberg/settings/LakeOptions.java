package dev.millrace.targets.iceberg.settings;

import dev.millrace.model.Namespace;
import dev.millrace.settings.IgnoredSetting;
import dev.millrace.settings.Setting;
import dev.millrace.settings.Settings;
import dev.millrace.settings.Values;
import dev.millrace.table.ColumnRules;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * How Iceberg tables are written and maintained.
 *
 * @param hasKeepSnapshots whether the user has set {@code keepSnapshots}, which then overrules the
 *     retention of a table
 * @param layouts by names and patterns of collections
 */
public record LakeOptions(
    int formatVersion,
    Duration commitInterval,
    long commitBytes,
    boolean maintenance,
    Duration keepSnapshots,
    boolean hasKeepSnapshots,
    Optional<Duration> eraseWithin,
    Path indexFolder,
    Map<String, TableLayout> layouts) {

  private static final Setting<Integer> FORMAT_VERSION =
      Setting.number(
              "format_version",
              "for new tables. 3 uses deletion vectors, 2 position deletes: see [readers](#readers).",
              2,
              3)
          .orElse(3, "3; with Glue 2");

  /** Far below the age at which an uncommitted file counts as an orphan. */
  private static final Duration MAX_INTERVAL = Duration.ofHours(1);

  private static final Setting<Duration> COMMIT_INTERVAL =
      Setting.value(
              "commit_interval",
              "how long a change waits for its commit, at most `1h`.",
              text ->
                  Values.duration(text)
                      .filter(it -> it.isPositive() && it.compareTo(MAX_INTERVAL) <= 0),
              "a duration such as 30s or 5m, above 0 and at most 1h")
          .orElse(Duration.ofSeconds(30), "30s");

  private static final Setting<Long> COMMIT_SIZE =
      Setting.bytes(
              "commit_size",
              "Millrace commits earlier when the waiting documents have this size as JSON.")
          .orElse(512L << 20, "512MiB");

  private static final Setting<Boolean> MAINTENANCE =
      Setting.truth(
              "maintenance",
              "`false` leaves [compaction, expiry and orphan files](#maintenance) to another service.")
          .orElse(true);

  private static final Setting<Duration> KEEP_SNAPSHOTS =
      Setting.duration(
              "keep_snapshots",
              "how long a replaced Iceberg snapshot stays readable. It must exceed your longest query. If you set neither this nor `erase_within`, a [table's own retention](#retention) can lengthen the default.")
          .defaultsTo("2h, or a quarter of `erase_within` if that is less");

  private static final Duration USUAL_KEEP = Duration.ofHours(2);

  private static final Setting<Duration> ERASE_WITHIN =
      Setting.duration(
              "erase_within",
              "the time after which [no file has a deleted or replaced value](#erase-deleted-data), such as `7d`.")
          .defaultsTo("no limit");

  /** The delete, the rewrite of its file and the expiry each wait for one interval. */
  private static final int INTERVALS_TO_ERASE = 3;

  private static final Setting<Path> INDEX_FOLDER =
      Setting.path("index_folder", "a local folder for the [index of rows](#the-index).")
          .defaultsTo("`millrace/iceberg` in `XDG_CACHE_HOME`, or else in `~/.cache`");

  private static final Setting<Map<String, TableLayout>> LAYOUT =
      Setting.section(
          "layout",
          "[`partition_by` and `numbers`](#partitions-and-numbers) of single collections, by name or pattern.",
          TableLayout::allIn);

  public static final List<Setting<?>> SETTINGS =
      List.of(
          FORMAT_VERSION,
          COMMIT_INTERVAL,
          COMMIT_SIZE,
          MAINTENANCE,
          KEEP_SNAPSHOTS,
          ERASE_WITHIN,
          INDEX_FOLDER,
          LAYOUT);

  public static LakeOptions in(Settings settings, CatalogVendor vendor) {
    if (!settings.get(MAINTENANCE)) {
      settings.ignored(
          KEEP_SNAPSHOTS.key(),
          IgnoredSetting.because(
              "`maintenance` is false", "Set the expiry in the service that maintains the tables"));
    }
    Optional<Duration> eraseWithin = settings.find(ERASE_WITHIN);
    Duration usualKeep =
        eraseWithin
            .map(it -> it.dividedBy(4))
            .filter(it -> it.compareTo(USUAL_KEEP) < 0)
            .orElse(USUAL_KEEP);
    LakeOptions options =
        new LakeOptions(
            vendor == CatalogVendor.GLUE && !settings.has(FORMAT_VERSION)
                ? 2
                : settings.get(FORMAT_VERSION),
            settings.get(COMMIT_INTERVAL),
            settings.get(COMMIT_SIZE),
            settings.get(MAINTENANCE),
            settings.find(KEEP_SNAPSHOTS).orElse(usualKeep),
            settings.has(KEEP_SNAPSHOTS),
            eraseWithin,
            settings.find(INDEX_FOLDER).orElseGet(() -> defaultIndexFolder(System.getenv())),
            settings.find(LAYOUT).orElse(Map.of()));
    if (eraseWithin.isPresent() && !options.maintenance()) {
      settings.fault(
          ERASE_WITHIN,
          "a limit, although `maintenance` is false",
          "only one of the two, because Millrace erases values during its maintenance");
    } else if (options.timeToErase().filter(it -> !it.isPositive()).isPresent()) {
      // At the shortest limit, the default of a quarter equals one interval.
      Duration waits =
          options
              .commitInterval()
              .multipliedBy(INTERVALS_TO_ERASE)
              .plus(settings.find(KEEP_SNAPSHOTS).orElse(options.commitInterval()));
      settings.fault(
          ERASE_WITHIN,
          "a time that is too short",
          "at least %s, or a shorter `commit_interval` or `keep_snapshots`"
              .formatted(nextValueAbove(waits)));
    }
    return options;
  }

  private static String nextValueAbove(Duration time) {
    return time.toMinutes() < 10 ? (time.toSeconds() + 1) + "s" : (time.toMinutes() + 1) + "m";
  }

  /** The part of {@code erase_within} that is not spent waiting for commits and readers. */
  public Optional<Duration> timeToErase() {
    return eraseWithin.map(
        it -> it.minus(keepSnapshots).minus(commitInterval.multipliedBy(INTERVALS_TO_ERASE)));
  }

  /** The JDK's {@code user.home} is from the list of users, which a container's user may lack. */
  public static Path defaultIndexFolder(Map<String, String> environment) {
    Function<String, Optional<Path>> folder =
        name -> Optional.ofNullable(environment.get(name)).flatMap(Values::path);
    Path home = folder.apply("HOME").orElseGet(() -> Path.of(System.getProperty("user.home")));
    return folder
        .apply("XDG_CACHE_HOME")
        .orElse(home.resolve(".cache"))
        .resolve("millrace")
        .resolve("iceberg");
  }

  public TableLayout layout(Namespace collection) {
    return ColumnRules.longestMatch(layouts, collection).orElse(TableLayout.DEFAULT);
  }
}
