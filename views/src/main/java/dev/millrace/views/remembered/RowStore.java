package dev.millrace.views.remembered;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ExactBson;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.internal.views.NumberedId;
import dev.millrace.source.mongo.protocol.ReplyRows;
import dev.millrace.table.RowKey;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.View;
import dev.millrace.views.plan.Way;
import dev.millrace.views.query.ContentHash;
import dev.millrace.views.query.Parts;
import dev.millrace.views.query.RowIds;
import dev.millrace.views.query.ViewMemory;
import dev.millrace.views.query.ViewRules;
import dev.millrace.views.query.ViewWork;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.bson.BsonValue;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.MVMap;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a view's rows, and the ids of those that have changed since they were last taken. Not
 * thread-safe.
 *
 * <p>The key of a row is its id, its part, and its place in the part. So rows that share an id lie
 * together, and their order gives them their {@linkplain NumberedId numbers}.
 */
final class RowStore implements AutoCloseable {
  /** Ends each piece of a key. It sorts before every character that a piece can have. */
  private static final char END = '\0';

  private static final byte[] NOTHING = {};
  private static final long PAGE_BYTES = 2 << 20;
  private static final HexFormat HEX = HexFormat.of();

  private final View view;
  private final ViewRules rules;
  private volatile ScratchFile file;
  private MVMap<String, byte[]> rows;

  /** Has the part and the key of each row whose id is not that of its part. */
  private MVMap<String, byte[]> byPart;

  /** For the shared id and the number of a changed row, a document with its {@code _id}. */
  private MVMap<String, byte[]> changed;

  /** Keeps the keys of equal rows apart. */
  private long sequence;

  private volatile boolean isClosed;

  private record Stored(NumberedId id, Row shared) {
    Row row() {
      return RowIds.numbered(shared, id.number());
    }

    String sortKey() {
      return keyOfChange(id);
    }
  }

  RowStore(View view, ViewRules rules) {
    this.view = view;
    this.rules = rules;
    file = newFile();
    rows = file.newMap();
    byPart = file.newMap();
    changed = file.newMap();
  }

  private ScratchFile newFile() {
    return new ScratchFile(rules.memory(), /* encrypts= */ false);
  }

  /** A complete result of the view, which replaces the rows only when it is committed. */
  final class Load implements AutoCloseable {
    /**
     * Many rows get a new file. In the old one, a single live page can keep megabytes of former
     * rows from being reused.
     */
    private final ScratchFile next = file.isWritten() ? newFile() : file;

    private final ScratchFile previous = file;
    private final SortedLoad newRows = new SortedLoad(next, rules.memory());
    private final SortedLoad newParts = new SortedLoad(next, rules.memory());

    void add(RawValue part, Row row) {
      put(partKey(part), row, newRows::put, newParts::put);
    }

    /**
     * @param notesChanges false if nothing will take the changed rows
     */
    void commit(boolean notesChanges) {
      MVMap<String, byte[]> former = rows;
      MVMap<String, byte[]> formerParts = byPart;
      MVMap<String, byte[]> loaded = newRows.finish();
      MVMap<String, byte[]> loadedParts = newParts.finish();
      if (movesToNewFile()) {
        changed = next.copyOf(changed);
      }
      file = next;
      rows = loaded;
      byPart = loadedParts;
      if (notesChanges) {
        noteDifferences(from(former, 0).iterator(), from(rows, 0).iterator());
      }
      if (!movesToNewFile()) {
        file.remove(former);
        file.remove(formerParts);
      }
    }

    /** Compares these rows with the present ones, instead of replacing them. */
    boolean equalsPresentRows() {
      LooseBson comparison = new LooseBson(view.query().leeway());
      MVMap<String, byte[]> loaded = newRows.finish();
      try {
        Iterator<Stored> present = from(rows, 0).iterator();
        return loaded.sizeAsLong() == rows.sizeAsLong()
            && from(loaded, 0)
                .allMatch(it -> {
                  Stored other = present.next();
                  return it.id().equals(other.id())
                      && comparison.areEqual(it.shared().document(), other.shared().document());
                });
      } finally {
        next.remove(loaded);
      }
    }

