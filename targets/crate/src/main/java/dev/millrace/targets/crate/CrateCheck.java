package dev.millrace.targets.crate;

import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.table.TableName;
import dev.millrace.table.UnexpectedNames;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateSettings;
import dev.millrace.targets.crate.client.ServerVersion;
import dev.millrace.targets.crate.tables.TableNames;
import dev.millrace.targets.crate.tables.UnfinishedUpgrades;
import dev.millrace.targets.crate.values.ColumnForms;
import dev.millrace.targets.crate.writing.CrateStorage;
import dev.millrace.targets.crate.writing.ForeignTables;
import dev.millrace.writer.catalog.NameReview;
import dev.millrace.writer.catalog.TableEntries;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Checks a CrateDB target for {@code millrace check}. It leaves nothing in it. */
public final class CrateCheck {
  private CrateCheck() {}

  /** Returns the passed checks and the problems. */
  public static List<Finding> run(CrateTarget config) {
    try (CrateClient client = new CrateClient(config.settings(), Optional.empty())) {
      ServerVersion version = ServerVersion.requireSupported(client);
      return new PrivilegeCheck(client, config.schema())
          .error()
          .map(List::of)
          .orElseGet(() -> checkTable(config, client, version.text()));
    } catch (MillraceException e) {
      return List.of(Finding.fault(e.failure()));
    }
  }

  /** Returns warnings if these collections have tables that are not named as the settings ask. */
  static List<Finding> names(CrateTarget config, String pipeline, Set<Namespace> collections) {
    if (collections.isEmpty()) {
      return List.of();
    }
    try (CrateStorage storage = config.openStorage(pipeline)) {
      TableName template = config.tables().name();
      TableEntries entries =
          new TableEntries(storage.records().orElseThrow(), storage, template, pipeline).read();
      List<Finding> findings =
          new ArrayList<>(new NameReview(template, entries).warnings(collections::contains));
      findings.addAll(names(storage.client(), config.settings(), collections, entries).findings());
      return findings;
    } catch (MillraceException e) {
      return List.of(Finding.fault(e.failure()));
    }
  }

  /**
   * Compares the names that these collections' tables have, or will get, with the expected ones.
   */
  static UnexpectedNames names(
      CrateClient client,
      CrateSettings config,
      Collection<Namespace> collections,
      TableEntries entries) {
    UnexpectedNames names = entries.unexpectedNames(config.tables(), collections);
    Set<String> tables =
        collections.stream().map(entries::presentOrFreeName).collect(Collectors.toSet());
    // An encoded name has a percent sign. CrateDB 5.7 has no strpos() to search for it.
    String sql =
        "SELECT table_name, column_name, column_details['path'] FROM information_schema.columns WHERE table_schema = ? AND replace(column_name, '%', '') <> column_name LIMIT 10000";
    for (JsonNode row :
        client
            .run("reading the columns in", config.schema(), sql, config.schema())
            .rows()
            .values()) {
      String path =
          row.get(2).valueStream().map(JsonNode::asString).collect(Collectors.joining("."));
      String field = ColumnForms.fieldName(path);
      if (tables.contains(row.get(0).asString()) && !field.equals(path)) {
        names.column(row.get(0).asString(), field, row.get(1).asString());
      }
    }
    return names;
  }

  private static List<Finding> checkTable(CrateTarget config, CrateClient client, String version) {
    Finding connected = Finding.ok("%s, %s".formatted(version, client.name()));
    ForeignTables foreign = new ForeignTables(client, config.settings());
    TableName name = config.tables().name();
    String table = TableNames.sanitized(name.template());
    return config.onForeignTable() == OnForeignTable.REFUSE
            && name.isConstant()
            && foreign.exists(table)
        ? List.of(connected, Finding.fault(foreign.refused(table).failure()))
        : Stream.concat(
                Stream.of(connected),
                UnfinishedUpgrades.tablesIn(client, config.schema()).stream()
                    .map(UnfinishedUpgrades::warning))
            .toList();
  }
}
