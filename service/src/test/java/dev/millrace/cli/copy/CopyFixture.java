package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import dev.millrace.cli.Ran;
import dev.millrace.lab.Lab;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A source with three collections, and the commands that copy it. */
abstract class CopyFixture {
  final String database = Lab.freshName("copy");
  final MongoDatabase source = Lab.mongo().client().getDatabase(database);
  String uri = Lab.mongo().uri(database);
  String target;
  String jdbc;
  final Map<String, String> environment = new HashMap<>();
  @TempDir Path folder;

  @BeforeEach
  void prepare() {
    environment.put("XDG_STATE_HOME", folder.toString());
    fill(source);
    target = folder.resolve("shop.db").toString();
    jdbc = "jdbc:sqlite:" + target;
  }

  @AfterEach
  void drop() {
    source.drop();
  }

  void usePostgres() {
    Lab.postgres().createDatabase(database);
    target = Lab.postgres().uri(database);
    jdbc = Lab.postgres().url(database);
  }

  static void fill(MongoDatabase database) {
    for (String name : List.of("users", "orders", "carts")) {
      database.getCollection(name).insertMany(List.of(document(1, "Ada"), document(2, "Linus")));
    }
  }

  static void change(MongoDatabase database) {
    database.getCollection("users").insertOne(document(3, "Grace"));
    database
        .getCollection("users")
        .updateOne(Filters.eq(1), new Document("$set", new Document("name", "Edsger")));
    database.getCollection("users").deleteOne(Filters.eq(2));
    database.getCollection("carts").drop();
  }

  static Document document(int id, String name) {
    return new Document("_id", id).append("name", name);
  }

  Ran run(String command, String... options) {
    return Ran.with(
        environment, Stream.concat(Stream.of(command, uri, target), Stream.of(options)).toList());
  }

  /** Returns the summary of a copy that succeeds. */
  String copied(String... options) {
    Ran ran = run("copy", options);
    assertThat(ran.code()).as(ran.toString()).isZero();
    return ran.out();
  }

  /** Returns the error of a copy that ends with this exit code. */
  String failed(int exitCode, String... options) {
    Ran ran = run("copy", options);
    assertThat(ran.code()).as(ran.toString()).isEqualTo(exitCode);
    assertThat(ran.out()).doesNotContain("up to date");
    return ran.err();
  }

  Path init() {
    Path file = folder.resolve(Lab.freshName("millrace") + ".yaml");
    assertThat(run("init", "-f", file.toString()).code()).isZero();
    return file;
  }

  void assertVerified() {
    Ran ran = Ran.of(List.of("verify"), init().toString());
    assertThat(ran.code()).as(ran.toString()).isZero();
  }

  /** Returns a line for each row of each table, which begins with the table's name and a colon. */
  String allRows() throws SQLException {
    StringBuilder text = new StringBuilder();
    List<String> tables =
        sql(
            jdbc.startsWith("jdbc:sqlite:")
                ? "SELECT name FROM sqlite_master WHERE type = 'table'"
                : "SELECT tablename FROM pg_tables WHERE schemaname = 'public'");
    try (Connection connection = DriverManager.getConnection(jdbc);
        Statement statement = connection.createStatement()) {
      for (String table : tables) {
        ResultSet rows = statement.executeQuery("SELECT * FROM \"%s\"".formatted(table));
        while (rows.next()) {
          text.append(table).append(':');
          for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
            text.append(' ').append(String.valueOf(rows.getString(i)).replace('\n', ' '));
          }
          text.append('\n');
        }
      }
    }
    return text.toString();
  }

  /** Returns the first column of the result, if there is one. */
  List<String> sql(String text) throws SQLException {
    List<String> values = new ArrayList<>();
    try (Connection connection = DriverManager.getConnection(jdbc);
        Statement statement = connection.createStatement()) {
      if (statement.execute(text)) {
        ResultSet rows = statement.getResultSet();
        while (rows.next()) {
          values.add(rows.getString(1));
        }
      }
    }
    return values;
  }
}