    private boolean movesToNewFile() {
      return !next.equals(previous);
    }

    @Override
    public void close() {
      try (newParts) {
        newRows.close();
      } finally {
        if (movesToNewFile()) {
          (file.equals(next) ? previous : next).close();
        }
        if (isClosed) {
          // Another thread has closed the store while this load was moving it to a new file.
          next.close();
        }
      }
    }
  }

  /** The id of a part can be private, and must then not reach the file. */
  private String partKey(RawValue part) {
    String key = CanonicalKey.of(part);
    return view.ids() == View.Ids.OWN_OR_HASH ? RowKey.sha256(key) : key;
  }

  private void put(
      String part, Row row, BiConsumer<String, byte[]> toRows, BiConsumer<String, byte[]> toParts) {
    String id = CanonicalKey.of(row.id());
    boolean hasIdOfPart = id.equals(part) || view.way().withoutDifferences() instanceof Way.Whole;
    String key = id + END + (hasIdOfPart ? "" : part) + END + place(row);
    toRows.accept(key, row.document().copy());
    if (!hasIdOfPart) {
      toParts.accept(part + END + key, NOTHING);
    }
  }

  /** The rows of a root document arrive in a fixed order. For other rows, the content decides. */
  private String place(Row row) {
    String arrival = HEX.toHexDigits(sequence++);
    if (view.way() instanceof Way.ByRow) {
      return arrival;
    }
    RawValue document = row.document();
    CRC32C exact = new CRC32C();
    exact.update(document.bytes(), document.offset(), document.length());
    return HEX.toHexDigits(ContentHash.of(document).hashCode())
        + HEX.toHexDigits((int) exact.getValue())
        + arrival;
  }

  /** Replaces the rows of these parts. */
  void replace(List<Parts.Part> parts) {
    Map<String, List<Stored>> former = new HashMap<>();
    for (Parts.Part each : parts) {
      String part = partKey(RawValue.of(each.id()));
      List<String> keys = keysWith(rows, part + END + END);
      keysWith(byPart, part + END).forEach(it -> keys.add(it.substring(part.length() + 1)));
      Stream.concat(
              keys.stream().map(RowStore::idOf),
              each.rows().stream().map(it -> CanonicalKey.of(it.id())))
          .forEach(id -> former.computeIfAbsent(id, this::sharing));
      for (String key : keys) {
        rows.remove(key);
        byPart.remove(part + END + key);
      }
      each.rows().forEach(row -> put(part, row, rows::put, byPart::put));
    }
    former.forEach((id, before) -> noteDifferences(before.iterator(), sharing(id).iterator()));
    file.limitMemoryAndFile();
  }

  private void noteDifferences(Iterator<Stored> former, Iterator<Stored> present) {
    Stored before = next(former);
    Stored now = next(present);
    while (before != null || now != null) {
      int order = before == null ? 1 : now == null ? -1 : before.sortKey().compareTo(now.sortKey());
      Stored first = Objects.requireNonNull(order < 0 ? before : now);
      if (rules.differs(order > 0 ? null : bytesOf(before), order < 0 ? null : bytesOf(now))) {
        changed.put(
            first.sortKey(),
            RawValue.of(Bson.of("_id", ExactBson.value(first.row().id()))).bytes());
        file.limitMemory();
      }
      before = order <= 0 ? next(former) : before;
      now = order >= 0 ? next(present) : now;
    }
  }

  private static @Nullable Stored next(Iterator<Stored> all) {
    return all.hasNext() ? all.next() : null;
  }

  private static byte[] bytesOf(@Nullable Stored row) {
    return Objects.requireNonNull(row).shared().document().bytes();
  }

