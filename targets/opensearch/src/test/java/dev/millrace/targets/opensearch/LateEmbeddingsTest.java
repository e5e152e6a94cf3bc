package dev.millrace.targets.opensearch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.SearchServer.Product;
import dev.millrace.model.Finding;
import dev.millrace.table.TableView;
import dev.millrace.targets.Trial;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

/** Documents have empty lists until a job computes their embeddings. */
@NeedsServers
@SystemTest
class LateEmbeddingsTest extends SearchFixture {
  private static final List<Double> VECTOR = Collections.nCopies(64, 0.5);

  /** The reserved name makes each document one with a moved value. */
  private final String[] documents =
      IntStream.range(0, 10)
          .mapToObj("{_id: %d, _version: 1, embedding: []}"::formatted)
          .toArray(String[]::new);

  LateEmbeddingsTest() {
    super(Product.OPENSEARCH);
    setNative(true);
  }

  @Test
  void showsEachDocumentWithItsOwnEmbedding() {
    fillInOneEmbedding();

    assertOnlyOneHasAnEmbedding();
    assertThat(check()).isEmpty();
  }

  @Test
  void namesTheRebuildThatCuresAnIndexWithTheServersDefault() {
    live.call("PUT ~orders", "{settings: {'index.knn': true}}");
    fillInOneEmbedding();
    String cure = "`millrace rebuild shop.orders`";
    assertThat(check()).singleElement().asString().contains("MR-SEARCH-VECTORS", cure);
    try (TableView view = target.parts().tables().orElseThrow().open("test")) {
      assertThat(view.remarksOn(ORDERS::equals)).anyMatch(it -> it.toString().contains(cure));
      assertThat(view.unexpectedNames(ORDERS::equals)).isEmpty();
    }

    assertThat(rebuild(false, documents))
        .containsExactly("setting index.knn.derived_source.enabled from true to false");

    assertOnlyOneHasAnEmbedding();
    assertThat(check()).isEmpty();
  }

  private void fillInOneEmbedding() {
    insert(documents);
    live.call("POST ~orders/_refresh");
    documents[0] = "{_id: 0, embedding: %s}".formatted(VECTOR);
    insert(documents[0]);
    live.call("POST ~orders/_refresh");
    live.call("POST ~orders/_forcemerge?max_num_segments=1");
  }

  private void assertOnlyOneHasAnEmbedding() {
    assertThat(live.search("orders", "{}").at("/hits/hits"))
        .hasSameSizeAs(documents)
        .filteredOn(it -> !it.at("/_source/embedding").isEmpty())
        .map(it -> it.path("_id").asString())
        .containsExactly("0");
    assertThat(live.find("orders", "{knn: {embedding: {k: 5, vector: %s}}}".formatted(VECTOR)))
        .containsExactly("0");
    assertThat(differing(documents)).isEmpty();
  }

  private List<Finding> check() {
    Trial trial =
        new Trial(
            "test",
            Optional.empty(),
            List.of(source.read(ORDERS, BsonDocument.parse(documents[0]), source.generation())));
    return target.check(trial).stream().filter(it -> it.level() != Finding.Level.OK).toList();
  }
}
