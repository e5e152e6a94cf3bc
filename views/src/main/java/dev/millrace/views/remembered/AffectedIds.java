package dev.millrace.views.remembered;

import dev.millrace.json.CanonicalKey;
import dev.millrace.views.query.AffectedRowsUnknownException;
import dev.millrace.views.query.ViewMemory;
import dev.millrace.views.query.ViewMemory.Claim;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.bson.BsonValue;

/**
 * The ids of the documents or groups that a round affects. Equal ids, such as 1 and 1.0, count
 * once. Not thread-safe.
 */
final class AffectedIds implements AutoCloseable {
  private static final int MAX_IDS = 100_000;

  /** The heap for an entry, without the contents of its id. */
  private static final int ENTRY_BYTES = 200;

  private final Map<String, BsonValue> ids = new LinkedHashMap<>();
  private final Claim memory;
  private long bytes;

  AffectedIds(ViewMemory memory) {
    this.memory = memory.claim(ViewMemory.Use.ROUNDS);
  }

  /**
   * Waits while other rounds have the memory.
   *
   * @throws AffectedRowsUnknownException if the ids are too many
   */
  void add(BsonValue id) {
    String key = CanonicalKey.of(id);
    if (ids.put(key, id) == null) {
      // A decoded document takes several times the size of its text.
      bytes += ENTRY_BYTES + (id.isDocument() ? 8L : 2L) * key.length();
      memory.await(bytes);
    }
    if (ids.size() > MAX_IDS) {
      throw new AffectedRowsUnknownException("its last changes affected too many documents");
    }
  }

  int size() {
    return ids.size();
  }

  List<BsonValue> list() {
    return List.copyOf(ids.values());
  }

  /** The ids by their {@link CanonicalKey}. */
  Map<String, BsonValue> byKey() {
    return ids;
  }

  @Override
  public void close() {
    memory.close();
  }
}
