package dev.millrace.targets.iceberg.commit;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.targets.iceberg.table.RowFormat;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.apache.commons.codec.digest.MurmurHash3;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.types.TypeUtil;

/**
 * What a {@link RowIndex} remembers of each row.
 *
 * @param columns the columns that the function needs, with {@code id} and any {@code deleted_at}
 * @param meaning describes the hashed columns. Stored hashes stay valid if their text is a prefix
 *     of this one
 */
public record RowHasher(Schema columns, String meaning, ToLongFunction<Record> function) {
  /**
   * The hash of a row that is marked as deleted. It adds nothing to the checksum, so users may
   * remove such rows.
   */
  static final long SOFT_DELETED = 0;

  /** Hashes id and version. Tables store the sum, so this function is part of the stored format. */
  public static RowHasher ofVersions(Table table) {
    RowFormat.requireOwnColumns(table);
    Schema columns = table.schema().select(RowFormat.ID, RowFormat.VERSION, RowFormat.DELETED_AT);
    return new RowHasher(
        columns,
        new TreeSet<>(TypeUtil.getProjectedIds(columns)).toString(),
        row ->
            hash(
                (row.getField(RowFormat.VERSION) + " " + row.getField(RowFormat.ID))
                    .getBytes(UTF_8)));
  }

  public static long hash(byte[] bytes) {
    return MurmurHash3.hash128x64(bytes)[0] | 1;
  }

  long of(Record row) {
    return row.getField(RowFormat.DELETED_AT) != null ? SOFT_DELETED : function.applyAsLong(row);
  }
}
