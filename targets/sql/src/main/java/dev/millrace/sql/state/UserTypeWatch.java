package dev.millrace.sql.state;

import dev.millrace.sql.database.Dialect;
import dev.millrace.writer.columns.FieldColumn;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Notices in each batch whether a migration has changed the types that users have given columns.
 * Describing a table's columns costs more than writing a row. So this describes them only if the
 * database's revision of the types has changed.
 */
public final class UserTypeWatch {
  private final UserTypes types;

  /** The last successful comparison for each table. */
  private final Map<String, Confirmed> confirmed = new HashMap<>();

  private record Confirmed(String revision, List<FieldColumn> columns) {}

  public UserTypeWatch(Dialect dialect, Connection connection) {
    this.types = new UserTypes(dialect, connection);
  }

  /** See {@link UserTypes#areCurrent}. Sends no query if all columns have Millrace's types. */
  public boolean areCurrent(String table, List<FieldColumn> columns) throws SQLException {
    if (columns.stream().allMatch(it -> it.userType() == null)) {
      return true;
    }
    // Read the revision first, so that the next call notices a migration between the two queries.
    Optional<Confirmed> now =
        types
            .dialect()
            .metadata()
            .typesRevision(types.connection(), table)
            .map(it -> new Confirmed(it, columns));
    if (now.isPresent() && now.get().equals(confirmed.get(table))) {
      return true;
    }
    if (!types.areCurrent(table, columns)) {
      return false;
    }
    now.ifPresent(it -> confirmed.put(table, it));
    return true;
  }
}
