package dev.millrace.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import dev.millrace.engine.CopyRequest;
import dev.millrace.harness.Pipe;
import dev.millrace.harness.Scenario;
import dev.millrace.model.Change;
import dev.millrace.source.Subset;
import dev.millrace.testing.GuardsData;
import java.util.List;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@GuardsData
class ChangedFilterTest extends Scenario {
  private static final String TYPO = "{id: {$lt: 5}}";

  @ParameterizedTest
  @EnumSource(names = {"SQLITE", "MONGODB"})
  void keepsTheRowsUntilTheFilterIsCorrected(Pipe.Target target) throws Exception {
    Pipe pipe = held(target);
    pipe.kill();
    origin().update("a", 1, "would be a delete").insert("b", 100, "continues");
    pipe.start().awaitDelivered(Change.Upsert.class, "b", 1);
    // A pipeline can deliver before its supervisor shows it and accepts requests.
    assertHeld(pipe, "a");
    pipe.request(new CopyRequest.Again(List.of(), false));
    pipe.request(new CopyRequest.Again(List.of("a"), true));
    assertHeld(pipe, "a");

    restartWith(pipe, "{_id: {$lt: 5}}");

    pipe.awaitCommit();
    assertThat(rows(pipe, "a")).isEqualTo(5);
    assertThat(pipe.compare().stale()).isZero();
  }

  @Test
  void keepsRenamedRowsUntilTheOperatorConsents() throws Exception {
    Pipe pipe = held(Pipe.Target.SQLITE);
    origin().rename("a", "a2");
    assertHeld(pipe, "a2");

    pipe.request(new CopyRequest.Again(List.of("a2"), false));

    pipe.awaitCommit();
    assertThat(rows(pipe, "a2")).isZero();
  }

  @Test
  void keepsTheRowsOfACollectionThatIsFollowedAgain() {
    Pipe pipe = filled(Pipe.Target.SQLITE);
    pipe.stop();
    origin().insert("b", 100, "alone");
    pipe.following("b").start().awaitCommit();

    restartWith(pipe.following("a", "b"), TYPO);

    assertHeld(pipe, "a");
  }

  private Pipe filled(Pipe.Target target) {
    origin().fill("a", 0, 20).fill("b", 0, 3);
    Pipe pipe = pipe(target).start();
    pipe.awaitCommit();
    return pipe;
  }

  private Pipe held(Pipe.Target target) {
    Pipe pipe = filled(target);
    restartWith(pipe, TYPO);
    assertHeld(pipe, "a");
    return pipe;
  }

  private static void restartWith(Pipe pipe, String filter) {
    pipe.stop();
    BsonDocument none = new BsonDocument();
    Subset.Rule rule =
        new Subset.Rule(pipe.database + ".a*", new Subset(BsonDocument.parse(filter), none));
    pipe.subset(new Subset(none, none, List.of(rule))).start();
  }

  private static void assertHeld(Pipe pipe, String name) {
    pipe.await(
        "the request for consent",
        view ->
            view.waitingFor().contains("`millrace snapshot --overwrite " + pipe.named(name) + "`"));
    pipe.until("all rows", () -> rows(pipe, name) == 20);
    assertThat(pipe.delivered(Change.Delete.class, name)).isZero();
  }

  private static int rows(Pipe pipe, String name) {
    return pipe.image().size(new MongoNamespace(pipe.database, name));
  }
}
