package dev.millrace.views;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.model.Position;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Origin;
import dev.millrace.testing.SystemTest;
import dev.millrace.views.query.ViewRules;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Repeated and slow work. The test moves the clock, and all work has a short pause. */
@NeedsServers
@SystemTest
class ViewPausesTest {
  private static final String LIKES =
      "{$lookup: {from: 'likes', localField: '_id', foreignField: 'post', as: 'n'}}, {$set: {n: {$size: '$n'}}}";

  private final Origin origin = new Origin(Lab.mongo(), Lab.freshName("pauses"));
  private final AtomicLong clock = new AtomicLong();

  private class Pausing extends ViewRules.WithoutPauses {
    @Override
    public long nanoTime() {
      return clock.get();
    }

    @Override
    public long pauseNanos(long workNanos) {
      return 1;
    }
  }

  @AfterEach
  void dropDatabase() {
    origin.close();
  }

  private void run(String command) {
    origin.database().runCommand(BsonDocument.parse(command));
  }

  private ViewTables follow(String on, String stages, ViewRules rules) {
    run("{insert: 'posts', documents: [{_id: 1}, {_id: 2}]}");
    run("{create: 'likes'}");
    run("{create: 'v', viewOn: '%s', pipeline: [%s]}".formatted(on, stages));
    return new ViewTables(origin.database(), List.of("likes", "v"), rules);
  }

  private static void stepUntil(ViewTables tables, BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      tables.step();
    }
  }

  private void like(int post, ViewTables tables) {
    int before = tables.table("likes").size();
    run("{insert: 'likes', documents: [{post: %d}]}".formatted(post));
    stepUntil(tables, () -> tables.table("likes").size() > before);
  }

  private static int likesOf(int post, ViewTables tables) {
    return tables.table("v").get(String.valueOf(post)).getNumber("n").intValue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "posts |" + LIKES,
        "likes | {$group: {_id: '$post', n: {$sum: 1}}}",
        "likes | {$group: {_id: '$post', n: {$sum: 1}, first: {$first: '$_id'}}}",
        "likes | {$group: {_id: '$post', n: {$sum: 1}}}, {$limit: 5}"
      })
  void changesDuringAPauseCostOneRowAndDelayNoOtherView(String on, String stages) {
    try (ViewTables tables = follow(on, stages, new Pausing())) {
      clock.addAndGet(TimeUnit.SECONDS.toNanos(1));
      like(1, tables);
      tables.catchUp();
      like(1, tables);
      Position held = tables.position();
      like(1, tables);
      like(1, tables);
      tables.readStream();
      assertThat(likesOf(1, tables)).isOne();
      assertThat(tables.position()).isEqualTo(held);

      int before = tables.delivered;
      clock.addAndGet(TimeUnit.SECONDS.toNanos(1));
      tables.catchUp();
      assertThat(likesOf(1, tables)).isEqualTo(4);
      assertThat(tables.delivered - before).isOne();
    }
  }

  @Test
  void aPausedRowDelaysNoOtherRowAndSurvivesAKill() {
    try (ViewTables tables = follow("posts", LIKES, new Pausing())) {
      like(1, tables);
      tables.catchUp();
      like(1, tables);
      like(2, tables);
      stepUntil(tables, () -> likesOf(2, tables) == 1);
      assertThat(likesOf(1, tables)).isOne();

      tables.kill();
      stepUntil(tables, () -> likesOf(1, tables) == 2);
    }
  }

  @Test
  void aViewOfThePresentTimeIsReadAtItsInterval() {
    try (ViewTables tables =
        follow("posts", "{$set: {at: '$$NOW', r: {$rand: {}}}}", new Pausing())) {
      tables.catchUp();
      BsonDocument before = tables.table("v").get("1");

      clock.addAndGet(TimeUnit.MINUTES.toNanos(1));
      stepUntil(tables, () -> tables.delivered == 2);
      assertThat(tables.table("v").get("1")).isNotEqualTo(before);
    }
  }

  @Test
  void aSlowRowFailsAloneWhileTheOtherViewGoesOn() {
    ViewRules impatient =
        new ViewRules.WithoutPauses() {
          @Override
          public Duration queryLimit() {
            return Duration.ofSeconds(4);
          }
        };
    String range = "{$set: {i: {$range: [0, '$$n']}}}, {$unwind: '$i'}";
    String endless =
        "{$lookup: {from: 'posts', localField: '_id', foreignField: '_id', let: {n: {$ifNull: ['$work', 1]}}, as: 'x', pipeline: [%s, %1$s, %1$s, {$count: 'n'}]}}"
            .formatted(range);
    try (ViewTables tables = follow("posts", endless, impatient)) {
      run("{update: 'posts', updates: [{q: {_id: 1}, u: {$set: {work: 100000}}}]}");
      like(1, tables);
      run("{update: 'posts', updates: [{q: {_id: 2}, u: {$set: {n: 7}}}]}");
      tables.catchUp();

      assertThat(tables.table("v").get("1")).isEqualTo(ViewTables.FAILED);
      assertThat(likesOf(2, tables)).isEqualTo(7);
    }
  }
}
