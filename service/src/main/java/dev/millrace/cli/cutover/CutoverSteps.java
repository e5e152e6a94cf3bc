package dev.millrace.cli.cutover;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.codes.Codes;
import dev.millrace.config.PipelineConfig;
import dev.millrace.internal.advice.Messages;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import dev.millrace.source.StartFrom;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.targets.Cutover;
import dev.millrace.wiring.Wiring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the steps of a cut-over, which ends a migration (a <em>move</em>) so that applications can
 * use the target instead of the source. Every step that can fail because of the data runs before
 * the pipeline is ended, so the pipeline can continue after a refused cut-over. Documents are not
 * compared after that point, because the target's TTL indexes may be deleting some.
 *
 * <p>A <em>late write</em> is a write to the source after the pipeline has ended. The <em>way
 * back</em> is a reverse pipeline, from the target to the source. <em>Definitions</em> are indexes,
 * views and collection options.
 */
final class CutoverSteps implements AutoCloseable {
  private final Wiring wiring;
  private final PipelineConfig pipeline;
  private final Choices choices;
  private final Console console;
  private final Cutover cutover;
  private @Nullable CheckpointStore store;
  private @Nullable CopySource source;

  /**
   * The user's options for the cut-over.
   *
   * @param quiet how long the source must be without writes
   * @param timeout how long to wait for the source's last change to reach the target
   * @param compareAll whether to compare even the unchanged documents that an earlier comparison
   *     has found equal
   */
  record Choices(Duration quiet, Duration timeout, boolean ignoreLateWrites, boolean compareAll) {}

