package dev.millrace.targets.postgres;

import dev.millrace.model.MillraceException;
import dev.millrace.settings.Secret;
import dev.millrace.table.TableOptions;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;

/** A schema that a sink has for a try-out, for whoever looks at it and removes it behind that. */
public final class TemporarySchema {
  private final PostgresTarget config;

  private TemporarySchema(PostgresTarget config) {
    this.config = config;
  }

  /**
   * Talks to nobody yet.
   *
   * @param url as a sink's configuration has it
   * @param name of letters, digits and underscores
   */
  public static TemporarySchema of(Secret url, String name) {
    return new TemporarySchema(new PostgresTarget(url, Optional.empty(), name, TableOptions.USUAL));
  }

  public String name() {
    return config.schema();
  }

  /**
   * A new connection, for the caller to close.
   *
   * @throws MillraceException when that fails
   */
  public Connection connect() {
    return PostgresDatabase.connect(PostgresUrl.of(config, "look"));
  }

  /**
   * Connects once.
   *
   * @throws MillraceException when that fails
   */
  public void demandServer() {
    config.open("look").close();
  }

  /** Removes it with all that is in it; nothing where there is none. */
  public void drop() throws SQLException {
    try (Connection connection = connect();
        Statement statement = connection.createStatement()) {
      statement.execute("SET client_min_messages = error");
      statement.execute("DROP SCHEMA IF EXISTS \"%s\" CASCADE".formatted(name()));
    }
  }
}
