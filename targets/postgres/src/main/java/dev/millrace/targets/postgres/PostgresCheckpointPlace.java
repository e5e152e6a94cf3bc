package dev.millrace.targets.postgres;

import dev.millrace.model.MillraceException;
import dev.millrace.sql.SqlCheckpointStore;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.targets.postgres.rows.ServerEncoding;

/** Connects the checkpoint store to the schema of a PostgreSQL target. */
record PostgresCheckpointPlace(PostgresTarget config, String pipeline)
    implements SqlCheckpointStore.Place {
  @Override
  public Dialect dialect() {
    // The server's encoding is unknown until there is a connection, so assume only ASCII.
    return config.dialect(ServerEncoding.ASCII);
  }

  @Override
  public boolean exists() {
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
