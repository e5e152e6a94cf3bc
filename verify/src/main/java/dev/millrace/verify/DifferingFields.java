package dev.millrace.verify;

import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.RowKey;
import dev.millrace.table.TableView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Names the fields in which rows differ from their documents. Only top-level fields are named,
 * because deeper names are often data, such as the keys of a map.
 */
final class DifferingFields {
  private static final int ROWS_AT_ONCE = 20;

  /** A document can have a million fields. If it has more than these, none is named. */
  private static final int MAX_FIELDS = 5_000;

  private static final int MAX_NAMES = 10;
  private static final int LONGEST_NAME = 100;

  /** The fields under which a {@link TableView} shows columns and child tables. */
  private static final String COLUMNS = "$columns";

  private static final String CHILD_ROWS = "$rows of ";

  /** The field under which a {@link TableView} shows the order of fields, if that matters. */
  private static final String ORDER = "$order";

  /** The only field of a row, if a {@link TableView} shows a hash in place of its content. */
  private static final String HASH = "$hash";

  private final TableView tables;
  private final Lookup lookup;
  private final DocumentComparer documents;

  DifferingFields(TableView tables, Lookup lookup) {
    this.tables = tables;
    this.lookup = lookup;
    this.documents = new DocumentComparer(tables);
  }

  /**
   * Returns the first names for each key. A row that is missing or has no valid JSON has none.
   *
   * @param ids the {@code _id}s by their rows' keys
   * @param after documents are read as of this cluster time or later
   */
  Map<String, List<String>> of(Namespace namespace, Map<String, BsonValue> ids, long after) {
    Map<String, List<String>> names = new HashMap<>();
    List<String> all = List.copyOf(ids.keySet());
    for (int at = 0; at < all.size(); at += ROWS_AT_ONCE) {
      List<String> keys = all.subList(at, Math.min(all.size(), at + ROWS_AT_ONCE));
      Map<String, Map<String, String>> wanted = new HashMap<>();
      lookup.find(
          namespace,
          keys.stream().map(ids::get).toList(),
          false,
          after,
          row -> wanted.put(tables.key(row.id()), expected(namespace, row.document())));
      tables.rows(
          namespace,
          keys,
          (key, json, version) ->
              names.put(key, between(wanted.getOrDefault(key, Map.of()), hashes(json))));
    }
    return names;
  }

  private Map<String, String> expected(Namespace namespace, RawValue document) {
    Map<String, String> hashes = hashes(documents.expected(namespace, document));
    documents
        .missingParts(namespace, document)
        .forEach(it -> hashes.put("missing " + it.name(), ""));
    return hashes;
  }

  static List<String> between(Map<String, String> document, Map<String, String> row) {
    if (document.isEmpty() || row.isEmpty()) {
      return List.of();
    }
    TreeSet<String> all = new TreeSet<>(document.keySet());
    all.addAll(row.keySet());
    all.removeIf(name -> Objects.equals(document.get(name), row.get(name)));
    all.remove(HASH);
    // A missing or extra field changes the order too, so name the order only if it alone differs.
    if (all.remove(ORDER) && all.isEmpty()) {
      return List.of("the order of fields");
    }
    return all.stream()
        .limit(MAX_NAMES)
        .map(name -> name.length() <= LONGEST_NAME ? name : name.substring(0, LONGEST_NAME) + "…")
        .toList();
  }

  /** The hash of each field, column and child table, by its display name. */
  static Map<String, String> hashes(byte @Nullable [] json) {
    Map<String, String> hashes = new HashMap<>();
    if (json == null
        || !Boolean.TRUE.equals(JsonValue.read(json, json.length, it -> add(it, "", hashes)))) {
      hashes.clear();
    }
    return hashes;
  }

  /** Adds the fields of the current value. Returns false if it is no object, or has too many. */
  private static boolean add(JsonParser json, String prefix, Map<String, String> hashes) {
    if (json.currentToken() != JsonToken.START_OBJECT) {
      return false;
    }
    for (String name = json.nextName(); name != null; name = json.nextName()) {
      if (json.nextToken() == JsonToken.START_OBJECT && name.equals(COLUMNS)) {
        add(json, "column ", hashes);
      } else {
        hashes.put(
            name.startsWith(CHILD_ROWS)
                ? "child table of " + name.substring(CHILD_ROWS.length())
                : prefix + name,
            RowKey.sha256(JsonValue.value(json)));
      }
      if (hashes.size() > MAX_FIELDS) {
        return false;
      }
    }
    return true;
  }
}
