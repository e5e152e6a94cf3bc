package dev.millrace.targets.iceberg.table;

import java.util.HashMap;
import java.util.Map;
import org.apache.iceberg.TableProperties;

/** The properties that Millrace gives a new table for speed and size. It works without them too. */
public final class Tuning {
  private Tuning() {}

  /**
   * @param managesMetadata whether the catalog removes old metadata files itself
   */
  public static Map<String, String> of(boolean managesMetadata) {
    Map<String, String> tuning = new HashMap<>(ParquetFiles.TABLE_PROPERTIES);
    tuning.put(TableProperties.MANIFEST_MIN_MERGE_COUNT, "4");
    // It is Iceberg's default for new tables, and Unity lets no client choose it.
    tuning.remove(TableProperties.PARQUET_COMPRESSION);
    if (!managesMetadata) {
      tuning.put(TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED, "true");
      tuning.put(TableProperties.METADATA_PREVIOUS_VERSIONS_MAX, "20");
    }
    return tuning;
  }

  /** Whether a new table can have this property with this value. */
  static boolean includes(String property, String value) {
    return value.equals(ParquetFiles.TABLE_PROPERTIES.get(property))
        || value.equals(of(false).get(property));
  }
}
