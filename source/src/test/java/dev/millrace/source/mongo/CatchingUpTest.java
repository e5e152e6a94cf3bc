package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.source.Source;
import dev.millrace.source.mongo.protocol.QueryExpression;
import dev.millrace.source.mongo.protocol.StreamCommands;
import dev.millrace.source.mongo.protocol.StreamCommands.From;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a stream asks of the server so that waiting changes arrive soon. */
@NeedsServers
@GuardsData
class CatchingUpTest {
  private final Reading r = new Reading(Lab.mongo(), Lab.freshName("catching_up"));

  @AfterEach
  void drop() {
    r.db().drop();
  }

  @Test
  void repliesGrowSoThatTheTargetHasWorkMeanwhile() {
    r.db().createCollection("a");
    try (Source source = r.now()) {
      r.in("a").insertMany(IntStream.range(0, 1_200).mapToObj(id -> doc("{}")).toList());
      List<Integer> sizes = new ArrayList<>();
      for (int reply = 0; reply < 3; reply++) {
        List<Object> changes = new ArrayList<>();
        source.poll(1_000).changes().forEachRemaining(changes::add);
        sizes.add(changes.size());
      }
      assertThat(sizes).containsExactly(10, 1_000, 190);
    }
  }

  @Test
  void theServerTestsForWritesOfDocumentsBeforeTransactionsAndTheRest() {
    BsonDocument open =
        new StreamCommands(r.options(), false, new QueryExpression(false, false))
            .open(new From.Opening(), false);
    open.remove("readConcern");
    BsonDocument explain = doc("{explain: 1, verbosity: 'queryPlanner'}").append("explain", open);
    String filter =
        r.db()
            .runCommand(explain, BsonDocument.class)
            .getArray("stages")
            .getFirst()
            .asDocument()
            .getDocument("$cursor")
            .getDocument("queryPlanner")
            .getDocument("parsedQuery")
            .toJson();
    String neitherNoOpNorCommand = "\"$nor\": [{\"op\"";
    String writeOfDocument = "\"op\": {\"$in\": [\"d\", \"i\", \"u\"]"; // as 8.3 puts it
    assertThat(filter.substring(0, filter.indexOf("applyOps")))
        .containsAnyOf(neitherNoOpNorCommand, writeOfDocument);
  }
}
