package dev.millrace.targets.iceberg;

import dev.millrace.model.Namespace;
import dev.millrace.sql.ColumnNames;
import dev.millrace.table.RowKey;
import dev.millrace.table.TableName;
import java.util.Locale;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.iceberg.MetadataColumns;

/** Names of tables and columns that readers accept: letters, digits and underscores. */
final class IcebergNames implements ColumnNames {
  /** Begins the names of the tables that belong to no collection. */
  static final String OWN = "millrace_";

  /** A table's name is part of a folder's, which has room for 255 bytes. */
  private static final int LONGEST_TABLE = 60;

  private static final Pattern OTHER_CHARACTER =
      Pattern.compile("[^\\p{L}\\p{Nd}_]|[^\\x{0}-\\x{FFFF}]");

  /** In lower case, because several catalogs and readers find no other tables. */
  static String table(String wanted) {
    String name = OTHER_CHARACTER.matcher(wanted.toLowerCase(Locale.ROOT)).replaceAll("_");
    return name.length() <= LONGEST_TABLE
        ? name
        : name.substring(0, LONGEST_TABLE - 9) + "_" + hash(wanted);
  }

  /** Returns a name for a collection's table that no other collection of the pipeline has. */
  static String table(TableName template, Namespace collection, Predicate<String> isTaken) {
    String wanted = template.of(collection);
    return Stream.of(table(wanted), table(collection.database() + "_" + wanted))
        .filter(it -> !it.startsWith(OWN) && !isTaken.test(it))
        .findFirst()
        .orElseGet(() -> table(wanted) + "_" + hash(collection.toString()));
  }

  /**
   * The name of a table for a pipeline's own data. Pipelines {@code a-b} and {@code a_b} get two.
   */
  static String ownTable(String purpose, String pipeline) {
    String name = table(pipeline);
    return OWN + purpose + "_" + (name.equals(pipeline) ? name : name + "_" + hash(pipeline));
  }

  /** The name of a table while another one still has its real name. */
  static String temporary(String tableId) {
    return OWN + "new_" + tableId;
  }

  static String hash(String text) {
    return RowKey.sha256(text).substring(0, 8);
  }

  static String randomId() {
    return UUID.randomUUID().toString().substring(24);
  }

  @Override
  public String fitting(String name) {
    return OTHER_CHARACTER.matcher(name).replaceAll("_").replaceFirst("^(?=\\p{Nd})", "_");
  }

  @Override
  public boolean isSameName(String one, String other) {
    return one.equalsIgnoreCase(other);
  }

  @Override
  public boolean isReservedColumn(String name) {
    return name.isEmpty() || MetadataColumns.isMetadataColumn(name.toLowerCase(Locale.ROOT));
  }
}
