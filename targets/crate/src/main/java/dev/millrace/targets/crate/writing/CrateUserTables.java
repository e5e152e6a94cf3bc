package dev.millrace.targets.crate.writing;

import dev.millrace.table.Row;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateFailures;
import dev.millrace.targets.crate.client.CrateSettings;
import dev.millrace.targets.crate.state.CrateRecords;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.Document;
import dev.millrace.targets.crate.tables.StoredDocuments;
import dev.millrace.targets.crate.tables.TableColumns;
import dev.millrace.targets.crate.tables.TableDefinition;
import dev.millrace.targets.crate.tables.TableNames;
import dev.millrace.targets.crate.tables.UnfinishedUpgrades;
import dev.millrace.writer.storage.StaleRows;
import dev.millrace.writer.storage.UserTables;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/** Recognizes and fills tables that a user has created or customized. */
final class CrateUserTables implements UserTables {
  private final CrateClient client;
  private final CrateSettings config;
  private final String schema;
  private final BiFunction<String, Boolean, CrateTable> open;

  /**
   * @param open opens a table by its name, with or without soft deletes
   */
  CrateUserTables(
      CrateClient client, CrateSettings config, BiFunction<String, Boolean, CrateTable> open) {
    this.client = client;
    this.config = config;
    this.schema = config.schema();
    this.open = open;
  }

  /** A table that is set aside counts as missing, so its collection gets a new snapshot. */
  @Override
  public void review(Set<String> tables) {
    Set<String> names = new TreeSet<>(config.renamesForeignTables() ? tables : Set.of());
    if (config.tables().name().isConstant()) {
      names.add(TableNames.sanitized(config.tables().name().template()));
    }
    names.forEach(this::makeRoom);
    UnfinishedUpgrades.tablesIn(client, schema).stream()
        .filter(tables::contains)
        .forEach(UnfinishedUpgrades::log);
  }

  @Override
  public void makeRoom(String table) {
    if (new ForeignTables(client, config).exists(table)) {
      new ForeignTables(client.forTable(table), config).setAside(table);
    }
  }

  @Override
  public boolean hasRows(String table) {
    return hasRows(client, schema, table);
  }

  /** Queries see only refreshed rows, so refresh first: either rows or their deletes may be new. */
  static boolean hasRows(CrateClient client, String schema, String table) {
    String quoted = CrateTable.quoted(schema, table);
    client.runLong("refreshing", table, "REFRESH TABLE " + quoted);
    return !client
        .run("reading from", table, "SELECT 1 FROM %s LIMIT 1".formatted(quoted))
        .rows()
        .isEmpty();
  }

  @Override
  public void empty(String name) {
    CrateTable table = open.apply(name, false);
    new RowRemover(client.forTable(name), table)
        .remove(new StaleRows(RowWriter.MAX_VERSION, true, Set.of()));
    table.refresh();
  }

  @Override
  public boolean contains(String name) {
    if (TableColumns.of(client, schema, name).filter(TableColumns::canStoreDocuments).isEmpty()) {
      return false;
    }
    return !hasUsualColumns(name)
        || TableDefinition.of(client, schema, name)
            .isCustomized(TableDefinition.of(client, schema, CrateRecords.COLLECTIONS));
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
    positions.remove(TableColumns.NATIVE);
    positions.remove(UnfinishedUpgrades.MARK);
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

  @Override
  public void createLike(String model, String name) {
    client.run(
        "creating",
        name,
        TableDefinition.of(client, schema, model).named(CrateTable.quoted(schema, name)));
  }

  @Override
  public void readForCopy(
      String source, String to, String version, Consumer<Map<String, Row>> pages) {
    CrateTable from = open.apply(source, false);
    boolean hasDeletedAt = open.apply(to, false).columns().has(TableColumns.DELETED_AT);
    StoredDocuments documents =
        new StoredDocuments(client, from, from.columns(), StoredDocuments.ALL);
    for (List<Document> batch = documents.next(); !batch.isEmpty(); batch = documents.next()) {
      Map<String, Row> rows = new LinkedHashMap<>();
      for (Document it : batch) {
        byte[] json = from.columns().isNative() ? it.typedJson(from.data()) : it.json();
        if (it.deletedAt() == null) {
          rows.put(it.oid(), new Row.Put(version, json));
        } else if (hasDeletedAt) {
          rows.put(it.oid(), new Row.Marked(it.version(), json));
        }
      }
      pages.accept(rows);
    }
  }
}
