package dev.millrace.targets.iceberg.commit;

import dev.millrace.targets.iceberg.storage.Unchecked;
import dev.millrace.targets.iceberg.table.DeleteFiles;
import dev.millrace.targets.iceberg.table.ParquetFiles;
import dev.millrace.targets.iceberg.table.RowFormat;
import dev.millrace.targets.iceberg.table.Snapshots;
import dev.millrace.targets.iceberg.table.TableLabel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.iceberg.DataFile;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.Table;
import org.apache.iceberg.util.JsonUtil;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;
import org.roaringbitmap.buffer.ImmutableRoaringBitmap;

/**
 * Maps the id of each row of one Iceberg table to the row's data file, its position in that file,
 * and its hash, as of one Iceberg snapshot. The index is stored in SQLite. To catch up with another
 * snapshot, it compares its list of files with that snapshot's, so it does not need the snapshots
 * in between.
 *
 * <p>The index numbers the data files; a file that is added later gets a higher number. A row's
 * <em>place</em> is a {@code long} with the file's number in the upper 32 bits, and the row's
 * position in the lower 32 bits.
 *
 * <p>Discard an instance after a failed SQLite transaction, because its fields are not rolled back.
 */
public final class RowIndex {
  private static final long LAST_POSITION = 0xFFFF_FFFFL;

  /**
   * An SQL condition that excludes soft-deleted rows: rows that are still in the Iceberg table, but
   * whose column {@code deleted_at} is set.
   */
  private static final String NOT_SOFT_DELETED = "hash <> " + RowHasher.SOFT_DELETED;

  private static final String IN_JSON_ARRAY = " IN (SELECT value FROM json_each(?))";

  /**
   * How many rows one INSERT statement has. Each call into SQLite costs about as much as inserting
   * a row, so single inserts would be slower.
   */
  private static final int ROWS_PER_INSERT = 200;

  private static final String INSERT_ONE = "INSERT INTO rows VALUES (?, ?, ?, ?)";
  private static final String INSERT_MANY =
      INSERT_ONE + ", (?, ?, ?, ?)".repeat(ROWS_PER_INSERT - 1);

  private final IndexFile sql;
  private final Table table;
  private final RowHasher hasher;

  /**
   * The positions of the rows that were removed from the index, by file number, until {@code
   * saveDeletes} stores them in the SQLite column {@code files.deleted}.
   */
  private final Map<Long, RoaringBitmap> removed = new HashMap<>();

  /** The number that identifies this Iceberg table in the SQLite file. */
  private long tableNumber;

  private long checksum;

  private RowIndex(IndexFile sql, Table table, RowHasher hasher) {
    this.sql = sql;
    this.table = table;
    this.hasher = hasher;
  }

  /**
   * Returns the index as of the table's current snapshot. Reads the data files that are not indexed
   * yet.
   */
  public static RowIndex of(IndexFile sql, Table table, RowHasher hasher) {
    RowIndex index = new RowIndex(sql, table, hasher);
    sql.inTransaction(index::catchUp);
    return index;
  }

  /** Keeps the indexes of these tables, and deletes all other indexes from the SQLite file. */
  public static void retain(IndexFile sql, List<Contents.Entry> tables) {
    String ids = json(tables.stream().map(Contents.Entry::id).toList());
    sql.inTransaction(() -> {
      for (long unused :
          sql.list(
              "DELETE FROM tables WHERE id NOT" + IN_JSON_ARRAY + " RETURNING number",
              row -> row.getLong(1),
              ids)) {
        sql.update("DELETE FROM rows WHERE tbl = ?", unused);
        sql.update("DELETE FROM files WHERE tbl = ?", unused);
      }
    });
  }

  private void catchUp() {
    record Saved(long number, long snapshot, long checksum, String meaning) {}
    String id = TableLabel.ID.of(table);
    sql.update("INSERT OR IGNORE INTO tables VALUES (NULL, ?, ?, 0, '')", id, Snapshots.NONE);
    Saved saved =
        sql.list(
                "SELECT number, snapshot, checksum, meaning FROM tables WHERE id = ?",
                row -> new Saved(row.getLong(1), row.getLong(2), row.getLong(3), row.getString(4)),
                id)
            .getFirst();
    tableNumber = saved.number();
    checksum = saved.checksum();
    // The "meaning" is a text that describes which columns are hashed. The stored hashes are still
    // valid if the current text equals the stored text, or only appends to it.
    boolean isValid = hasher.meaning().startsWith(saved.meaning());
    if (isValid && saved.snapshot() == Snapshots.currentId(table)) {
      return;
    }
    Map<String, FileScanTask> current = Snapshots.files(table);
    files().stream().filter(it -> !isValid || !current.containsKey(it)).forEach(this::removeFile);
    current.forEach(this::catchUp);
    save(Snapshots.currentId(table));
  }

