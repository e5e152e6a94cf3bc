package dev.millrace.targets.iceberg.commit;

import dev.millrace.model.CopyState;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.table.TableName;
import dev.millrace.table.internal.rules.DefaultNames;
import dev.millrace.targets.iceberg.catalog.Lake;
import dev.millrace.targets.iceberg.settings.IcebergNames;
import dev.millrace.targets.iceberg.settings.IcebergSettings;
import dev.millrace.targets.iceberg.table.TableLabel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how a pipeline with several databases names its tables if {@code sink.table} is not set.
 * The existing tables decide until a commit has stored the choice in {@link Contents#tableNames}.
 */
public final class TableNaming {
  private static final Logger LOG = LoggerFactory.getLogger(TableNaming.class);

  private TableNaming() {}

  /** Returns the settings with the template that the pipeline has, or would choose. */
  public static IcebergSettings applied(IcebergSettings settings, Lake lake, Contents contents) {
    if (!settings.tables().name().isUndecided()) {
      return settings;
    }
    return settings.named(
        TableName.parse(contents.tableNames()).orElseGet(() -> derive(settings, lake, contents)));
  }

  private static TableName derive(IcebergSettings settings, Lake lake, Contents contents) {
    List<Map.Entry<Namespace, String>> listed =
        contents.tables().stream()
            .map(it -> Objects.requireNonNullElse(it.replaces(), it))
            .filter(it -> !IcebergNames.isTemporary(it.name()))
            .map(it -> Map.entry(it.collection(), it.name()))
            .toList();
    return DefaultNames.given(
        listed.isEmpty() ? labelled(settings, lake) : listed,
        (template, collection, table) ->
            settings.named(template).tableName(collection).equals(table));
  }

  /** Finds the collections' tables that a lost state or another pipeline lists. */
  private static List<Map.Entry<Namespace, String>> labelled(IcebergSettings settings, Lake lake) {
    List<Map.Entry<Namespace, String>> found = new ArrayList<>();
    for (String name : lake.hasNamespace() ? lake.tableNames() : List.<String>of()) {
      if (name.startsWith(IcebergNames.RESERVED_PREFIX)) {
        continue;
      }
      try {
        lake.find(name).stream()
            .flatMap(it -> TableLabel.collectionOf(it).stream())
            .filter(
                it -> settings.tables().columns().declared().replicates(it, CopyState.Edits.NONE))
            .forEach(it -> found.add(Map.entry(it, name)));
      } catch (MillraceException e) {
        throw e;
      } catch (RuntimeException e) {
        // It is probably a table of another team.
        LOG.debug("cannot read table {}: {}", name, lake.failures().reason(e));
      }
    }
    return found;
  }
}
