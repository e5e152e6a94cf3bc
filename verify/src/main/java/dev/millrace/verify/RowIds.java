package dev.millrace.verify;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.model.Namespace;
import dev.millrace.table.DocumentKey;
import dev.millrace.table.TableView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.bson.BsonValue;

/**
 * Recovers the {@code _id}s of rows from their keys, or from the stored document if the key is a
 * hash.
 */
final class RowIds {
  private final TableView tables;

  RowIds(TableView tables) {
    this.tables = tables;
  }

  /** Whether this is one of the rare keys from which the {@code _id} may not be recoverable. */
  static boolean mayBeUnreadable(String key) {
    return key.startsWith("{") && (key.startsWith("{\"$sha256\"") || key.contains("$utf8"));
  }

  /** Returns the {@code _id} of each key, if it can be recovered. */
  Map<String, BsonValue> of(Namespace namespace, List<String> keys) {
    Map<String, BsonValue> ids = new LinkedHashMap<>();
    List<String> unread = new ArrayList<>();
    for (String key : keys) {
      DocumentKey.of(key, null).ifPresentOrElse(id -> ids.put(key, id), () -> unread.add(key));
    }
    if (!unread.isEmpty()) {
      tables.rows(
          namespace,
          unread,
          (key, document, version) ->
              DocumentKey.of(key, document == null ? null : new String(document, UTF_8))
                  .ifPresent(id -> ids.put(key, id)));
    }
    return ids;
  }
}
