package dev.millrace.targets.iceberg.table;

import dev.millrace.targets.iceberg.settings.IcebergNames;
import dev.millrace.targets.iceberg.storage.Unchecked;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.InternalReader;
import org.apache.iceberg.data.parquet.InternalWriter;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.DataWriter;
import org.apache.iceberg.io.OutputFileFactory;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.util.PartitionUtil;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Reads and writes data files. Rows hold Iceberg's internal types, such as microseconds for a time.
 */
public final class ParquetFiles {
  /** An open file holds one row group in memory, and a single document can have 16 MB. */
  public static final Map<String, String> TABLE_PROPERTIES =
      Map.of(
          TableProperties.PARQUET_COMPRESSION,
          "zstd",
          TableProperties.PARQUET_COMPRESSION_LEVEL,
          "1",
          TableProperties.PARQUET_ROW_GROUP_SIZE_BYTES,
          Integer.toString(16 << 20),
          TableProperties.PARQUET_DICT_SIZE_BYTES,
          Integer.toString(128 << 10),
          TableProperties.PARQUET_ROW_GROUP_CHECK_MIN_RECORD_COUNT,
          "1",
          TableProperties.PARQUET_ROW_GROUP_CHECK_MAX_RECORD_COUNT,
          "8",
          TableProperties.PARQUET_DICT_ENCODING_ENABLED_COLUMN_PREFIX + RowFormat.ID,
          "false",
          TableProperties.PARQUET_DICT_ENCODING_ENABLED_COLUMN_PREFIX + RowFormat.DOCUMENT,
          "false",
          TableProperties.PARQUET_COLUMN_STATS_ENABLED_PREFIX + RowFormat.DOCUMENT,
          "false",
          TableProperties.METRICS_MODE_COLUMN_CONF_PREFIX + RowFormat.DOCUMENT,
          "none");

  /** The size of a full data file. Delivery waits while one is compacted. */
  public static final long FULL_BYTES = 128L << 20;

  private ParquetFiles() {}

  /** Receives a row and its position in the file. */
  public interface RowVisitor {
    void row(Record row, int position);
  }

  /** A part of the name of each data and delete file that Millrace writes for this table. */
  public static String marker(Table table) {
    return "millrace-" + TableLabel.firstId(table) + "-";
  }

  static OutputFileFactory newFiles(Table table, FileFormat format) {
    return OutputFileFactory.builderFor(table, 0, 0)
        .operationId(marker(table) + IcebergNames.randomId())
        .format(format)
        .build();
  }

  /** The partition is no part of the file's path, because its values are users' text. */
  public static DataWriter<Record> newWriter(
      Table table, Schema schema, PartitionSpec spec, @Nullable StructLike partition) {
    return newWriter(table, schema, spec, partition, List.of());
  }

  /** As above, with encodings that suit rows like these. */
  static DataWriter<Record> newWriter(
      Table table,
      Schema schema,
      PartitionSpec spec,
      @Nullable StructLike partition,
      List<Record> sample) {
    return WithoutHadoopDefaults.build(() ->
        Parquet.writeData(newFiles(table, FileFormat.PARQUET).newOutputFile())
            // A catalog may have refused or dropped these properties.
            .setAll(TABLE_PROPERTIES)
            .setAll(DictionaryChoice.propertiesFor(schema, sample))
            .forTable(table)
            .schema(schema)
            .withSpec(spec)
            .withPartition(partition)
            .createWriterFunc(type -> InternalWriter.createWriter(schema, type))
            .overwrite()
            .build());
  }

  public static DataFile finish(DataWriter<Record> writer) {
    Unchecked.close(writer);
    return writer.toDataFile();
  }

  /** Reads some columns of all rows of a file, including deleted rows. */
  public static void read(Table table, DataFile file, Schema columns, RowVisitor visitor) {
    read(table, file, columns, Map.of(), visitor);
  }

  /** As above, with values for the columns that the file inherits from the table's metadata. */
  static void read(
      Table table, DataFile file, Schema columns, Map<Integer, ?> constants, RowVisitor visitor) {
    visit(reader(table, file, columns, constants), 0, visitor);
  }

  /** Reads the rows of a file that are not deleted. */
  public static void readLive(
      Table table, FileScanTask task, Schema columns, Consumer<Record> visitor) {
    RoaringBitmap deleted = DeleteFiles.read(table, task);
    read(
        table,
        task.file(),
        columns,
        PartitionUtil.constantsMap(task),
        (row, position) -> {
          if (!deleted.contains(position)) {
            visitor.accept(row);
          }
        });
  }

  /** Reads the rows at some positions, and skips the row groups without any. */
  public static void readAt(
      Table table, DataFile file, Schema columns, RoaringBitmap positions, RowVisitor visitor) {
    List<Long> offsets = Objects.requireNonNullElse(file.splitOffsets(), List.of(0L));
    int first = 0;
    for (int group = 0; group < offsets.size() && first <= positions.last(); group++) {
      boolean isLast = group == offsets.size() - 1;
      long end = isLast ? file.fileSizeInBytes() : offsets.get(group + 1);
      int next =
          Math.toIntExact(isLast ? file.recordCount() : firstPositionAfter(table, file, end));
      if (positions.intersects(first, next)) {
        visit(
            reader(table, file, columns, Map.of())
                .split(offsets.get(group), end - offsets.get(group)),
            first,
            (row, position) -> {
              if (positions.contains(position)) {
                visitor.row(row, position);
              }
            });
      }
      first = next;
    }
  }

  private static long firstPositionAfter(Table table, DataFile file, long offset) {
    return Unchecked.get(() -> {
      try (CloseableIterable<Record> rows =
          reader(table, file, new Schema(MetadataColumns.ROW_POSITION), Map.of())
              .split(offset, file.fileSizeInBytes() - offset)
              .build()) {
        return rows.iterator().next().get(0, Long.class);
      }
    });
  }

  private static void visit(Parquet.ReadBuilder reader, int firstPosition, RowVisitor visitor) {
    int[] position = {firstPosition};
    Unchecked.forEach(reader.<Record>build(), row -> visitor.row(row, position[0]++));
  }

  private static Parquet.ReadBuilder reader(
      Table table, DataFile file, Schema columns, Map<Integer, ?> constants) {
    if (file.format() != FileFormat.PARQUET) {
      throw new TableException(
          "another program added %s files to table %s. Rewrite them as Parquet, or drop the table"
              .formatted(file.format(), table.name()));
    }
    return Parquet.read(table.io().newInputFile(file))
        .project(columns)
        .createReaderFunc(type -> InternalReader.create(columns, type, constants));
  }
}
