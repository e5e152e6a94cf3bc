package dev.millrace.targets.postgres;

import dev.millrace.model.MillraceException;
import dev.millrace.sql.Database;
import dev.millrace.sql.Dialect;
import dev.millrace.sql.SqlCheckpointStore;

/** Connects the checkpoint store to the schema of a PostgreSQL target. */
record PostgresCheckpointPlace(PostgresTarget config, String pipeline)
    implements SqlCheckpointStore.Place {
  @Override
  public Dialect dialect() {
    // The server's encoding is unknown until there is a connection.
    return new PostgresDialect(config.schema(), ServerEncoding.ASCII);
  }

  @Override
  public boolean isThere() {
    return true;
  }

  @Override
  public Database open() {
    return PostgresDatabase.open(config, pipeline);
  }

  @Override
  public MillraceException closed() {
    return PostgresDatabase.closed(config.driverUrl(pipeline).shown(), null);
  }
}
