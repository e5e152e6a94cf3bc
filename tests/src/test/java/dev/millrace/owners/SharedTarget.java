package dev.millrace.owners;

import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import dev.millrace.lab.Lab;
import dev.millrace.sql.database.Queries;
import dev.millrace.testing.Patience;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.bson.Document;

/**
 * The target of {@link MistakesTest}, which it reads with the database's own driver.
 *
 * @param sink the keys of {@code sink} in a file
 * @param arguments the same settings for {@code copy}
 */
record SharedTarget(String sink, List<String> arguments, Reader reader) implements AutoCloseable {
  interface Reader extends AutoCloseable {
    /** Empty if the table does not exist. Can fail while a pipeline drops or renames it. */
    Set<String> labels(String table) throws SQLException;

    /** Creates a table as another program would, with one row that has this label. */
    void plant(String table, String label) throws SQLException;

    /** The pipelines that count as running for a successor on another machine. */
    List<String> unstopped() throws SQLException;

    @Override
    void close() throws SQLException;
  }

  static SharedTarget sqlite(Path file) throws SQLException {
    return new SharedTarget(
        "type: sqlite, file: '%s'".formatted(file),
        List.of(file.toString()),
        new SqlReader(
            DriverManager.getConnection(
                "jdbc:sqlite:%s?busy_timeout=%d".formatted(file, Patience.LIMIT.toMillis())),
            "SELECT name FROM pragma_table_info(?)"));
  }

  static SharedTarget postgres(String database) throws SQLException {
    Lab.postgres().createDatabase(database);
    String uri = Lab.postgres().uri(database);
    return new SharedTarget(
        "type: postgres, url: '%s'".formatted(uri),
        List.of(uri),
        new SqlReader(
            DriverManager.getConnection(Lab.postgres().url(database)),
            "SELECT attname FROM pg_attribute WHERE attrelid = to_regclass(?)"));
  }

  static SharedTarget mongodb(String source) {
    String database = source + "_target";
    String state = source + "_state";
    return new SharedTarget(
        "type: mongodb, uri: '%s', namespaces: {%s: %s}, database: %s"
            .formatted(Lab.mongo().uri(), source, database, state),
        List.of(Lab.mongo().uri(database), "--set=database=" + state),
        new MongoReader(
            Lab.mongo().client().getDatabase(database), Lab.mongo().client().getDatabase(state)));
  }

  @Override
  public void close() throws SQLException {
    reader.close();
  }

  private record SqlReader(Connection connection, String listColumns) implements Reader {
    @Override
    public void plant(String table, String label) throws SQLException {
      Queries.execute(
          connection,
          "CREATE TABLE %s (id TEXT PRIMARY KEY, document JSON, version TEXT, label TEXT)"
              .formatted(table));
      Queries.execute(
          connection, "INSERT INTO %s VALUES ('0', '{}', NULL, '%s')".formatted(table, label));
    }

    @Override
    public List<String> unstopped() throws SQLException {
      return Queries.texts(connection, "SELECT pipeline FROM millrace_pipelines WHERE run <> ''");
    }

    @Override
    public Set<String> labels(String table) throws SQLException {
      return Queries.texts(connection, listColumns, table).contains("label")
          ? new TreeSet<>(Queries.texts(connection, "SELECT coalesce(label, 'NULL') FROM " + table))
          : Set.of();
    }

    @Override
    public void close() throws SQLException {
      connection.close();
    }
  }

  private record MongoReader(MongoDatabase database, MongoDatabase state) implements Reader {
    @Override
    public void plant(String table, String label) {
      database.getCollection(table).insertOne(new Document("_id", 0).append("label", label));
    }

    @Override
    public List<String> unstopped() {
      return state
          .getCollection("pipelines")
          .distinct("pipeline", Filters.ne("run", ""), String.class)
          .into(new ArrayList<>());
    }

    @Override
    public Set<String> labels(String table) {
      return database.getCollection(table).distinct("label", String.class).into(new TreeSet<>());
    }

    @Override
    public void close() {
      database.drop();
    }
  }
}
