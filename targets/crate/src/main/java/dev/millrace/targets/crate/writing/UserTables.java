package dev.millrace.targets.crate.writing;

import dev.millrace.table.Row;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateFailures;
import dev.millrace.targets.crate.state.CatalogEntries;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.Document;
import dev.millrace.targets.crate.tables.StoredDocuments;
import dev.millrace.targets.crate.tables.TableColumns;
import dev.millrace.targets.crate.tables.TableDefinition;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * Recognizes and fills tables that a user has created or customized. Millrace never drops these,
 * and replaces only their rows.
 */
final class UserTables {
  private final CrateClient client;
  private final String schema;

  UserTables(CrateClient client, String schema) {
    this.client = client;
    this.schema = schema;
  }

  /** Whether the table exists, accepts documents, and is not as Millrace creates a table. */
  boolean contains(String name) {
    if (TableColumns.of(client, schema, name).filter(TableColumns::canStoreDocuments).isEmpty()) {
      return false;
    }
    return !hasUsualColumns(name)
        || TableDefinition.of(client, schema, name)
            .isCustomized(TableDefinition.of(client, schema, CatalogEntries.NAME));
  }

  /**
   * Whether the columns are in the positions of a table that Millrace created. They differ if a
   * user declared fields in {@code data}, which CrateDB numbers too, or if Millrace added its
   * columns to an existing table.
   */
  private boolean hasUsualColumns(String name) {
    String select =
        "SELECT column_name, ordinal_position FROM information_schema.columns WHERE table_schema = ? AND table_name = ? AND column_name = column_details['name']";
    Map<String, Integer> positions = new HashMap<>();
    for (JsonNode row : client.run("reading the columns of", name, select, schema, name).rows()) {
      positions.put(row.get(0).asString(), row.get(1).asInt());
    }
    if (positions.isEmpty()) {
      throw CrateFailures.starting(client.name());
    }
    positions.remove(TableColumns.DELETED_AT);
    return positions.equals(
        Map.of(
            TableColumns.OID,
            1,
            TableColumns.DATA,
            2,
            TableColumns.VERSION,
            3,
            TableColumns.MISFIT,
            4));
  }

  /** Creates an empty table with the definition of another, unless it exists. */
  void createLike(String model, String name) {
    client.run(
        "creating",
        name,
        TableDefinition.of(client, schema, model).named(CrateTable.quoted(schema, name)));
  }

  /**
   * Copies all documents to another table, fitted to its columns, to apply a collection's rename.
   * Documents that are not soft-deleted get the version of the rename. So they replace rows with
   * the same id, and the caller can find and remove the table's other rows by their older versions.
   */
  void copy(CrateTable from, RowWriter to, String version) {
    StoredDocuments documents =
        new StoredDocuments(client, from, from.columns(), StoredDocuments.ALL);
    for (List<Document> batch = documents.next(); !batch.isEmpty(); batch = documents.next()) {
      Map<String, Row> rows = new LinkedHashMap<>();
      for (Document it : batch) {
        if (it.deletedAt() == null) {
          rows.put(it.oid(), new Row.Put(version, it.json()));
        } else if (to.table().columns().has(TableColumns.DELETED_AT)) {
          rows.put(it.oid(), new Row.Marked(it.version(), it.json()));
        }
      }
      to.write(rows);
    }
  }
}