  /** Lists a row as changed again, because the target may not have received it. */
  void noteChange(RawValue id) {
    BsonValue value = ExactBson.value(id);
    changed.put(keyOfChange(NumberedId.of(value)), RawValue.of(Bson.of("_id", value)).bytes());
  }

  private static String keyOfChange(NumberedId id) {
    return id.key() + END + HEX.toHexDigits(id.number());
  }

  boolean hasChanges() {
    return !changed.isEmpty();
  }

  /** Removes some of the changes, and returns them with the present state of their rows. */
  List<ViewWork.RowChange> takeChanges(int count) {
    List<ViewWork.RowChange> taken = new ArrayList<>();
    long limit = Math.min(PAGE_BYTES, rules.memory().room(ViewMemory.Use.BUFFERS));
    for (long bytes = 0; hasChanges() && taken.size() < count && bytes < limit; ) {
      RawValue id =
          ReplyRows.row(Objects.requireNonNull(changed.remove(changed.firstKey())), 0).id();
      Row row = find(ExactBson.value(id)).orElse(null);
      taken.add(
          row == null
              ? new ViewWork.RowChange(id, null)
              : new ViewWork.RowChange(row.id(), row.document()));
      bytes += row == null ? id.length() : row.document().length();
    }
    file.limitMemoryAndFile();
    return taken;
  }

  Optional<Row> find(BsonValue id) {
    NumberedId wanted = NumberedId.of(id);
    return from(rows, indexOf(rows, wanted.key() + END) + wanted.number() - 1)
        .findFirst()
        .map(Stored::row)
        .filter(it -> CanonicalKey.of(it.id()).equals(CanonicalKey.of(id)));
  }

  /**
   * Returns the rows that follow an id, which need not exist any more.
   *
   * @param after null for the first rows
   */
  Iterator<Row> after(@Nullable BsonValue after) {
    long index = 0;
    if (after != null) {
      NumberedId last = NumberedId.of(after);
      long afterAllOfId = indexOf(rows, last.key() + (char) (END + 1));
      index = Math.min(indexOf(rows, last.key() + END) + last.number(), afterAllOfId);
    }
    return from(rows, index).map(Stored::row).iterator();
  }

  private List<Stored> sharing(String id) {
    return from(rows, indexOf(rows, id + END)).takeWhile(it -> it.id().key().equals(id)).toList();
  }

  private static Stream<Stored> from(MVMap<String, byte[]> map, long index) {
    String key = map.getKey(index);
    if (key == null) {
      return Stream.empty();
    }
    Cursor<String, byte[]> cursor = map.cursor(key);
    int earlier = (int) (index - indexOf(map, idOf(key) + END));
    return Stream.iterate(
            following(new NumberedId(idOf(key), earlier), cursor),
            Optional::isPresent,
            it -> following(it.orElseThrow().id(), cursor))
        .map(Optional::orElseThrow);
  }

  private static Optional<Stored> following(NumberedId last, Cursor<String, byte[]> cursor) {
    if (!cursor.hasNext()) {
      return Optional.empty();
    }
    String id = idOf(cursor.next());
    int number = id.equals(last.key()) ? last.number() + 1 : 1;
    return Optional.of(new Stored(new NumberedId(id, number), ReplyRows.row(cursor.getValue(), 0)));
  }

  /** The number of keys before this text, which is itself no key. */
  private static long indexOf(MVMap<String, byte[]> map, String text) {
    return -map.getKeyIndex(text) - 1;
  }

  private static List<String> keysWith(MVMap<String, byte[]> map, String prefix) {
    List<String> keys = new ArrayList<>();
    for (Cursor<String, byte[]> all = map.cursor(prefix);
        all.hasNext() && all.next().startsWith(prefix); ) {
      keys.add(all.getKey());
    }
    return keys;
  }

  private static String idOf(String key) {
    return key.substring(0, key.indexOf(END));
  }

  ScratchFile file() {
    return file;
  }

  @Override
  public void close() {
    isClosed = true;
    file.close();
  }
}