  private void catchUp(String location, FileScanTask task) {
    List<String> savedDeleteFiles =
        sql.list(
            "SELECT delete_files FROM files WHERE tbl = ? AND location = ?",
            row -> row.getString(1),
            tableNumber,
            location);
    if (savedDeleteFiles.contains(joinLocations(task.deletes()))) {
      return;
    }
    RoaringBitmap deleted = DeleteFiles.read(table, task);
    if (savedDeleteFiles.isEmpty()) {
      insert(task.file(), deleted);
    } else if (deleted.contains(deleted(fileNumber(location)))) {
      remove(location, RoaringBitmap.andNot(deleted, deleted(fileNumber(location))));
    } else {
      // Some deleted rows exist again, as after a rollback of the table. Index the file again.
      removeFile(location);
      insert(task.file(), deleted);
    }
    saveDeletes(location, task.deletes());
  }

  private static String joinLocations(List<DeleteFile> files) {
    return files.stream().map(DeleteFile::location).sorted().collect(Collectors.joining("\n"));
  }

  /**
   * Adds the rows of a data file, except the deleted ones. Returns the place of position 0 in that
   * file.
   */
  private long insert(DataFile file, RoaringBitmap deleted) {
    sql.update(
        "INSERT INTO files VALUES (NULL, ?, ?, '', ?)",
        tableNumber,
        file.location(),
        bytes(deleted));
    long first = fileNumber(file.location()) << 32;
    List<Object> values = new ArrayList<>();
    ParquetFiles.read(
        table,
        file,
        hasher.columns(),
        (row, position) -> {
          if (!deleted.contains(position)) {
            long hash = hasher.of(row);
            checksum += hash;
            Collections.addAll(
                values,
                first + position,
                tableNumber,
                String.valueOf(row.getField(RowFormat.ID)),
                hash);
            if (values.size() == 4 * ROWS_PER_INSERT) {
              sql.update(INSERT_MANY, values.toArray());
              values.clear();
            }
          }
        });
    for (int i = 0; i < values.size(); i += 4) {
      sql.update(INSERT_ONE, values.subList(i, i + 4).toArray());
    }
    return first;
  }

  /** Adds the rows of a new file, and removes all earlier rows with their ids. */
  void upsert(DataFile file) {
    removeWhere(
        "place IN (SELECT old.place FROM rows new CROSS JOIN rows old ON old.tbl = new.tbl AND old.id = new.id AND old.place < new.place WHERE new.place >= ?)",
        insert(file, new RoaringBitmap()));
  }

  void remove(String location, RoaringBitmap positions) {
    removeWhere(
        "place IN (SELECT ? + value FROM json_each(?))",
        fileNumber(location) << 32,
        Arrays.toString(positions.toArray()));
  }

  void removeFile(String location) {
    long file = fileNumber(location);
    removeWhere("place BETWEEN ? AND ?", file << 32, (file << 32) + LAST_POSITION);
    removed.remove(file);
    sql.update("DELETE FROM files WHERE number = ?", file);
  }

  private void removeWhere(String condition, Object... parameters) {
    sql.forEach(
        "DELETE FROM rows WHERE " + condition + " RETURNING place, hash",
        row -> {
          addPlace(removed, row.getLong(1));
          checksum -= row.getLong(2);
        },
        parameters);
  }

  private static void addPlace(Map<Long, RoaringBitmap> byFile, long place) {
    byFile.computeIfAbsent(place >>> 32, any -> new RoaringBitmap()).add((int) place);
  }

  /**
   * Returns the data files that have lost rows since their last {@link #saveDeletes}. Maps the
   * location of each to all its deleted positions, including those that were saved before.
   */
  Map<String, RoaringBitmap> changedDeletes() {
    return removed.keySet().stream().collect(Collectors.toMap(this::location, this::deleted));
  }

