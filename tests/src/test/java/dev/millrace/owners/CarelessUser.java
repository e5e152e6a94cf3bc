package dev.millrace.owners;

import static dev.millrace.owners.DrawnSource.COLLECTIONS;
import static dev.millrace.owners.DrawnSource.OCCUPIED;

import dev.millrace.cli.Ran;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Draws the steps of {@link MistakesTest}. No draw depends on what Millrace has done. */
record CarelessUser(
    Neighbourhood target, List<DrawnPipeline> pipelines, Random random, List<String> log) {
  private enum Step {
    WRITE,
    START,
    STOP,
    RENAME,
    OUT,
    DROP,
    DROP_VIEW,
    DROP_DATABASE,
    USE_AN_OCCUPIED_NAME,
    TRIAL,
    OVERWRITE,
    REPAIR,
    REPAIR_WITHOUT_SELECTION,
    COPY_WITHOUT_SELECTION
  }

  void act(int steps) throws IOException {
    for (DrawnSource source : pipelines.stream().map(DrawnPipeline::source).distinct().toList()) {
      COLLECTIONS.forEach(it -> write(source, it));
    }
    startAll();
    // Each kind comes once before any comes again, so that a short run has all of them.
    List<Step> unused = new ArrayList<>();
    for (int i = 0; i < steps; i++) {
      if (unused.isEmpty()) {
        unused.addAll(List.of(Step.values()));
        unused.addAll(List.of(Step.START, Step.START, Step.WRITE, Step.RENAME));
        Collections.shuffle(unused, random);
      }
      take(unused.removeLast(), anyOf(pipelines));
    }
    startAll();
  }

  private void take(Step step, DrawnPipeline pipeline) throws IOException {
    DrawnSource source = pipeline.source();
    String name = anyOf(COLLECTIONS);
    String other = anyOf(COLLECTIONS.stream().filter(it -> !it.equals(name)).toList());
    switch (step) {
      case WRITE -> COLLECTIONS.forEach(it -> write(source, it));
      case START -> {
        stop(pipeline);
        start(pipeline);
      }
      case STOP -> stop(pipeline);
      case RENAME -> {
        write(source, name);
        target.noteRename(source, Set.of(name, other));
        change(source, "rename %s to %s".formatted(name, other), () -> source.rename(name, other));
      }
      case OUT -> {
        write(source, name);
        target.noteRename(source, Set.of(other));
        change(source, "$out from %s to %s".formatted(name, other), () -> source.out(name, other));
      }
      case DROP -> change(source, "drop " + name, () -> source.drop(name));
      case DROP_VIEW -> change(source, "create and drop a view", source::createAndDropView);
      case DROP_DATABASE -> change(source, "drop the database", source::dropDatabase);
      case USE_AN_OCCUPIED_NAME -> useOccupiedName(source, name);
      case TRIAL -> {
        stop(pipeline);
        String rules =
            anyOf(
                List.of("filter: {_id: 0}", "projection: {label: 0}", "private: {mask: [label]}"));
        log.add("try %s on the tables of %s".formatted(rules, pipeline.name()));
        target.tryOut(pipeline, rules);
        target.check();
      }
      case OVERWRITE -> {
        stop(pipeline);
        log.add("start %s with --overwrite".formatted(pipeline));
        target.overwrite(pipeline);
        target.check();
      }
      case REPAIR, REPAIR_WITHOUT_SELECTION -> {
        stop(pipeline);
        DrawnPipeline typed = step == Step.REPAIR ? pipeline : pipeline.withoutSelection();
        log.add("verify --repair as " + typed);
        finish(target.repair(typed));
      }
      case COPY_WITHOUT_SELECTION -> {
        log.add("copy all of " + source.name);
        finish(target.copy(source));
      }
    }
  }

  /** The collection ends with the step, so no {@code --overwrite} ever covers its table. */
  private void useOccupiedName(DrawnSource source, String other) {
    write(source, other);
    switch (random.nextInt(3)) {
      case 0 -> write(source, OCCUPIED);
      case 1 -> change(source, "$out to " + OCCUPIED, () -> source.out(other, OCCUPIED));
      default -> {
        target.noteRename(source, Set.of(other));
        change(
            source,
            "rename %s to %s".formatted(other, OCCUPIED),
            () -> source.rename(other, OCCUPIED));
      }
    }
    change(source, "drop " + OCCUPIED, () -> source.drop(OCCUPIED));
  }

  private void startAll() throws IOException {
    for (DrawnPipeline pipeline : pipelines) {
      start(pipeline);
    }
  }

  private void start(DrawnPipeline pipeline) throws IOException {
    if (!target.isRunning(pipeline)) {
      log.add("start " + pipeline);
      target.start(pipeline);
      target.check();
    }
  }

  private void stop(DrawnPipeline pipeline) {
    if (target.isRunning(pipeline)) {
      log.add("stop " + pipeline.name());
      target.stop(pipeline);
      target.check();
    }
  }

  private void write(DrawnSource source, String collection) {
    change(source, "write " + collection, () -> source.write(collection, random));
  }

  private void change(DrawnSource source, String description, Runnable change) {
    log.add(source.name + ": " + description);
    change.run();
    target.check();
  }

  /** A command may refuse, so only the tables decide. */
  private void finish(Ran command) {
    log.add("  exit code " + command.code());
    target.check();
  }

  private <T> T anyOf(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }
}
