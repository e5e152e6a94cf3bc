package dev.millrace.connect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.MongoDeployment;
import dev.millrace.lab.MongoServers;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A connector notices that MongoDB was restored from a backup while it was stopped. */
@NeedsServers
@GuardsData
class RestoreTest extends SwitchFixture {
  private static MongoServers servers;

  @BeforeAll
  static void startServer() {
    servers = MongoServers.replicaSet();
  }

  @AfterAll
  static void stopServer() {
    if (servers != null) {
      servers.close();
    }
  }

  @Override
  MongoDeployment mongo() {
    return servers;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void takesANewSnapshotAlsoIfTasksAreMerged(int earlierTasks, @TempDir Path folder)
      throws IOException {
    List.of("items", "others").forEach(name -> insert(name, 1));
    run(debezium(""), earlierTasks);
    servers.backUp(0, folder.resolve("backup"));
    deliver("items", 2);
    worker.stopTasks();
    servers.restore(0, folder.resolve("backup"));
    insert("others", 2);

    run(debezium(""), 1);
    deliver("items", 3);

    assertThat(log()).contains("MR-SOURCE-RESTORED");
    assertThat(ids("items")).containsExactly(1, 2, 1, 3);
  }
}
