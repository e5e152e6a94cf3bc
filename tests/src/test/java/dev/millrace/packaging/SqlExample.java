package dev.millrace.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.testing.Repository;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A question in the manual, with its SQL and the table that answers it.
 *
 * @param queries one for both databases, or the first for PostgreSQL and the second for SQLite
 */
record SqlExample(List<String> queries, List<List<String>> answer) {
  private static final Pattern QUERY = Pattern.compile("```sql\n([^`]*)```");
  private static final Pattern ROW = Pattern.compile("(?m)^\\| (.*) \\|$");

  /** Returns the sections whose heading is a question. */
  static List<SqlExample> in(String page) {
    return Stream.of(Repository.read(Repository.root().resolve(page)).split("\n## "))
        .filter(section -> section.lines().findFirst().orElseThrow().endsWith("?"))
        .map(SqlExample::of)
        .toList();
  }

  private static SqlExample of(String section) {
    return new SqlExample(
        QUERY.matcher(section).results().map(it -> it.group(1)).toList(),
        ROW.matcher(section)
            .results()
            .skip(1)
            .map(row -> Stream.of(row.group(1).split(" \\| ")).map(SqlExample::plain).toList())
            .toList());
  }

  void assertAnswers(Connection postgres, Connection sqlite) throws SQLException {
    assertThat(rows(postgres, queries.getFirst())).as(queries.getFirst()).isEqualTo(answer);
    assertThat(rows(sqlite, queries.getLast())).as(queries.getLast()).isEqualTo(answer);
  }

  private static List<List<String>> rows(Connection connection, String query) throws SQLException {
    List<List<String>> rows = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(query)) {
      while (row.next()) {
        List<String> values = new ArrayList<>();
        for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
          values.add(plain(row.getString(i)));
        }
        rows.add(values);
      }
    }
    return rows;
  }

  /** SQLite prints 5.5 where PostgreSQL prints 5.50. */
  private static String plain(String value) {
    return value.matches("\\d+\\.\\d+")
        ? new BigDecimal(value).stripTrailingZeros().toPlainString()
        : value;
  }
}
