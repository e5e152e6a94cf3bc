package dev.millrace.cli.status;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.millrace.api.PipelineInfo;
import dev.millrace.api.SnapshotInfo;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.checkpoint.CheckpointStore.StoredStop;
import dev.millrace.checkpoint.internal.age.Freshness;
import dev.millrace.checkpoint.internal.age.TableTime;
import dev.millrace.cli.common.InstanceSearch;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.wiring.Wiring;
import java.io.PrintStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The status of a pipeline according to the checkpoint store.
 *
 * @param runningAt the address of the instance that is stored as its owner, if it runs this
 *     pipeline
 */
record StoredStatus(
    String name,
    boolean wasStarted,
    Optional<String> runningAt,
    Optional<Checkpoint> checkpoint,
    Optional<StoredStop> stop) {
  static final List<String> HEADINGS = List.of("PIPELINE", "STATE", "SAVED", "POSITION");

  static StoredStatus read(PipelineConfig pipeline, MillraceConfig config) {
    try (CheckpointStore store = new Wiring(config).store(pipeline)) {
      Optional<Stored> found = store.read();
      return new StoredStatus(
          pipeline.name(),
          found.isPresent(),
          found
              .flatMap(it -> InstanceSearch.of(config).runningOwner(it, pipeline.name()))
              .map(CheckpointStore.Owner::address),
          found.flatMap(Stored::checkpoint),
          found.flatMap(Stored::stop));
    }
  }

  List<String> row() {
    return List.of(
        name,
        runningAt
            .map(address -> "running at " + address)
            .or(() -> stop.map(any -> "stopped on request"))
            .orElse(state().replace('_', ' ')),
        time().orElse("-"),
        position().orElse("-"));
  }

  boolean hasAllSnapshots() {
    return checkpoint
        .map(Checkpoint::copy)
        .filter(it -> it.active() && !it.isAnyPending())
        .isPresent();
  }

  /** Prints how far a copy got, and what the user can do next. */
  void printCopy(Listing listing) {
    PrintStream out = listing.out();
    if (checkpoint.isEmpty()) {
      out.printf(
          "Pipeline %s has copied nothing to this target. If the copy had options, add them. To begin it, run `millrace copy`.%n",
          name);
      return;
    }
    out.printf(
        "Pipeline %s is not running. %s %s.%n",
        name,
        checkpoint.get().position().isOfScan()
            ? "It scans the source, and last ran at"
            : "It has delivered the changes up to",
        time().orElseThrow());
    printCollections(checkpoint.get(), listing);
    out.println(
        hasAllSnapshots()
            ? "To deliver later changes, run `millrace copy`."
            : "The copy is INCOMPLETE. To continue it, run `millrace copy`.");
  }

  /** Prints the collections under the pipeline's name, if the checkpoint has any. */
  void printCollections(Listing listing) {
    checkpoint
        .filter(it -> !it.copy().collections().isEmpty())
        .ifPresent(it -> {
          listing.out().printf("%npipeline %s%n", name);
          printCollections(it, listing);
        });
  }

  private static void printCollections(Checkpoint stored, Listing listing) {
    Freshness times = Freshness.of(stored);
    List<SnapshotInfo.Collection> all = new ArrayList<>();
    new TreeMap<>(stored.copy().collections())
        .forEach((name, it) -> all.add(info(name.toString(), it, times.timeOf(name))));
    new SnapshotTable(listing, SnapshotTable.Pipeline.STORED).print(all);
  }

  private static SnapshotInfo.Collection info(
      String name, CollectionCopy copy, Optional<TableTime> time) {
    return new SnapshotInfo.Collection(
        name,
        SnapshotInfo.Collection.word(copy.status()),
        copy.reason().encoded(),
        copy.copied(),
        Optional.of(copy.estimated()),
        /* ranges= */ 0,
        /* rangesComplete= */ 0,
        /* reading= */ 0,
        /* paused= */ false,
        /* suspended= */ false,
        time.flatMap(TableTime::completeUpTo),
        time.map(StoredStatus::ageOf));
  }

  private static long ageOf(TableTime time) {
    return time.secondsUntil(Instant.now().getEpochSecond());
  }

  /** The status with the same field names as {@code /api/pipelines}. */
  record Json(
      String name,
      String state,
      Optional<String> runningAt,
      Optional<String> savedPosition,
      Optional<String> savedPositionTime,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Copy> copy,
      @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<PipelineInfo.Stop> stop) {}

  record Copy(List<Age> collections) {
    static Copy of(Checkpoint stored) {
      List<Age> ages = new ArrayList<>();
      Freshness.of(stored)
          .all()
          .forEach((name, it) -> ages.add(new Age(name.toString(), it.completeUpTo(), ageOf(it))));
      return new Copy(ages);
    }
  }

  record Age(String name, Optional<String> completeUpTo, long ageSeconds) {}

  Json json() {
    return new Json(
        name,
        state(),
        runningAt,
        position(),
        time(),
        checkpoint.map(Copy::of),
        stop.map(it -> new PipelineInfo.Stop(it.time().toString(), true)));
  }

  private String state() {
    if (runningAt.isPresent()) {
      return "running_elsewhere";
    }
    return wasStarted ? "not_running" : "never_started";
  }

  private Optional<String> time() {
    return checkpoint.map(it -> ClusterTime.iso(it.position().clusterTime()));
  }

  private Optional<String> position() {
    return checkpoint.map(it -> it.position().data());
  }
}
