package dev.millrace.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * One running PostgreSQL on a loopback port, with methods to make it fail. Its superuser {@code
 * postgres} needs no password; texts are UTF-8 and sorted by their bytes (locale C). {@link #close}
 * ends it and removes its data; so do the end and the sudden death of this JVM. Thread-safe.
 */
public final class PostgresServer extends LocalServer {
  private static final Duration INITIALIZED_WITHIN = Duration.ofMinutes(3);
  private static final Duration STOPPED_WITHIN = Duration.ofSeconds(30);
  private static final String USER = "postgres";
  private static final String DATABASE = "postgres";

  private final List<String> prefix;
  private final Path binary;
  private final Version version;
  private final String settings;

  /**
   * @param prefix a wrapper such as {@code unshare}, which executes the command after it
   * @param settings lines of its configuration
   */
  PostgresServer(List<String> prefix, Path binary, Version version, Path folder, String settings) {
    super("PostgreSQL", "Address already in use", folder, folder);
    this.prefix = prefix;
    this.binary = binary;
    this.version = version;
    this.settings = settings;
  }

  public static PostgresServerBuilder builder() {
    return new PostgresServerBuilder();
  }

  /** Makes the data folder. */
  void initialize() throws IOException {
    Processes.Result result =
        Processes.run(
            line(
                binary.resolveSibling("initdb").toString(),
                "--pgdata=" + data(),
                "--username=" + USER,
                "--auth=trust",
                "--encoding=UTF8",
                "--locale=C",
                "--no-sync"),
            INITIALIZED_WITHIN);
    if (result.status() != 0) {
      throw new ServerUnavailable(
          ServerUnavailable.NOT_STARTED, "initdb of PostgreSQL failed:\n" + result.output());
    }
    Files.writeString(data().resolve("postgresql.conf"), settings);
  }

  @Override
  List<String> command(int port) {
    return line(binary.toString(), "-D", data().toString(), "-p", Integer.toString(port));
  }

  /** Whether this very server answers, and not another one that was faster in taking the port. */
  @Override
  boolean isReady() {
    try (Connection connection = connect();
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SHOW data_directory")) {
      return row.next() && data().toString().equals(row.getString(1));
    } catch (SQLException e) {
      // The server does not listen yet, or is still recovering.
      return false;
    }
  }

  private Connection connect() throws SQLException {
    return DriverManager.getConnection(url() + "&connectTimeout=10&socketTimeout=60");
  }

  private List<String> line(String... words) {
    return Stream.concat(prefix.stream(), Stream.of(words)).toList();
  }

  /** The JDBC URL of the database {@code postgres}. */
  public String url() {
    return url(DATABASE);
  }

  /** The JDBC URL of this database. */
  public String url(String database) {
    return "jdbc:postgresql://127.0.0.1:%d/%s?user=%s".formatted(port(), database, USER);
  }

  /** The libpq URI of the database {@code postgres}. */
  public String uri() {
    return uri(DATABASE);
  }

  /** The libpq URI of this database. */
  public String uri(String database) {
    return "postgresql://%s@127.0.0.1:%d/%s".formatted(USER, port(), database);
  }

  /**
   * Makes an empty database.
   *
   * @param name of letters, digits and underscores, as {@link Lab#freshName} has it
   * @return its {@link #uri(String)}
   * @throws IllegalStateException when the server refuses or does not answer
   */
  public String createDatabase(String name) {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      // A connection to the template would block this, and template0 accepts none.
      statement.execute("CREATE DATABASE \"" + name + "\" TEMPLATE template0");
      return uri(name);
    } catch (SQLException e) {
      throw new IllegalStateException("Cannot make database " + name, e);
    }
  }

  /** Adds an extension to the database {@code postgres}. */
  void createExtension(String name) {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE EXTENSION " + name);
    } catch (SQLException e) {
      throw new ServerUnavailable(
          ServerUnavailable.NOT_STARTED,
          "Install the extension %s for %s, which cannot create it: %s"
              .formatted(name, binary, e.getMessage()),
          e);
    }
  }

  /** The binary's version; the third number is 0. */
  public Version version() {
    return version;
  }

  /**
   * Runs PostgreSQL's fast shutdown, which rolls back transactions and closes connections. Resumes
   * a paused server first. Returns when the server has ended.
   */
  public void stop() {
    end("INT");
  }

  private void end(String signal) {
    ServerProcess running = process();
    if (running.isPaused()) {
      running.resume();
    }
    running.stop(signal, STOPPED_WITHIN);
  }

  /**
   * Starts it again after {@link #kill} or {@link #stop}, with the same port and data; waits until
   * it answers.
   *
   * @throws IllegalStateException when it runs
   * @throws ServerUnavailable when it does not get ready
   */
  public void start() {
    startAgain();
  }

  /** Its immediate shutdown: as fast as SIGKILL, but it gives back its System V shared memory. */
  @Override
  void end() {
    end("QUIT");
  }
}
