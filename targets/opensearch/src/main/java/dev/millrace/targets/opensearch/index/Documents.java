package dev.millrace.targets.opensearch.index;

import dev.millrace.model.Failure;
import dev.millrace.table.RowBatches;
import dev.millrace.targets.opensearch.client.Json;
import dev.millrace.targets.opensearch.client.Request;
import dev.millrace.targets.opensearch.client.SearchClient;
import dev.millrace.targets.opensearch.client.SearchFailures;
import dev.millrace.targets.opensearch.client.ServerError;
import dev.millrace.targets.opensearch.mapping.StoredDocument;
import dev.millrace.targets.opensearch.mapping.Value;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads the documents of one index or alias. Only {@link #get} sees writes before a refresh. */
public record Documents(SearchClient client, String index, DocumentIds ids) {
  private static final int PAGE = 1_000;
  private static final String SCROLL = "scroll=10m";

  /** Up to this many documents are read without asking for their sizes. */
  private static final int FEW = 2;

  /**
   * @param id the document's {@code _id} in the index
   * @param storedKey the key in Millrace's own field; empty in another program's document
   */
  public record Hit(String id, String key, Optional<String> storedKey) {}

  /**
   * @param condition the query parameters that let a write succeed only if it is still the same
   */
  public record Found(String key, StoredDocument document, String condition) {
    public @Nullable String version() {
      return document.own(StoredDocument.VERSION).orElse(null);
    }
  }

  public void get(Collection<String> keys, Consumer<Found> found) {
    getPages(keys, page -> page.forEach(found));
  }

  /** Reads the documents with these keys, a few megabytes at a time. */
  public void getPages(Collection<String> keys, Consumer<List<Found>> pages) {
    List<String> all = List.copyOf(keys);
    for (int from = 0; from < all.size(); from += PAGE) {
      RowBatches.of(index, sizes(all.subList(from, Math.min(all.size(), from + PAGE))))
          .forEach(some -> pages.accept(get(some, "")));
    }
  }

  /** Reads only Millrace's key and version of each document. */
  public List<Found> versions(List<String> keys) {
    return get(
        keys,
        "?_source_includes=%s,%s"
            .formatted(
                StoredDocument.path(StoredDocument.KEY),
                StoredDocument.path(StoredDocument.VERSION)));
  }

  /** Returns the versions that the hits have now, by {@code _id}. Some documents have none. */
  public Map<String, String> presentVersions(List<Hit> hits) {
    // An outdated hit can lack its key, so this reads by the id itself.
    Documents byId = new Documents(client, index, DocumentIds.MILLRACE);
    Map<String, String> versions = new HashMap<>();
    for (Found found : byId.versions(hits.stream().map(Hit::id).toList())) {
      Optional.ofNullable(found.version()).ifPresent(it -> versions.put(found.key(), it));
    }
    return versions;
  }

  private Map<String, Long> sizes(List<String> keys) {
    Map<String, Long> large = new HashMap<>();
    if (keys.size() > FEW) {
      String bytes = StoredDocument.path(StoredDocument.BYTES);
      ObjectNode query =
          Json.of(
              "{'bool': {'filter': [{'exists': {'field': %s}}, {'ids': {'values': %s}}]}}",
              bytes, keys.stream().map(ids::of).toList());
      for (JsonNode hit : sorted(query, bytes, "asc", keys.size())) {
        large.put(hit.path("_id").asString(), hit.at("/sort/0").asLong(0));
      }
    }
    Map<String, Long> sizes = new LinkedHashMap<>();
    keys.forEach(
        it -> sizes.put(it, large.getOrDefault(ids.of(it), (long) StoredDocument.USUAL_BYTES)));
    return sizes;
  }

  private List<Found> get(List<String> keys, String parameters) {
    List<Value> answers = keys.isEmpty() ? List.of() : answers(keys, parameters);
    List<Found> found = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      Value it = answers.get(i);
      String key = keys.get(i);
      StoredDocument document = new StoredDocument(it.get("_source"));
      // With monstache's ids, the document can be that of another key.
      boolean isOfAnotherKey =
          document
              .own(StoredDocument.KEY)
              .filter(own -> !own.equals(key) && ids.of(own).equals(ids.of(key)))
              .isPresent();
      if (it.get("_seq_no") instanceof Value.Numeral(String sequence)
          && it.get("_primary_term") instanceof Value.Numeral(String term)
          && !isOfAnotherKey) {
        found.add(new Found(key, document, "if_seq_no=" + sequence + "&if_primary_term=" + term));
      }
    }
    return found;
  }

  /** A shard that cannot answer must not look like one without these documents. */
  private List<Value> answers(List<String> keys, String parameters) {
    Request request =
        Request.of(
            "POST",
            Request.step(index) + "/_mget" + parameters,
            Json.of("{'ids': %s}", keys.stream().map(ids::of).toList()));
    SearchClient.Call call = client.call("reading", index);
    while (true) {
      List<Value> answers =
          Value.parse(call.send(request, error -> false).body()).get("docs").items();
      Optional<Value> error =
          answers.stream()
              .map(it -> it.get("error"))
              .filter(it -> !it.equals(Value.Literal.NULL))
              .findFirst();
      if (error.isEmpty()) {
        return answers;
      }
      call.pauseOrThrow(new ServerError(503, Json.MAPPER.readTree(error.get().toJson())));
    }
  }

  private JsonNode search(ObjectNode body, String parameters) {
    return client.call("searching", index).search(searchPath(), parameters, body);
  }

  private String searchPath() {
    return Request.step(index) + "/_search";
  }

  private JsonNode sorted(ObjectNode query, String field, String order, int limit) {
    return search(
            Json.of(
                "{'query': %s, 'sort': {%s: {'order': %s, 'unmapped_type': 'keyword'}}, 'size': %s, '_source': false, 'track_total_hits': false}",
                query, field, order, limit),
            "")
        .at("/hits/hits");
  }

  private Hit hit(JsonNode hit, String keyPointer) {
    String id = hit.path("_id").asString();
    Optional<String> stored = hit.at(keyPointer).stringValueOpt();
    return new Hit(id, ids.keyOf(id, stored), stored);
  }

  /** Millrace's documents in the order of their keys' bytes. */
  List<Hit> after(String key, int limit) {
    String field = StoredDocument.path(StoredDocument.KEY);
    JsonNode page =
        search(
            Json.of(
                "{'query': {'exists': {'field': %1$s}}, 'sort': {%1$s: {'unmapped_type': 'keyword'}}, 'search_after': [%2$s], 'size': %3$s, '_source': false, 'track_total_hits': false}",
                field, key, limit),
            "");
    return page.at("/hits/hits").valueStream().map(it -> hit(it, "/sort/0")).toList();
  }

  /** Empty if no document has a version. */
  public String highestVersion() {
    String field = StoredDocument.path(StoredDocument.VERSION);
    return sorted(Json.of("{'exists': {'field': %s}}", field), field, "desc", 1)
        .at("/0/sort/0")
        .asString("");
  }

  public long count() {
    return search(Json.of("{'size': 0, 'track_total_hits': true}"), "")
        .at("/hits/total/value")
        .asLong();
  }

  /** Whether searches find a value in this field. */
  public boolean anyHas(String field) {
    return search(Json.of("{'size': 0, 'query': {'exists': {'field': %s}}}", field), "")
            .at("/hits/total/value")
            .asLong()
        > 0;
  }

  /** Counts the documents that have a value in a field, and not this name in {@code lacks}. */
  long countFitting(String field, String missed) {
    return search(
            Json.of(
                "{'size': 0, 'track_total_hits': true, 'query': {'bool': {'filter': {'exists': {'field': %s}}, 'must_not': {'term': {%s: %s}}}}}",
                field, StoredDocument.path(StoredDocument.LACKS), missed),
            "")
        .at("/hits/total/value")
        .asLong();
  }

  /** The number of documents by each field in which searches miss a value of theirs. */
  public Map<String, Long> countMissedFields() {
    return search(
            Json.of(
                "{'size': 0, 'aggs': {'fields': {'terms': {'field': %s, 'size': 100}}}}",
                StoredDocument.path(StoredDocument.LACKS)),
            "")
        .at("/aggregations/fields/buckets")
        .valueStream()
        .collect(
            Collectors.toMap(it -> it.path("key").asString(), it -> it.path("doc_count").asLong()));
  }

  public static ObjectNode all() {
    return Json.of("{'match_all': {}}");
  }

  /** As {@link #scroll}, for the documents without a version or with a lower one. */
  public void scrollOlderThan(String version, boolean orEqual, Consumer<List<Hit>> pages) {
    String field = StoredDocument.path(StoredDocument.VERSION);
    ObjectNode older =
        Json.of(
            "{'bool': {'must_not': {'range': {%s: {%s: %s}}}}}",
            field, orEqual ? "gt" : "gte", version);
    Optional<JsonNode> first =
        client
            .call("searching", index)
            .searchUnless(
                ServerError::forbidsExpensiveQuery, searchPath(), SCROLL, scrollRequest(older));
    if (first.isPresent()) {
      scrollFrom(first.get(), any -> true, pages);
      return;
    }
    // The cluster forbids ranges of keywords, so list all versions and compare them here.
    ObjectNode request = scrollRequest(all());
    request.withArrayProperty("docvalue_fields").add(field);
    scrollFrom(
        search(request, SCROLL),
        hit -> {
          int order = hit.at("/fields/" + field + "/0").asString("").compareTo(version);
          return order < 0 || (orEqual && order == 0);
        },
        pages);
  }

  /** Passes on all matches in pages. The index may change meanwhile. */
  public void scroll(ObjectNode query, Consumer<List<Hit>> pages) {
    scrollFrom(search(scrollRequest(query), SCROLL), any -> true, pages);
  }

  private static ObjectNode scrollRequest(ObjectNode query) {
    return Json.of(
        "{'query': %s, 'sort': '_doc', 'size': %s, '_source': false, 'docvalue_fields': [%s]}",
        query, PAGE, StoredDocument.path(StoredDocument.KEY));
  }

  private void scrollFrom(JsonNode first, Predicate<JsonNode> isWanted, Consumer<List<Hit>> pages) {
    String key = StoredDocument.path(StoredDocument.KEY);
    JsonNode page = first;
    long left = page.at("/hits/total/value").asLong();
    while (left > 0) {
      JsonNode hits = page.at("/hits/hits");
      if (hits.isEmpty()) {
        // A repeated request has skipped the page whose answer was an error.
        throw Failure.transientFailure(
            SearchFailures.AWAY, "a search of index %s has ended early".formatted(index), null);
      }
      List<Hit> wanted =
          hits.valueStream().filter(isWanted).map(it -> hit(it, "/fields/" + key + "/0")).toList();
      if (!wanted.isEmpty()) {
        pages.accept(wanted);
      }
      left -= hits.size();
      if (left > 0) {
        page =
            client
                .call("searching", index)
                .ofAllShards(
                    Request.of("POST", "/_search/scroll", scrollOf(page).put("scroll", "10m")));
      }
    }
    // If this fails, the server ends the scroll by itself.
    client
        .call("searching", index)
        .send(Request.of("DELETE", "/_search/scroll", scrollOf(page)), error -> true);
  }

  private static ObjectNode scrollOf(JsonNode page) {
    return Json.of("{'scroll_id': %s}", page.path("_scroll_id").asString(""));
  }
}
