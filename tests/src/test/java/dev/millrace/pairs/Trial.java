package dev.millrace.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoDatabase;
import dev.millrace.cli.Ran;
import dev.millrace.lab.Lab;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** One pipeline with a pair of options, in which each event meets a collection of its own. */
final class Trial implements AutoCloseable {
  private final Pair pair;
  private final Target target;
  private final MongoDatabase source;
  private final Pipeline pipeline;
  private final Model model;
  private final Shop shop;

  /** Each difference, with the step after which it first showed. */
  private final Map<String, String> differences = new LinkedHashMap<>();

  Trial(Pair pair, Target.Kind kind, Path folder) {
    this.pair = pair;
    this.source = Lab.mongo().client().getDatabase(Lab.freshName("pairs"));
    this.target = kind.open(source.getName(), folder);
    this.pipeline = new Pipeline(pair, source.getName(), target, folder);
    this.model = new Model(pair, target.setsReplacedRowsAside());
    this.shop = new Shop(source, target, pipeline, model);
  }

  /** Returns all that differs from the model. */
  List<String> run() {
    if (pair.isRefused()) {
      Ran check = pipeline.command("check");
      assertThat(check.code()).isEqualTo(2);
      assertThat(check.err()).contains("filter", "delete");
      return List.of();
    }
    prepareRows();
    forEachEvent((event, name) -> event.happen(shop, name));
    compare("the events");
    stopAndUpgrade();
    compare("the restart");
    snapshot(true);
    writeAgain();
    compare("further writes");
    snapshot(false);
    return differences.entrySet().stream()
        .map(it -> "after %s, %s".formatted(it.getValue(), it.getKey()))
        .toList();
  }

  /** Gives each collection rows of the snapshot, of updates, and of deleted documents. */
  private void prepareRows() {
    forEachEvent((event, name) -> shop.insert(name, Shop.FIRST, "first"));
    pipeline.start();
    compare("the first snapshot");
    for (String name : model.collections()) {
      shop.update(name, Shop.UPDATED, "second");
      shop.update(name, Shop.REOPENED, "reopened");
      shop.delete(name, Shop.DELETED);
    }
    compare("the first changes");
    if (pair.has(Option.EXCLUSION)) {
      pipeline.stop();
      pipeline.exclude();
      model.exclude();
      pipeline.start();
      compare("the exclusion");
    }
  }

  private void stopAndUpgrade() {
    forEachEvent((event, name) -> event.beforeStop(shop, name));
    pipeline.stop();
    forEachEvent((event, name) -> event.whileStopped(shop, name));
    if (target.events().contains(Event.UPGRADE)) {
      Ran upgrade = pipeline.command("tables", "upgrade", "--overwrite");
      assertThat(upgrade.code()).as(upgrade.toString()).isZero();
    }
    pipeline.start();
  }

  private void snapshot(boolean keepsRows) {
    pipeline.requestSnapshots(keepsRows);
    model.snapshotAll(keepsRows);
    compare(keepsRows ? "`snapshot`" : "`snapshot --overwrite`");
  }

  /** Changes each collection, and creates the dropped and renamed ones again. */
  private void writeAgain() {
    for (String name : model.collections()) {
      for (int id : List.of(Shop.UNTOUCHED, Shop.UPDATED)) {
        if (model.exists(name, id)) {
          shop.update(name, id, "later");
        }
      }
    }
    forEachEvent((event, name) -> shop.insert(name, List.of(30), "later"));
  }

  private void forEachEvent(BiConsumer<Event, String> step) {
    for (Event event : target.events()) {
      event.collections(pair).forEach(name -> step.accept(event, name));
    }
  }

  private void compare(String step) {
    pipeline.awaitCommit();
    Differences.between(model, target).forEach(it -> differences.putIfAbsent(it, step));
    if (target.deadLetters() != model.deadLetters()) {
      differences.putIfAbsent(
          "%d dead letters, not %d".formatted(target.deadLetters(), model.deadLetters()), step);
    }
  }

  @Override
  public void close() {
    pipeline.close();
    target.close();
    source.drop();
  }
}
