package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.WriteConcern;
import dev.millrace.lab.MongoServers;
import dev.millrace.model.MillraceException;
import dev.millrace.source.Source;
import dev.millrace.source.mongo.stream.MajorityWatch;
import dev.millrace.source.mongo.stream.MajorityWatch.Writes;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.bson.BsonTimestamp;
import org.junit.jupiter.api.Test;

/** A primary that goes on without its majority, of whose writes no change stream tells. */
class MajorityWatchTest {
  private final MajorityWatch watch = new MajorityWatch(() -> 0);

  private void look(int primary, int majority, int second) {
    watch.failIfStalled(
        new Writes(new BsonTimestamp(primary, 1), new BsonTimestamp(majority, 1)),
        TimeUnit.SECONDS.toNanos(second));
  }

  @Test
  void reportsAMajorityThatStandsStillWhileThePrimaryWrites() {
    look(100, 90, 0);
    look(101, 90, 4);
    assertThatThrownBy(() -> look(102, 90, 5)).hasMessageContaining("MR-SOURCE-NO-MAJORITY");
  }

  @Test
  void acceptsAMajorityThatIsSlowOrHasNothingToDo() {
    assertThatNoException()
        .as("a majority that stays 30 s behind")
        .isThrownBy(() -> IntStream.range(0, 30).forEach(at -> look(100 + at, 70 + at, at)));
    assertThatNoException()
        .as("an idle primary")
        .isThrownBy(() -> IntStream.range(30, 60).forEach(at -> look(130, 130, at)));

    // The idle time does not count towards a later standstill.
    look(131, 130, 60);
    look(131, 130, 64);
    assertThatThrownBy(() -> look(131, 130, 65)).hasMessageContaining("MR-SOURCE-NO-MAJORITY");
  }

  /** One of two members votes, so that the primary stays one, but no longer replicates. */
  @Test
  @NeedsServers
  @SystemTest
  void failsWithTheReasonUntilTheMajorityIsBack() {
    try (MongoServers servers = MongoServers.builder().nodes(2).start()) {
      Reading r = new Reading(servers, "shop");
      r.in("a").insertOne(doc("{_id: 1}"));
      Source source = r.now();
      int secondary = 1 - servers.awaitPrimary();
      servers.run(secondary, doc("{configureFailPoint: 'stopReplProducer', mode: 'alwaysOn'}"));
      r.in("a").withWriteConcern(WriteConcern.W1).insertOne(doc("{_id: 2}"));
      assertThatThrownBy(
              () -> {
                while (true) {
                  source.poll(1_000);
                }
              })
          .isInstanceOf(MillraceException.class)
          .hasMessageContaining("MR-SOURCE-NO-MAJORITY");
      source.close();
      servers.failPointOff("stopReplProducer");
      r.in("a").withWriteConcern(WriteConcern.MAJORITY).insertOne(doc("{_id: 3}"));
      r.now().close();
    }
  }
}
