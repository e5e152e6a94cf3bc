package dev.millrace.targets.iceberg.table;

import dev.millrace.targets.iceberg.storage.Unchecked;
import java.io.IOException;
import java.util.List;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileContent;
import org.apache.iceberg.FileFormat;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.MetricsConfig;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.TableUtil;
import org.apache.iceberg.data.BaseDeleteLoader;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.deletes.BaseDVFileWriter;
import org.apache.iceberg.deletes.DVFileWriter;
import org.apache.iceberg.deletes.PositionDelete;
import org.apache.iceberg.deletes.PositionDeleteWriter;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.util.ContentFileUtil;
import org.roaringbitmap.RoaringBitmap;

/**
 * Reads and writes the deleted positions of data files: deletion vectors, or position deletes in
 * v2.
 */
public final class DeleteFiles {
  private DeleteFiles() {}

  /** All deleted positions of one data file, old and new. */
  public record Deleted(DataFile file, RoaringBitmap positions) {}

  public static RoaringBitmap read(Table table, FileScanTask task) {
    if (task.deletes().stream().anyMatch(it -> it.content() == FileContent.EQUALITY_DELETES)) {
      throw new TableException(
          "another program added equality deletes to table %s. Compact it with that program, or drop it"
              .formatted(table.name()));
    }
    RoaringBitmap positions = new RoaringBitmap();
    if (!task.deletes().isEmpty()) {
      new BaseDeleteLoader(table.io()::newInputFile, CallingThread.EXECUTOR)
          .loadPositionDeletes(task.deletes(), task.file().location())
          .forEach(position -> positions.add(Math.toIntExact(position)));
    }
    return positions;
  }

  /**
   * The delete files that concern no other data file, and so can be removed with or for this one.
   */
  public static List<DeleteFile> exclusive(FileScanTask task) {
    return task.deletes().stream().filter(ContentFileUtil::isFileScoped).toList();
  }

  /** Writes one delete file, or one vector, for each data file. */
  public static List<DeleteFile> write(Table table, List<Deleted> all) {
    if (TableUtil.formatVersion(table) < 3) {
      return all.stream()
          .map(it -> WithoutHadoopDefaults.build(() -> writePositions(table, it)))
          .toList();
    }
    DVFileWriter writer =
        new BaseDVFileWriter(ParquetFiles.newFiles(table, FileFormat.PUFFIN), location -> null);
    for (Deleted deleted : all) {
      DataFile file = deleted.file();
      PartitionSpec spec = table.specs().get(file.specId());
      deleted.positions().stream()
          .forEach(position -> writer.delete(file.location(), position, spec, file.partition()));
    }
    Unchecked.close(writer);
    return writer.result().deleteFiles();
  }

  private static DeleteFile writePositions(Table table, Deleted deleted) throws IOException {
    DataFile file = deleted.file();
    PositionDeleteWriter<Record> writer =
        Parquet.writeDeletes(ParquetFiles.newFiles(table, FileFormat.PARQUET).newOutputFile())
            .set(TableProperties.PARQUET_COMPRESSION, "zstd")
            .metricsConfig(MetricsConfig.forPositionDelete())
            .withSpec(table.specs().get(file.specId()))
            .withPartition(file.partition())
            .overwrite()
            .buildPositionWriter();
    try (writer) {
      PositionDelete<Record> delete = PositionDelete.create();
      deleted.positions().stream()
          .forEach(position -> writer.write(delete.set(file.location(), position)));
    }
    return writer.toDeleteFile();
  }
}
