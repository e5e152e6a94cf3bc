package dev.millrace.targets.iceberg.settings;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.CanonicalKey;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Namespace;
import dev.millrace.table.CellReader;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DocumentJson;
import dev.millrace.table.FieldRules;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableParcel;
import dev.millrace.writer.columns.ColumnChooser;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** All settings of the target, and what follows from them for names and rows. */
public record IcebergSettings(CatalogSettings catalog, LakeOptions lake, TableOptions tables) {
  /** Whether tables have rows without documents on purpose. A snapshot would delete them. */
  public boolean keepsRowsOfDeletedDocuments() {
    return tables.keepsRows();
  }

  public boolean hasTypedColumns() {
    return !tables.columns().chosen().equals(Optional.of(ColumnOptions.Choice.NONE));
  }

  /** Whether the settings leave it to Millrace which numbers a column holds. */
  public boolean widens(Namespace collection, String field, ColumnType type) {
    return type == ColumnType.NUMBER && !lake.layout(collection).numbers().containsKey(field);
  }

  /** The format of the column {@code document}. */
  public JsonMode json() {
    return hasTypedColumns() && tables.columns().plainJson() ? JsonMode.PLAIN : tables.json();
  }

  /** Returns a new converter from documents to rows, for one thread. */
  public TableParcel.Form form() {
    return new TableParcel.Form(
        DocumentJson.extended(json()),
        tables.softDeletes(),
        tables.misfits() == MisfitPolicy.DEAD_LETTER,
        CanonicalKey::of,
        hasTypedColumns() ? CellReader.withExactValues(tables.columns().rules()) : null);
  }

  /** Returns a text that changes with each setting that would give a document another row. */
  public String rowSettings(Namespace collection) {
    return rowSettings(tables.columns().rules().of(collection), lake.layout(collection).numbers());
  }

  public String rowSettings(FieldRules rules, Map<String, String> numbers) {
    String columns = hasTypedColumns() ? ColumnChooser.describe(rules) + numbers : "";
    return IcebergNames.hash(json() + columns);
  }

  public IcebergSettings named(TableName template) {
    return new IcebergSettings(catalog, lake, tables.named(template));
  }

  public IcebergNames names() {
    return new IcebergNames(catalog.vendor());
  }

  /** The name of a collection's table, unless another collection has it. */
  public String tableName(Namespace collection) {
    return names().table(tables.name(), collection, name -> false);
  }

  /** The folder for the indexes of one pipeline. */
  public Path indexFolder(String pipeline) {
    return lake.indexFolder()
        .resolve(
            IcebergNames.table(pipeline)
                + "-"
                + IcebergNames.hash(catalog.describe() + catalog.warehouse() + pipeline));
  }
}
