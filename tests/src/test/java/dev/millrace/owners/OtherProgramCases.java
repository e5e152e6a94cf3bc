package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Aggregates;
import dev.millrace.lab.Lab;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What must hold in every target in which another program keeps data. */
@NeedsServers
@GuardsData
abstract class OtherProgramCases {
  final String database = Lab.freshName("program");
  final MongoDatabase source = Lab.mongo().client().getDatabase(database);
  private final List<Neighbour> all = new ArrayList<>();
  private int marks;

  @TempDir Path folder;

  /** The keys of {@code sink} in a file. */
  abstract String sink();

  /**
   * Fills the place that Millrace would use for this collection. A table has the columns that
   * Millrace needs, and rows with the ids 1 and 100.
   */
  abstract void plant(String collection) throws Exception;

  /** Reads the program's data with the target's own client. */
  abstract List<String> planted(String collection) throws Exception;

  @AfterEach
  void stopAll() {
    all.forEach(Neighbour::close);
    source.drop();
  }

  /** The further keys of the source, the sink and the pipeline each follow a comma. */
  Neighbour pipeline(String ofSource, String ofSink, String more) throws IOException {
    all.add(
        new Neighbour(
            folder,
            "{name: shop, source: {uri: '%s'%s}, sink: {%s%s}%s}"
                .formatted(Lab.mongo().uri(database), ofSource, sink(), ofSink, more)));
    return all.getLast();
  }

  void insert(String collection, int from, int to) {
    OwnerCases.insert(source, collection, from, to);
  }

  /** Waits until the pipeline has delivered all changes so far, and has no snapshot to take. */
  void awaitDelivery(Neighbour shop) {
    insert("marks", marks, ++marks);
    shop.awaitRows("marks", marks).awaitSnapshots();
  }

  @Test
  void itsDataOutlastsAStartASnapshotADropAndARename() throws Exception {
    Map<String, List<String>> before = new TreeMap<>();
    for (String name : List.of("orders", "drafts", "reports", "totals")) {
      plant(name);
      before.put(name, planted(name));
      assertThat(before.get(name)).isNotEmpty();
    }
    insert("orders", 0, 3);
    insert("upload", 0, 3);
    insert("marks", marks, ++marks);
    Neighbour shop = pipeline("", "", "");
    List<Runnable> steps =
        List.of(
            shop::start,
            () -> shop.requestSnapshot("orders"),
            () -> insert("drafts", 0, 3),
            () -> source.getCollection("drafts").drop(),
            () ->
                source
                    .getCollection("upload")
                    .aggregate(List.of(Aggregates.out("totals")))
                    .toCollection(),
            () -> rename("upload", "reports"),
            shop::start,
            () -> rename("orders", "former"),
            () -> source.getCollection("reports").drop());

    for (Runnable step : steps) {
      step.run();
      awaitDelivery(shop);
      for (String name : before.keySet()) {
        assertThat(planted(name))
            .as("%s after step %d", name, steps.indexOf(step))
            .isEqualTo(before.get(name));
      }
    }
    shop.awaitRows("former", 3);
  }

  private void rename(String from, String to) {
    source.getCollection(from).renameCollection(new MongoNamespace(database, to));
  }
}
