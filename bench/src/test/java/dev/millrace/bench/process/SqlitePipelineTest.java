package dev.millrace.bench.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;

final class SqlitePipelineTest {
  @Test
  void addsTheTablesAndIndexesThatItsFileLacks() throws Exception {
    try (SqlitePipeline few = new SqlitePipeline("unused");
        SqlitePipeline many = new SqlitePipeline("unused")) {
      execute(few, "CREATE TABLE a (id)");
      execute(many, "CREATE TABLE a (id); CREATE TABLE z (id); CREATE INDEX of_z ON z (id)");

      few.addTablesOf(many);

      try (Connection connection = few.connect();
          Statement statement = connection.createStatement();
          ResultSet row =
              statement.executeQuery(
                  "SELECT group_concat(name ORDER BY name) FROM sqlite_schema")) {
        assertThat(row.next()).isTrue();
        assertThat(row.getString(1)).isEqualTo("a,of_z,z");
      }
    }
  }

  private static void execute(SqlitePipeline pipeline, String sql) throws SQLException {
    try (Connection connection = pipeline.connect();
        Statement statement = connection.createStatement()) {
      statement.executeUpdate(sql);
    }
  }
}
