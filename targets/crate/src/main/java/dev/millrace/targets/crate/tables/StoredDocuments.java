package dev.millrace.targets.crate.tables;

import dev.millrace.model.Failure;
import dev.millrace.table.RowBatches;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.Reply;
import dev.millrace.targets.crate.client.Request;
import dev.millrace.targets.crate.values.Value;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Reads the documents of a table once, in batches of limited size; soft-deleted ones too. */
public final class StoredDocuments {
  public static final String MISFITS = "data_misfit IS NOT NULL";
  public static final String ALL = "(data IS NOT NULL OR data_misfit IS NOT NULL)";

  private static final int KEYS = 1_000;

  private final CrateClient client;
  private final CrateTable table;
  private final String deletedAt;
  private final String condition;
  private final Deque<List<String>> batches = new ArrayDeque<>();
  private @Nullable String lastKey;

  public StoredDocuments(
      CrateClient client, CrateTable table, TableColumns columns, String condition) {
    this.client = client;
    this.table = table;
    this.deletedAt = columns.has(TableColumns.DELETED_AT) ? TableColumns.DELETED_AT : "NULL";
    this.condition = condition;
  }

  public void forEach(Consumer<Document> action) {
    for (List<Document> batch = next(); !batch.isEmpty(); batch = next()) {
      batch.forEach(action);
    }
  }

  /** Returns the next documents; empty only at the end. */
  public List<Document> next() {
    List<Document> batch = List.of();
    while (batch.isEmpty() && (!batches.isEmpty() || listKeys())) {
      batch = read(batches.removeFirst());
    }
    return batch;
  }

  private boolean listKeys() {
    if (lastKey == null) {
      table.refresh();
    }
    String select =
        "SELECT oid, octet_length(CAST(data AS TEXT)), octet_length(data_misfit) FROM %s WHERE %s AND oid %s ? ORDER BY oid LIMIT %s"
            .formatted(table.quoted(), condition, lastKey == null ? ">=" : ">", KEYS);
    Map<String, Long> bytes = new LinkedHashMap<>();
    for (JsonNode row :
        client
            .runLong("reading keys from", table.name(), select, lastKey == null ? "" : lastKey)
            .rows()
            .values()) {
      lastKey = row.get(0).asString();
      bytes.put(lastKey, row.get(1).asLong(0) + row.get(2).asLong(0));
    }
    return !bytes.isEmpty() && batches.addAll(RowBatches.of(table.name(), bytes));
  }

  private List<Document> read(List<String> keys) {
    // Read the column `data` as text, so that its numbers keep all their digits.
    String select =
        "SELECT oid, version, CAST(data AS TEXT), data_misfit, %s FROM %s WHERE oid = ANY(?) AND %s"
            .formatted(deletedAt, table.quoted(), condition);
    return client
        .run(
            "reading rows from",
            table.name(),
            select,
            new Request.Json(Reply.JSON.writeValueAsBytes(keys)))
        .rows()
        .valueStream()
        .map(this::checked)
        .toList();
  }

  private Document checked(JsonNode row) {
    try {
      return document(row);
    } catch (JacksonException e) {
      throw Failure.fatal(
          "MR-CRATE-REFUSED",
          "`data_misfit` of row %s in table %s is not JSON. Correct the row, for example with `millrace verify --repair`, and run the command again"
              .formatted(row.get(0).asString(), table.name()));
    }
  }

  private static Document document(JsonNode row) {
    boolean isMisfit = !row.get(3).isNull();
    return new Document(
        row.get(0).asString(),
        row.get(1).isNull() ? "" : row.get(1).asString(),
        json(row.get(isMisfit ? 3 : 2)),
        row.get(2).isNull() ? null : json(row.get(2)),
        isMisfit,
        row.get(4).isNull() ? null : Instant.ofEpochMilli(row.get(4).asLong()).toString(),
        null);
  }

  private static byte[] json(JsonNode text) {
    return Value.parse(text.asString().getBytes(StandardCharsets.UTF_8)).json();
  }
}
