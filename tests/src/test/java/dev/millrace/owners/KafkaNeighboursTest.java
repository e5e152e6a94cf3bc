package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import dev.millrace.lab.Lab;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two pipelines write one topic. In Kafka, {@link Neighbour#keys} lists only the keys that the
 * pipeline may remove.
 */
@NeedsServers
@GuardsData
class KafkaNeighboursTest {
  private final String database = Lab.freshName("owners");
  private final MongoDatabase source = Lab.mongo().client().getDatabase(database);
  @TempDir Path folder;

  @AfterEach
  void dropSource() {
    source.drop();
  }

  private Neighbour pipeline(String name, String ofSource) throws IOException {
    return new Neighbour(
        folder,
        "{name: %s, source: {uri: '%s'%s}, sink: {type: kafka, servers: '%s', value: document, state_topic: %s-%s}}"
            .formatted(
                name, Lab.mongo().uri(database), ofSource, Lab.kafka().address(), database, name));
  }

  @Test
  void aPipelineWithOtherRulesRemovesKeysOnlyWithOverwrite() throws IOException {
    OwnerCases.insert(source, "orders", 0, 5);
    try (Neighbour shop = pipeline("shop", "");
        Neighbour rival = pipeline("rival", ", filter: {n: 1}");
        Neighbour heir = pipeline("heir", ", filter: {n: 2}")) {
      shop.start().awaitConsistent().close();
      assertThat(rival.command("check").out()).contains("MR-KAFKA-FOREIGN", database + "-shop");
      rival.start().awaitConsistent().close();
      assertThat(rival.command("verify", "--repair").code()).isZero();
      assertThat(shop.keys("orders")).containsExactly("0", "2", "3", "4");

      heir.startOverwriting().awaitConsistent();
      assertThat(heir.keys("orders")).containsExactly("2");
      assertThat(shop.keys("orders")).isEmpty();
    }
  }

  @Test
  void aRenamedPipelineGetsTheKeysOnceTheOldOneHasStopped() throws IOException {
    OwnerCases.insert(source, "orders", 0, 2);
    try (Neighbour old = pipeline("old", "");
        Neighbour next = pipeline("next", "")) {
      next.start().awaitConsistent().close();
      Neighbour running = old.start().awaitConsistent();
      assertThat(next.keys("orders")).isEmpty();
      running.close();
      // The stop is visible only when the broker has marked the end of the last transaction.
      next.awaitRows("orders", 2);

      source.getCollection("orders").drop();
      next.start();
      old.awaitRows("orders", 0);
    }
  }

  @Test
  void aNamesakeNeitherTakesThePositionNorStopsItsOwner() throws Exception {
    OwnerCases.insert(source, "orders", 0, 2);
    OwnerCases.insert(source, "users", 0, 1);
    try (Neighbour shop = pipeline("shop", ", collections: [orders]");
        Neighbour otherDatabase = pipeline("shop", ", database: " + database + "_staff");
        Neighbour otherCollection = pipeline("shop", ", collections: [users]")) {
      shop.start().awaitConsistent();

      assertThat(otherCollection.command("check").out()).contains("MR-POSITION-SHARED");
      assertThat(otherCollection.start().awaitStopped().code()).isEqualTo("MR-POSITION-SHARED");
      OwnerCases.insert(source, "orders", 2, 3);
      shop.awaitRows("orders", 3).close();
      assertThat(otherDatabase.start().awaitStopped().code()).isEqualTo("MR-POSITION-SHARED");

      // After a stop, other collections of the same database are an edit of the pipeline.
      otherCollection.start().awaitRows("users", 1);
    }
  }

  @Test
  void anArchiveTakesATopicWithItsKeptKeys() throws IOException {
    OwnerCases.insert(source, "orders", 0, 3);
    try (Neighbour old = pipeline("old", OwnerCases.ARCHIVE);
        Neighbour next = pipeline("next", OwnerCases.ARCHIVE)) {
      old.start().awaitConsistent().close();
      source.getCollection("orders").deleteOne(Filters.eq(0));

      next.startOverwriting().awaitConsistent().close();
      assertThat(next.keys("orders")).hasSize(3);
    }
  }
}
