package dev.millrace.bench.anything;

import com.mongodb.MongoException;
import dev.millrace.bench.anything.Step.Kind;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Steps that act on Millrace. While it is killed or paused, the other steps become a backlog. */
final class MillraceSteps {
  static final Kind COMPARE = new Kind("compare", 0, step -> step.walk().compare());
  static final Kind KILL = new Kind("kill Millrace", 3, step -> step.walk().millrace().kill());
  static final Kind PAUSE = new Kind("pause Millrace", 2, step -> step.walk().millrace().pause());

  static final List<Kind> ALL =
      List.of(
          KILL,
          PAUSE,
          new Kind("let Millrace run", 3, step -> step.walk().millrace().run()),
          new Kind("ask for a new snapshot", 2, step -> step.walk().snapshot()),
          underLoad("stop the pipeline", 3, step -> step.walk().millrace().stopOnRequest()),
          underLoad("start the pipeline", 2, step -> step.walk().millrace().run()),
          underLoad("end Millrace with SIGTERM", 1, step -> step.walk().millrace().terminate()),
          underLoad(
              "reload with another stop_within",
              2,
              step -> step.walk().reloadWithStopWithin(step.random().nextInt(10, 400))),
          reload(Setup.Feature.FILTER).onlyForMirrors(),
          reload(Setup.Feature.PER_COLLECTION),
          reload(Setup.Feature.PROJECTION),
          reload(Setup.Feature.IMAGES));

  static final List<Kind> OF_CLUSTER =
      List.of(
          new Kind("kill the leader", 4, step -> step.walk().millrace().failOver(Instance::kill)),
          new Kind("pause the leader", 4, step -> step.walk().millrace().failOver(Instance::pause)),
          new Kind("kill a follower", 2, step -> step.walk().millrace().killFollower()));

  private MillraceSteps() {}

  /** Acts while hundreds of documents arrive, so that the action often finds a batch in flight. */
  private static Kind underLoad(String name, int weight, Consumer<StepContext> action) {
    return new Kind(
        name + " during inserts into %s",
        weight,
        step -> {
          StepContext writer =
              new StepContext(
                  step.walk(),
                  step.name(),
                  step.other(),
                  new SplittableRandom(step.random().nextLong()));
          DocumentSteps.insertMany(writer);
          CompletableFuture<Void> load =
              CompletableFuture.runAsync(
                  () -> IntStream.range(0, 3).forEach(any -> DocumentSteps.insertMany(writer)),
                  Thread::startVirtualThread);
          action.accept(step);
          try {
            load.join();
          } catch (CompletionException e) {
            throw e.getCause() instanceof MongoException refusal ? refusal : e;
          }
        });
  }

  static Kind reload(Setup.Feature feature) {
    return new Kind(
        "reload, to switch " + feature.name().toLowerCase(Locale.ROOT),
        1,
        step -> step.walk().reload(feature));
  }
}
