package dev.millrace.targets.opensearch.writing;

import dev.millrace.table.Row;
import dev.millrace.targets.opensearch.client.Json;
import dev.millrace.targets.opensearch.client.Request;
import dev.millrace.targets.opensearch.client.SearchClient;
import dev.millrace.targets.opensearch.client.ServerError;
import dev.millrace.targets.opensearch.index.DocumentIds;
import dev.millrace.targets.opensearch.index.Documents;
import dev.millrace.targets.opensearch.index.Indexes;
import dev.millrace.targets.opensearch.mapping.FittedDocument;
import dev.millrace.targets.opensearch.mapping.Mapping;
import dev.millrace.targets.opensearch.mapping.StoredDocument;
import dev.millrace.writer.storage.RowBatch;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/**
 * An index in which Millrace stores its own state, as documents called <em>records</em>. Several
 * processes write to it, so each write succeeds only if the record has not changed since it was
 * read.
 */
record RecordIndex(Indexes indexes, String name) {
  private static final Mapping UNMAPPED =
      new Mapping(Json.of("{'dynamic': false}"), false, false, Json.of("{}"));

  void create() {
    ObjectNode definition =
        Json.of("{'mappings': {'dynamic': false, 'properties': %s}}", StoredDocument.ownFields());
    // Hide the index from searches of all indexes. Give it a replica only if there is a second
    // node, so that a single node's health stays green. Turn off ingest pipelines, which a user's
    // template could add. Hosted services may refuse these settings. Indexes.create then returns
    // the reason, and a second attempt creates the index without settings.
    ObjectNode preferred =
        definition
            .deepCopy()
            .set(
                "settings",
                Json.of(
                    "{'hidden': true, 'number_of_shards': 1, 'auto_expand_replicas': '0-1', 'default_pipeline': '_none', 'final_pipeline': '_none'}"));
    if (indexes.findAll(name).isEmpty()) {
      indexes
          .create(name, preferred)
          .flatMap(any -> indexes.create(name, definition))
          .ifPresent(reason -> {
            throw Indexes.unsuitable(
                name, "the server refuses to create it (%s)".formatted(reason));
          });
    }
  }

  /**
   * Stores or deletes a record for each row, unless the stored record has a newer version. Reports
   * a row that is too large to the batch as rejected.
   */
  void write(RowBatch batch) {
    batch
        .rows()
        .forEach((key, row) ->
            change(
                    key,
                    () -> documents().versions(List.of(key)).stream().findFirst(),
                    stored ->
                        Optional.of(row)
                            .filter(any ->
                                stored.isEmpty()
                                    || batch.replaces(
                                        key,
                                        Objects.requireNonNullElse(stored.get().version(), ""))))
                .ifPresent(reason -> batch.reject(key, reason)));
  }

  Documents documents() {
    return new Documents(indexes.client(), name, DocumentIds.MILLRACE);
  }

  /**
   * Reads a record and replaces it. It does both again if another process has written in between.
   *
   * @param replacement gets the stored record, and returns the new content, a {@code Row.Gone} to
   *     delete the record, or empty to leave it as it is
   * @return the server's reason if the record is too large; empty on success
   */
  Optional<String> change(
      String key,
      Supplier<Optional<Documents.Found>> read,
      Function<Optional<Documents.Found>, Optional<Row>> replacement) {
    SearchClient.Call call = indexes.client().call("writing to", name);
    while (true) {
      Optional<Documents.Found> stored = read.get();
      Optional<ServerError> error =
          replacement.apply(stored).flatMap(row -> attempt(call, key, stored, row));
      if (error.isEmpty() || error.get().isTooLarge()) {
        return error.map(ServerError::toString);
      }
      call.pauseOrThrow(error.get());
    }
  }

  /**
   * Sends one write or delete, on the condition that the record is still as in {@code stored}.
   * Returns the error if the record has changed (status 409) or is too large.
   */
  private Optional<ServerError> attempt(
      SearchClient.Call call, String key, Optional<Documents.Found> stored, Row row) {
    if (stored.isEmpty() && row instanceof Row.Gone) {
      return Optional.empty();
    }
    String path =
        "%s/_doc%s?%s"
            .formatted(
                Request.step(name),
                Request.step(key),
                stored.map(Documents.Found::condition).orElse("op_type=create"));
    Request request =
        row instanceof Row.Put put
            ? new Request(
                "PUT",
                path,
                new FittedDocument(UNMAPPED, key, put.version(), put.json()).source().toJson())
            : Request.of("DELETE", path);
    return call.send(request, it -> it.status() == 409 || it.isTooLarge()).error();
  }
}
