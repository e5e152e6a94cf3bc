package dev.millrace.targets.postgres;

import dev.millrace.sql.FieldValues;
import dev.millrace.table.RowVersion;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Columns of rows to be written, a list each. */
final class RowColumns {
  private final boolean binary;
  final List<String> ids = new ArrayList<>();
  final List<byte[]> documents = new ArrayList<>();
  final List<String> versions = new ArrayList<>();
  final List<@Nullable String> marks = new ArrayList<>();
  final List<FieldValues.Fitted> fields = new ArrayList<>();

  /**
   * @param binary whether documents are {@code jsonb}
   */
  RowColumns(boolean binary) {
    this.binary = binary;
  }

  void add(String id, byte[] document, String version, @Nullable String mark) {
    ids.add(id);
    documents.add(binary ? PostgresJson.fitting(document) : document);
    versions.add(version);
    marks.add(mark);
  }

  void add(String id, String version) {
    ids.add(id);
    versions.add(version);
    marks.add(RowVersion.instant(version));
  }

  /** The times of the versions. Many rows of a snapshot have the same version. */
  List<String> instants() {
    List<String> instants = new ArrayList<>(versions.size());
    String last = "";
    String instant = "";
    for (String version : versions) {
      if (!version.equals(last)) {
        last = version;
        instant = RowVersion.instant(version);
      }
      instants.add(instant);
    }
    return instants;
  }
}
