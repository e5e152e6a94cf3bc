package dev.millrace.targets.postgres.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A sequence shows how often the server runs a lookup. */
@NeedsServers
@SystemTest
class SharedLookupsTest {
  private final Map<String, String> answers = new TreeMap<>();
  private Connection driver;
  private PipelinedStatements queue;

  @BeforeEach
  void connect() throws SQLException {
    driver =
        DriverManager.getConnection(
            "jdbc:postgresql://127.0.0.1:%d/postgres?user=postgres"
                .formatted(Lab.postgres().port()));
    SideConnections none = new SideConnections("postgres", "lookups", 0, () -> null, count -> {});
    queue = new PipelinedStatements(driver, none, () -> {});
    queue.add("CREATE TEMPORARY SEQUENCE runs");
  }

  @AfterEach
  void close() throws SQLException {
    driver.close();
  }

  private void lookUp(String task, String parameter) throws SQLException {
    queue.addLookup(
        "SELECT ? || nextval('runs')", row -> answers.put(task, row.getString(1)), parameter);
    queue.await();
  }

  @Test
  void tasksShareALookupOnlyIfItsParametersAreEqual() throws SQLException {
    queue.together(List.of("a1", "a2", "a3", "b1"), task -> lookUp(task, task.substring(0, 1)));

    assertThat(answers).isEqualTo(Map.of("a1", "a1", "a2", "a1", "a3", "a1", "b1", "b2"));
  }

  @Test
  void aLookupAfterAWriteSeesThatWrite() throws SQLException {
    queue.together(
        List.of("before", "writer", "after"),
        task -> {
          if (task.equals("writer")) {
            queue.add("ALTER SEQUENCE runs RESTART 7");
          }
          lookUp(task, "");
        });

    assertThat(answers).isEqualTo(Map.of("before", "1", "writer", "7", "after", "7"));
  }
}
