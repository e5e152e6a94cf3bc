package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.CommitPoint;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Repetition;
import dev.millrace.testing.SinkContractTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * The contract of all sinks, with the default catalog and deletion vectors. The usual builds run
 * {@link IcebergRestSinkTest}, whose catalog can also stall.
 */
@Repetition
@GuardsData
class IcebergSinkTest extends SinkContractTest {
  @TempDir Path folder;
  TestLake lake;

  @BeforeEach
  void create() throws Exception {
    lake = new TestLake(folder);
  }

  @AfterEach
  void close() throws IOException {
    lake.close();
  }

  @Override
  protected void assertKeptBesideRenamed(BsonDocument kept, BsonDocument renamed) {
    assertHolds(ITEMS, renamed);
    assertThat(lake.tableNames())
        .filteredOn(it -> it.startsWith("items_replaced_"))
        .singleElement()
        .satisfies(it -> assertThat(lake.rows(it)).hasSize(1));
  }

  @Override
  protected Sink openSink() {
    return lake.open("json: relaxed", context(TestLake.PIPELINE));
  }

  @Override
  protected Kind kind() {
    return Kind.TABLES;
  }

  @Override
  protected Set<Trait> lacks() {
    return Set.of(Trait.TAKES_PATCHES, Trait.GUARDS_VERSIONS, Trait.STALLS);
  }

  @Override
  protected Map<String, BsonDocument> documents(Namespace namespace) {
    return lake.documents(namespace);
  }

  @Override
  protected Optional<CommitPoint> committed() {
    return Optional.ofNullable(lake.state().contents().commitPoint());
  }

  @Override
  protected void loseAll() {
    lake.lake()
        .tableNames()
        .forEach(it -> lake.lake().catalog().dropTable(lake.lake().identifier(it)));
  }

  @Override
  protected int operationsOfOneTransaction() {
    return 5;
  }
}
