package dev.millrace.targets.crate;

import dev.millrace.model.Finding;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.Request;
import dev.millrace.targets.crate.state.CrateRecords;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.TableColumns;
import dev.millrace.targets.crate.values.Names;
import java.util.Optional;
import java.util.UUID;
import tools.jackson.databind.JsonNode;

/** Tries the privileges that a pipeline needs. CrateDB 5.7 has no function that reports DML. */
record PrivilegeCheck(CrateClient client, String schema) {
  private static final String SUPERUSER = "crate";
  private static final int MISSING_PRIVILEGE = 4011;

  Optional<Finding> error() {
    JsonNode row =
        client
            .run(
                "checking",
                client.name(),
                "SELECT current_user, has_schema_privilege(?, 'CREATE')",
                schema)
            .rows()
            .get(0);
    String user = row.get(0).asString();
    if (user.equals(SUPERUSER)) {
      return Optional.empty();
    }
    return (row.get(1).asBoolean() ? deniedOnRows() : Optional.of("create tables"))
        .map(it ->
            Finding.fault(
                "MR-CRATE-PRIVILEGE",
                "user %s cannot %s in %s: run GRANT DQL, DML, DDL ON SCHEMA %s TO %s"
                    .formatted(user, it, client.name(), Names.quoted(schema), Names.quoted(user))));
  }

  private Optional<String> deniedOnRows() {
    if (TableColumns.of(client, schema, CrateRecords.COLLECTIONS).isPresent()) {
      return deniedOn(CrateTable.quoted(schema, CrateRecords.COLLECTIONS));
    }
    // A partitioned table without rows needs no shard.
    String table = CrateTable.quoted(schema, "millrace_check_" + UUID.randomUUID());
    client.run(
        "checking",
        client.name(),
        "CREATE TABLE IF NOT EXISTS %s (a TEXT, b TEXT) PARTITIONED BY (a)".formatted(table));
    try {
      return deniedOn(table);
    } finally {
      client.run("checking", client.name(), "DROP TABLE IF EXISTS " + table);
    }
  }

  private Optional<String> deniedOn(String table) {
    if (isDenied("SELECT 1 FROM %s WHERE false".formatted(table))) {
      return Optional.of("read rows");
    }
    return isDenied("DELETE FROM %s WHERE false".formatted(table))
        ? Optional.of("write rows")
        : Optional.empty();
  }

  private boolean isDenied(String sql) {
    return client
        .finish(
            client.begin(Request.of(sql)),
            "checking",
            client.name(),
            it -> it.code() == MISSING_PRIVILEGE)
        .error()
        .isPresent();
  }
}
