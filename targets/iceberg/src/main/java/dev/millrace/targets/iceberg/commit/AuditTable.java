package dev.millrace.targets.iceberg.commit;

import dev.millrace.model.Namespace;
import dev.millrace.targets.iceberg.catalog.Lake;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The progress of the audit. The audit saves it every few seconds, which is too often for a
 * catalog, so saves are combined. A crash then repeats a little more work. Thread-safe.
 */
public final class AuditTable {
  private static final long WRITE_EVERY_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The audit's texts by collection. */
  public record Texts(Map<String, String> collections) {}

  private final ValueTable<Texts> table;
  private final Map<String, Optional<String>> unwritten = new HashMap<>();
  private long writtenAtNanos = System.nanoTime() - WRITE_EVERY_NANOS;

  public AuditTable(Lake lake) {
    this.table = values(lake);
  }

  public static ValueTable<Texts> values(Lake lake) {
    return new ValueTable<>(lake, "audit", Texts.class, new Texts(Map.of()));
  }

  public synchronized Map<Namespace, String> read() {
    return withUnwritten(table.read()).collections().entrySet().stream()
        .collect(Collectors.toMap(it -> Namespace.parse(it.getKey()), Map.Entry::getValue));
  }

  public synchronized void put(Namespace collection, @Nullable String text) {
    unwritten.put(collection.toString(), Optional.ofNullable(text));
    if (System.nanoTime() - writtenAtNanos >= WRITE_EVERY_NANOS) {
      flush();
    }
  }

  public synchronized void flush() {
    if (!unwritten.isEmpty()) {
      table.update(this::withUnwritten);
      unwritten.clear();
      writtenAtNanos = System.nanoTime();
    }
  }

  private Texts withUnwritten(Texts stored) {
    Map<String, String> texts = new TreeMap<>(stored.collections());
    unwritten.forEach((name, text) -> texts.compute(name, (any, old) -> text.orElse(null)));
    return new Texts(texts);
  }
}
