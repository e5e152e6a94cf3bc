package dev.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import java.util.ArrayList;
import java.util.List;
import org.bson.Document;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Pipelines resume from the positions that a release has stored in CrateDB or a search cluster. */
abstract class PositionCases extends UpgradeFixture {
  /** Each has the pipeline {@code COLLECTION_TARGET}. The name says where its position began. */
  static final List<String> COLLECTIONS = List.of("own", "from_source", "from_file");

  private final String target;
  private @Nullable AutoCloseable restored;
  private String earlierToken;

  /**
   * @param target also the name of the configuration and of the source's database
   */
  PositionCases(Released shared, String target) {
    this.released = shared;
    this.target = target;
  }

  /** Loads the target's data, and sets its variable. Closing the result deletes the data. */
  abstract AutoCloseable restoreTarget() throws Exception;

  @BeforeAll
  void upgrade() throws Exception {
    use(released, target + ".yaml");
    restored = restoreTarget();
    for (String name : COLLECTIONS) {
      MongoCollection<Document> documents = collection(target, name);
      documents.deleteOne(Filters.eq(0));
      documents.updateOne(Filters.eq(1), Updates.set("n", 10));
      documents.insertOne(new Document("_id", 4).append("n", 4));
    }
    earlierToken = tokenInSource();
    startInThisJvm();
    relay.awaitDelivered(now());
  }

  @AfterAll
  void deleteData() throws Exception {
    if (relay != null) {
      relay.close();
    }
    if (restored != null) {
      restored.close();
    }
  }

  @ParameterizedTest
  @FieldSource("COLLECTIONS")
  void deliversTheChangesAfterItsPositionAndNothingElse(String collection) throws Exception {
    String name = collection + "_" + target;

    assertResumedWithoutSnapshot(name);
    assertThat(pipeline(name).path("events").asLong()).isEqualTo(3);
    assertThat(ask(name, "verify")).contains("\"documents\":4,", "\"extra\":0,");
  }

  /** A release before 2.0 would resume from that document. */
  @Test
  void theEarlierPositionInMongoDbStaysCurrent() {
    await().untilAsserted(() -> assertThat(tokenInSource()).isGreaterThan(earlierToken));
  }

  private String tokenInSource() {
    return collection(target, "cs_resume_tokens")
        .distinct("checkpoint.token._data", Filters.eq("from_source_" + target), String.class)
        .into(new ArrayList<>())
        .getFirst();
  }
}
