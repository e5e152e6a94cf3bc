package dev.millrace.writer;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.table.Row;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableView;
import dev.millrace.writer.storage.Blame;
import dev.millrace.writer.storage.RowBatch;
import dev.millrace.writer.storage.TableEntry;
import dev.millrace.writer.storage.TableStorage;
import dev.millrace.writer.storage.internal.NativeStorage;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;

/** Tables in memory, with only the required methods, and the errors that a test asks for. */
final class MemoryTarget implements TableTarget {
  /** A stored row. */
  record Stored(String version, String json, boolean isDeleted) {}

  final Map<String, NavigableMap<String, Stored>> stored = new ConcurrentHashMap<>();

  /** Tables that reject documents with the value {@code bad}. */
  final Set<String> strict = ConcurrentHashMap.newKeySet();

  /** Tables that reject all writes. */
  final Set<String> blocked = ConcurrentHashMap.newKeySet();

  /** Whether a document makes its write fail with an error that names no cause. */
  volatile Predicate<String> poisons = json -> false;

  /** Runs once, before the next write. */
  volatile Runnable beforeWrite = () -> {};

  volatile int maxBytes = Integer.MAX_VALUE;
  volatile TableOptions options = TableOptions.USUAL;

  volatile Optional<Boolean> nativeSetting = Optional.empty();

  /** Whether each table is native. A table gets its pipeline's format when it is created. */
  final Map<String, Boolean> formats = new ConcurrentHashMap<>();

  @Override
  public String type() {
    return "memory";
  }

  @Override
  public TableOptions tables() {
    return options;
  }

  @Override
  public TableStorage openStorage(String pipeline) {
    return new Memory();
  }

  /** A collection's documents, sorted, as {@code 1 a}: the id and the value. */
  List<String> values(Namespace collection) {
    return StorageContractTest.documents(this, "orders", collection).entrySet().stream()
        .map(it -> it.getKey() + " " + it.getValue().getString("value").getValue())
        .sorted()
        .toList();
  }

  private final class Memory implements TableStorage, NativeStorage {
    private boolean isWriting;
    private boolean isNative;

    @Override
    public Optional<NativeStorage> formats() {
      return Optional.of(this);
    }

    @Override
    public Optional<Boolean> nativeSetting() {
      return nativeSetting;
    }

    @Override
    public Optional<Boolean> isNativeTable(String table) {
      return Optional.ofNullable(formats.get(table));
    }

    @Override
    public void useFormat(boolean next) {
      isNative = next;
    }

    @Override
    public Set<String> listTables() {
      return Set.copyOf(stored.keySet());
    }

    @Override
    public void createTable(String table) {
      requireWritable(table);
      stored.putIfAbsent(table, new ConcurrentSkipListMap<>());
      formats.putIfAbsent(table, isNative);
    }

    private void requireWritable(String table) {
      if (blocked.contains(table)) {
        throw Blame.table(Failure.transientFailure("MR-TABLES", "the table is blocked", null));
      }
    }

    @Override
    public boolean leavesRowsIntact(Failure failure) {
      return failure.message().contains("blocked");
    }

    @Override
    public void dropTable(String table) {
      formats.remove(table);
      stored.remove(table);
    }

    @Override
    public void renameTable(String from, String to) {
      stored.put(to, stored.remove(from));
    }

    /** Like a storage that has a transaction or a lock while it writes. */
    @Override
    public void writeRows(String table, RowBatch batch) throws IOException {
      if (isWriting) {
        throw Failure.fatal("MR-INTERNAL", "a write began within another one");
      }
      Runnable due = beforeWrite;
      beforeWrite = () -> {};
      due.run();
      isWriting = true;
      try {
        store(table, batch);
      } finally {
        isWriting = false;
      }
    }

    private void store(String table, RowBatch batch) throws IOException {
      requireWritable(table);
      Map<String, Stored> rows = stored.get(table);
      boolean isOwn = TableEntry.isReserved(table);
      for (Map.Entry<String, Row> entry : batch.rows().entrySet()) {
        String key = entry.getKey();
        String version = entry.getValue().version();
        Stored old = rows.get(key);
        Stored next =
            switch (entry.getValue()) {
              case Row.Put put -> new Stored(version, new String(put.json(), UTF_8), false);
              case Row.Marked marked -> new Stored(version, new String(marked.json(), UTF_8), true);
              default -> new Stored(version, old == null ? "{}" : old.json(), true);
            };
        if (!isOwn && !next.isDeleted() && poisons.test(next.json())) {
          throw new IOException("no reason");
        }
        if (old != null && !batch.replaces(key, old.version())) {
          continue;
        }
        if (next.isDeleted() && !options.softDeletes()) {
          rows.remove(key);
        } else if (next.json().length() > maxBytes
            || (strict.contains(table) && next.json().contains("bad"))) {
          batch.reject(key, "a constraint");
        } else {
          rows.put(key, next);
        }
      }
    }

    @Override
    public List<String> readKeys(String table, String after, int limit) {
      NavigableMap<String, Stored> rows = stored.get(table);
      return (after == null ? rows : rows.tailMap(after, false))
          .entrySet().stream()
              .filter(it -> !it.getValue().isDeleted())
              .map(Map.Entry::getKey)
              .limit(limit)
              .toList();
    }

    @Override
    public void readRows(String table, Collection<String> keys, TableView.Shown rows) {
      for (String key : keys) {
        Stored row = stored.get(table).get(key);
        if (row != null && !row.isDeleted()) {
          rows.row(key, row.json().getBytes(UTF_8), row.version());
        }
      }
    }
  }
}
