package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static dev.millrace.source.mongo.Reading.take;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.ClientSession;
import com.mongodb.client.model.Updates;
import dev.millrace.lab.Lab;
import dev.millrace.model.Batch;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Position;
import dev.millrace.source.PreImage;
import dev.millrace.source.Source;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** With so many names that the server filters none, no position shows another collection's id. */
@NeedsServers
@GuardsData
class ForeignTokensTest {
  private static final BsonDocument SESSION = doc("{_id: 'canary'}");

  private final Reading r =
      new Reading(Lab.mongo(), Lab.freshName("foreign"))
          .collections(
              Stream.concat(Stream.of("orders"), IntStream.range(0, 100).mapToObj(i -> "c" + i))
                  .toArray(String[]::new));

  private final List<Change.Streamed> changes = new ArrayList<>();

  @BeforeEach
  void createCollections() {
    r.db().createCollection("orders");
    r.db().runCommand(doc("{create: 'sessions', changeStreamPreAndPostImages: {enabled: true}}"));
  }

  @AfterEach
  void drop() {
    r.db().drop();
  }

  @Test
  void aStartRepeatsNoOwnEventOfTheSameTransaction() {
    try (Source source = r.now()) {
      Position reached =
          positionAfter(
              source,
              session -> {
                session.startTransaction();
                r.in("orders").insertOne(session, doc("{_id: 1}"));
                r.in("sessions").insertOne(session, SESSION);
                session.commitTransaction();
              });

      assertThat(changes).map(Reading::brief).containsExactly("insert orders 1");
      assertResumesAtNextOrder(source, reached);
    }
  }

  @Test
  void thePositionAdvancesWhileOnlyOtherCollectionsChange() {
    try (Source source = r.now()) {
      r.in("orders").insertOne(doc("{_id: 1}"));
      Position reached = positionAfter(source, it -> r.in("sessions").insertOne(it, SESSION));

      assertThat(changes).map(Reading::brief).containsExactly("insert orders 1");
      assertThat(reached).isGreaterThan(changes.getFirst().event().position());
      assertResumesAtNextOrder(source, reached);
    }
  }

  @Test
  void theLastFragmentOfALargeEventIsForeignToo() {
    r.in("sessions").insertOne(SESSION.clone().append("data", large("a")));
    try (Source source = r.before(PreImage.WHEN_AVAILABLE).now()) {
      Position reached =
          positionAfter(
              source,
              it -> r.in("sessions").updateOne(it, SESSION, Updates.set("data", large("b"))));

      assertResumesAtNextOrder(source, reached);
    }
  }

  private static BsonString large(String letter) {
    return new BsonString(letter.repeat(9_000_000));
  }

  /** Reads past the write, and checks each position on the way. */
  private Position positionAfter(Source source, Consumer<ClientSession> write) {
    long written;
    try (ClientSession session = r.client().startSession()) {
      write.accept(session);
      written = session.getOperationTime().getValue();
    }
    List<Position> positions = new ArrayList<>(List.of(source.opened()));
    long frontier = ClusterTime.NONE;
    for (int polls = 0; !ClusterTime.isAfter(frontier, written); polls++) {
      assertThat(polls).isLessThan(600);
      Batch batch = source.poll(100);
      batch.changes().forEachRemaining(changes::add);
      Optional.ofNullable(batch.through()).ifPresent(positions::add);
      frontier = batch.frontier();
    }

    String inTokens = HexFormat.of().withUpperCase().formatHex("canary".getBytes(UTF_8));
    assertThat(positions).isSorted().noneMatch(it -> it.data().contains(inTokens));
    return positions.getLast();
  }

  private void assertResumesAtNextOrder(Source earlier, Position position) {
    r.in("orders").insertOne(doc("{_id: 2}"));
    try (Source resumed = r.after(earlier, position)) {
      assertThat(take(resumed, 1)).map(Reading::brief).containsExactly("insert orders 2");
    }
  }
}