  CutoverSteps(Wiring wiring, PipelineConfig pipeline, Choices choices, Console console) {
    this.wiring = wiring;
    this.pipeline = pipeline;
    this.choices = choices;
    this.console = console;
    if (!pipeline.source().views().isNone()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          CutoverCodes.TARGET,
          "pipeline %s follows views, so its target cannot replace the source. To compare the two, run `millrace verify`"
              .formatted(pipeline.name()));
    }
    Cutover.Followed followed =
        new Cutover.Followed(
            () -> source().list(ClusterTime.NONE).collections().keySet(),
            name -> source().follows(name),
            wiring.sourceOptions(pipeline).hiding(),
            this::patterns);
    this.cutover =
        MongoFailures.opened(
                "the target",
                () ->
                    pipeline
                        .target()
                        .parts()
                        .cutovers()
                        .map(it -> it.open(pipeline.name(), followed)))
            .orElseThrow(() ->
                new CommandFailure(
                    ExitCode.USAGE,
                    CutoverCodes.TARGET,
                    "the target of pipeline %s has the type %s, which cannot replace the source. To compare it with the source, run `millrace verify`"
                        .formatted(pipeline.name(), pipeline.target().type())));
  }

  Cutover cutover() {
    return cutover;
  }

  /**
   * Throws if the pipeline finds changes by scanning the source repeatedly. Only a change stream
   * can show that writes to the source have stopped.
   */
  void refuseScans() {
    if (cutover.stage() instanceof Cutover.Stage.Replicating
        && store()
            .read()
            .flatMap(Stored::checkpoint)
            .filter(it -> it.position().isOfScan())
            .isPresent()) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "MR-SCAN-REFUSED",
          "a cut-over needs a change stream to show that no write is lost, but pipeline %s scans. Stop all writes to the source, let one more scan complete, and run `millrace verify`"
              .formatted(pipeline.name()));
    }
  }

  private Cutover.Patterns patterns() {
    Scope scope = wiring.sourceOptions(pipeline).scope().edited(checkpoint().copy().edits());
    return new Cutover.Patterns(scope.qualifiedPatterns(), scope.qualified(scope.leftOut()));
  }

  private CheckpointStore store() {
    if (store == null) {
      store = wiring.store(pipeline);
    }
    return store;
  }

  /**
   * Returns the reader of the source. It connects only on first use, because the source may no
   * longer exist after a complete cut-over.
   */
  private CopySource source() {
    if (source == null) {
      source = wiring.changes(pipeline).copying(checkpoint().copy().edits());
    }
    return source;
  }

  private SourceWrites writes() {
    return new SourceWrites(wiring.changes(pipeline), source(), cutover);
  }

  private Checkpoint checkpoint() {
    Checkpoint checkpoint =
        store().read().flatMap(Stored::checkpoint).orElseThrow(CutoverSteps::neverRan);
    if (!wiring.hasScopeOf(pipeline, checkpoint)) {
      throw Failure.fatal(
          "MR-VERIFY-SCOPE",
          "the configuration has changed since the pipeline last ran (collections, operations, filter, projection or private fields)");
    }
    return checkpoint;
  }

  static MillraceException neverRan() {
    return Failure.fatal(
        "MR-VERIFY-NOTHING", "the pipeline never ran, so there is no move to complete");
  }

  /**
   * Runs the cut-over, or continues an interrupted one, and prints the result.
   *
   * @param ending receives the step that ends the pipeline. It must either run that step, or throw
   *     to abort the cut-over
   */
  void run(Consumer<Runnable> ending) {
    report(
        switch (cutover.stage()) {
          case Cutover.Stage.Replicating replicating -> finish(end(ending));
          case Cutover.Stage.Ended ended -> {
            print("The pipeline has ended in an earlier cut-over, which continues.");
            yield finish(ended.last());
          }
          case Cutover.Stage.Complete complete -> withoutLateWrites(complete);
        });
  }

  /**
   * Throws if the cut-over that the target has recorded had another source or other settings. The
   * target identifies a cut-over only by the pipeline's name, which another move may have used too.
   */
  void refuseAnotherMove() {
    Checkpoint last = cutover.last().orElse(null);
    if (last == null) {
      return;
    }
    if (!wiring.hasScopeOf(pipeline, last) || cutover.hasUsedOtherNames()) {
      throw otherMove("it had another database, selection, private fields or `sink.namespaces`");
    }
    try {
      wiring
          .changes(pipeline)
          .open(Optional.of(last), new StartFrom.Now(), last.copy().edits())
          .close();
    } catch (MillraceException e) {
      String why = e.failure().message();
      if (e.failure().code().equals("MR-POSITION-FOREIGN")) {
        throw otherMove(why);
      }
      // The source may be switched off after a complete cut-over. An incomplete one needs it, and
      // reports a lost position in a later step.
      if (cutover.stage() instanceof Cutover.Stage.Complete) {
        if (!choices.ignoreLateWrites()) {
          throw failure(CutoverCodes.UNCHECKED, "late writes cannot be ruled out", List.of(why));
        }
        print("not checked: whether this is the source that was moved: " + why);
      } else if (!(e.failure() instanceof Failure.PositionLost)) {
        throw e;
      }
    }
  }

  private CommandFailure otherMove(String why) {
    String summary = "the target has the cut-over of another move with the name " + pipeline.name();
    return failure(CutoverCodes.OTHER_MOVE, summary, List.of(why));
  }

  /** Looks for writes to the source after a complete cut-over, when the command is run again. */
  private Cutover.Stage.Complete withoutLateWrites(Cutover.Stage.Complete complete) {
    if (choices.ignoreLateWrites()) {
      return complete;
    }
    Cutover.Completion done = cutover.completion().orElseThrow(CutoverSteps::neverRan);
    List<String> found = new ArrayList<>();
    if (writes().after(done) instanceof SourceWrites.Result.Some(String what)) {
      found.add(what);
    }
    // grown() lists the collections that may have changed without an event, such as time series.
    done.grown().forEach(it -> found.add(it + " has changed, or the cut-over has no record of it"));
    requireNoProblems(
        found,
        CutoverCodes.LATE_WRITES,
        "the target may lack writes that the source got after the cut-over");
    if (done.wayBackSince().isPresent()) {
      print(
          "not checked: writes to the source after the rollback started at %s. %s"
              .formatted(
                  ClusterTime.iso(done.wayBackSince().get()), Messages.VERIFY_WAY_BACK.text()));
    }
    return complete;
  }

  /**
   * Runs the steps up to the end of the pipeline. Returns the position at which the target equals
   * the source.
   */
  private Checkpoint end(Consumer<Runnable> ending) {
    print("1/6 Checking that writes have stopped");
    Checkpoint quiet = requireNoWrites(watchForWrites());
    print("2/6 Waiting for the last change");
    try (LastChanges last =
        new LastChanges(wiring, pipeline, store(), cutover, writes(), this::detail)) {
      last.await(choices.timeout(), () -> requireNoWrites(writes().since(quiet)));
    }
    print("3/6 Building missing indexes and views, and copying time series");
    requireNoProblems(
        cutover.prepare(this::detail),
        CutoverCodes.INCOMPLETE,
        "the target cannot get all definitions");
    print("4/6 Comparing documents");
    List<String> differences = differences(documents().once(choices.compareAll()));
    // Report writes before differences, because they may be the cause.
    Checkpoint last = requireNoWrites(writesSince(quiet));
    requireNoProblems(differences, CutoverCodes.INCOMPLETE, "the target differs from the source");
    print("5/6 Ending the pipeline");
    ending.accept(() -> cutover.end(last));
    return last;
  }

  /**
   * Runs the last step, which enables what was off in the target during replication, such as the
   * expiry of TTL indexes.
   */
  private Cutover.Stage.Complete finish(Checkpoint last) {
    print("6/6 Turning on what was held back, and comparing definitions");
    requireNoLateWrites(last);
    requireNoProblems(
        cutover.turnOn(this::detail), CutoverCodes.UNFINISHED, "the target lacks definitions");
    requireNoLateWrites(last);
    return cutover.complete();
  }

  /** The dry run: shows what {@link #run} would do, and fails if that would fail. */
  void rehearse() {
    List<String> problems = new ArrayList<>();
    DocumentCheck.Round compared = null;
    Cutover.Stage stage = cutover.stage();
    switch (stage) {
      case Cutover.Stage.Complete complete -> {
        report(withoutLateWrites(complete));
        return;
      }
      case Cutover.Stage.Ended ended -> {
        print("The pipeline has ended in an earlier cut-over, which is not complete.");
        if (!choices.ignoreLateWrites()
            && writesSince(ended.last()) instanceof SourceWrites.Result.Some(String what)) {
          problems.add("the source was written to after the pipeline ended: " + what);
        }
      }
      case Cutover.Stage.Replicating replicating -> {
        print("Checking that writes have stopped");
        if (watchForWrites() instanceof SourceWrites.Result.Some(String what)) {
          problems.add("writes have not stopped: " + what);
        } else {
          new LastChanges(wiring, pipeline, store(), cutover, writes(), this::detail)
              .undelivered()
              .ifPresent(problems::add);
        }
        print("Comparing documents");
        compared = documents().catchingUp(choices.compareAll());
        problems.addAll(differences(compared));
      }
    }
    long begun = System.nanoTime();
    Cutover.Review review = cutover.review();
    Duration reviewing = Duration.ofNanos(System.nanoTime() - begun);
    print(
        review.steps().isEmpty()
            ? "The target has all definitions."
            : "The cut-over would do this in the target:");
    review.steps().forEach(this::detail);
    review.notes().forEach(this::print);
    problems.addAll(review.problems());
    problems.addAll(cutover.rehearse());
    if (compared != null) {
      new StopForecast(choices.quiet(), reviewing, compared, cutover.estimates())
          .lines()
          .forEach(this::print);
    }
    String code =
        stage instanceof Cutover.Stage.Ended ? CutoverCodes.UNFINISHED : CutoverCodes.INCOMPLETE;
    requireNoProblems(problems, code, "the cut-over would fail at present");
    print("Nothing prevents the cut-over. This dry run has changed none of your collections.");
  }

  /**
   * Watches the source for the {@code quiet} time. <em>Unstreamed</em> collections, such as time
   * series, have no change events, so their documents are counted before and after.
   */
  private SourceWrites.Result watchForWrites() {
    Map<Namespace, Long> before = cutover.countUnstreamed();
    SourceWrites.Result result = writes().during(choices.quiet(), checkpoint());
    Map<Namespace, Long> after = new TreeMap<>(cutover.countUnstreamed());
    after.entrySet().removeAll(before.entrySet());
    return orCountChanges(result, after.keySet());
  }

  private SourceWrites.Result writesSince(Checkpoint position) {
    return orCountChanges(writes().since(position), cutover.changedSincePrepared());
  }

  /** Returns {@code result}, or reports writes if any collection's document count has changed. */
  private static SourceWrites.Result orCountChanges(
      SourceWrites.Result result, Set<Namespace> withChangedCount) {
    return withChangedCount.isEmpty()
        ? result
        : new SourceWrites.Result.Some(
            "the number of documents has changed in " + new TreeSet<>(withChangedCount));
  }

  private static Checkpoint requireNoWrites(SourceWrites.Result result) {
    return switch (result) {
      case SourceWrites.Result.None none -> none.through();
      case SourceWrites.Result.Some some ->
          throw failure(CutoverCodes.WRITES, "writes have not stopped", List.of(some.what()));
    };
  }

  private void requireNoLateWrites(Checkpoint last) {
    if (!choices.ignoreLateWrites()
        && writesSince(last) instanceof SourceWrites.Result.Some(String what)) {
      throw failure(
          CutoverCodes.LATE_WRITES,
          "the target may lack writes that the source got after the pipeline ended",
          List.of(what));
    }
  }

  private DocumentCheck documents() {
    return new DocumentCheck(wiring, pipeline, store(), console.err());
  }

  private List<String> differences(DocumentCheck.Round compared) {
    return Stream.concat(compared.problems().stream(), cutover.gaps().stream()).toList();
  }

  private void report(Cutover.Stage.Complete complete) {
    complete.notes().forEach(this::print);
    print(
        "The cut-over of pipeline %s is complete. Applications can use the target."
            .formatted(pipeline.name()));
    complete
        .wayBack()
        .ifPresentOrElse(
            text -> {
              print("The configuration for a rollback follows on stdout.");
              console.data().print(text);
            },
            () ->
                print(
                    "There is no rollback, because the target does not have the source's documents unchanged."));
  }

  private static void requireNoProblems(List<String> problems, String code, String summary) {
    if (!problems.isEmpty()) {
      throw failure(code, summary, problems);
    }
  }

  static CommandFailure failure(String code, String summary, List<String> problems) {
    List<String> lines = new ArrayList<>(List.of(summary + ":"));
    problems.forEach(problem -> lines.add("  " + problem));
    Codes.action(code).ifPresent(action -> lines.add("What to do: " + action));
    return new CommandFailure(ExitCode.FAILED, code, String.join(System.lineSeparator(), lines));
  }

  private void print(String line) {
    console.err().println(line);
  }

  private void detail(String line) {
    print("    " + line);
  }

  @Override
  public void close() {
    cutover.close();
    if (source != null) {
      source.close();
    }
    if (store != null) {
      store.close();
    }
  }
}