  /** Records the delete files that hold all deleted positions of a data file. */
  void saveDeletes(String location, List<DeleteFile> files) {
    long file = fileNumber(location);
    sql.update(
        "UPDATE files SET delete_files = ?, deleted = ? WHERE number = ?",
        joinLocations(files),
        bytes(deleted(file)),
        file);
    removed.remove(file);
  }

  /** Records that the index describes this snapshot. */
  void save(long snapshotId) {
    sql.update(
        "UPDATE tables SET snapshot = ?, checksum = ?, meaning = ? WHERE number = ?",
        snapshotId,
        checksum,
        hasher.meaning(),
        tableNumber);
  }

  /**
   * The sum of the hashes of all rows. Compaction does not change it, but a rollback or another
   * program's change of rows does.
   */
  long checksum() {
    return checksum;
  }

  List<String> files() {
    return sql.list(
        "SELECT location FROM files WHERE tbl = ?", row -> row.getString(1), tableNumber);
  }

  // find, hashes, positions, ids and count leave out soft-deleted rows.

  /** The positions of the rows with these ids, by file. */
  public Map<String, RoaringBitmap> find(Collection<String> ids) {
    Map<Long, RoaringBitmap> found = new HashMap<>();
    sql.forEach(
        "SELECT place FROM rows WHERE tbl = ? AND id" + IN_JSON_ARRAY + " AND " + NOT_SOFT_DELETED,
        row -> addPlace(found, row.getLong(1)),
        tableNumber,
        json(ids));
    return found.entrySet().stream()
        .collect(Collectors.toMap(it -> location(it.getKey()), Map.Entry::getValue));
  }

  /** Maps each of these ids to its row's hash. Omits an id that has no row, or several. */
  public Map<String, Long> hashes(Collection<String> ids) {
    Map<String, Long> hashes = new HashMap<>();
    sql.forEach(
        "SELECT id, hash FROM rows WHERE tbl = ? AND id"
            + IN_JSON_ARRAY
            + " AND "
            + NOT_SOFT_DELETED
            + " GROUP BY id HAVING count(*) = 1",
        row -> hashes.put(row.getString(1), row.getLong(2)),
        tableNumber,
        json(ids));
    return hashes;
  }

  RoaringBitmap positions(String location) {
    RoaringBitmap positions = new RoaringBitmap();
    long first = fileNumber(location) << 32;
    sql.forEach(
        "SELECT place FROM rows WHERE place BETWEEN ? AND ? AND " + NOT_SOFT_DELETED,
        row -> positions.add((int) row.getLong(1)),
        first,
        first + LAST_POSITION);
    return positions;
  }

  public List<String> ids(@Nullable String after, int limit) {
    return sql.list(
        "SELECT DISTINCT id FROM rows WHERE tbl = ? AND id %s ? AND %s ORDER BY id LIMIT ?"
            .formatted(after == null ? ">=" : ">", NOT_SOFT_DELETED),
        row -> row.getString(1),
        tableNumber,
        after == null ? "" : after,
        limit);
  }

  public long count(long limit) {
    return sql.list(
            "SELECT count(*) FROM (SELECT 1 FROM rows WHERE tbl = ? AND "
                + NOT_SOFT_DELETED
                + " LIMIT ?)",
            row -> row.getLong(1),
            tableNumber,
            limit)
        .getFirst();
  }

  private long fileNumber(String location) {
    return sql.list(
            "SELECT number FROM files WHERE tbl = ? AND location = ?",
            row -> row.getLong(1),
            tableNumber,
            location)
        .getFirst();
  }

  private String location(long file) {
    return sql.list("SELECT location FROM files WHERE number = ?", row -> row.getString(1), file)
        .getFirst();
  }

  /** Returns all deleted positions of a data file, whether they are saved yet or not. */
  private RoaringBitmap deleted(long file) {
    byte[] saved =
        sql.list("SELECT deleted FROM files WHERE number = ?", row -> row.getBytes(1), file)
            .getFirst();
    RoaringBitmap positions = new ImmutableRoaringBitmap(ByteBuffer.wrap(saved)).toRoaringBitmap();
    positions.or(removed.getOrDefault(file, new RoaringBitmap()));
    return positions;
  }

  private static byte[] bytes(RoaringBitmap positions) {
    byte[] bytes = new byte[positions.serializedSizeInBytes()];
    positions.serialize(ByteBuffer.wrap(bytes));
    return bytes;
  }

  private static String json(Collection<String> texts) {
    return Unchecked.get(() -> JsonUtil.mapper().writeValueAsString(texts));
  }
}
