package dev.millrace.targets.opensearch;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import java.util.List;

/** The codes of OpenSearch and Elasticsearch as a target. */
public final class SearchCodes implements CodeSection {
  @Override
  public String title() {
    return "OpenSearch and Elasticsearch";
  }

  @Override
  public List<Code> codes() {
    return List.of(
        new Code(
            "MR-SEARCH",
            Reaction.RETRIES,
            "The server returned an error that Millrace does not know. If it persists, the document becomes a dead letter, or the collection is suspended.",
            "Correct the root cause that the message names. Millrace leaves out text that can quote a document; the server's log has all of it."),
        new Code(
            "MR-SEARCH-AWAY",
            Reaction.RETRIES,
            "No node answers, or shards are missing.",
            "Wait. If it stays, check the address and the cluster's health."),
        new Code(
            "MR-SEARCH-BUSY",
            Reaction.RETRIES,
            "A queue or the heap of the cluster is full, or the cluster has no leader. No change is lost.",
            "Wait. If it lasts, give the cluster more capacity."),
        new Code(
            "MR-SEARCH-FULL",
            Reaction.AWAITS_PERSON,
            "A disk of the cluster is nearly full, so it blocks writes. No change is lost.",
            "Free or add disk space. The cluster then lifts the block by itself."),
        new Code(
            "MR-SEARCH-CLOSED",
            Reaction.RETRIES,
            "The connection was closed during an operation.",
            "Nothing."),
        new Code(
            "MR-SEARCH-BLOCKED",
            Reaction.AWAITS_PERSON,
            "An index is closed, or blocked for writes.",
            "Open the index, or remove its block."),
        new Code(
            "MR-SEARCH-CHANGED",
            Reaction.RETRIES,
            "An index was deleted or replaced, a rebuild was cancelled, or another process has taken the index over.",
            "Nothing. If it repeats, two pipelines write to one index: give one of them another `sink.prefix`."),
        new Code(
            "MR-SEARCH-INDEX",
            Reaction.AWAITS_PERSON,
            "An index cannot hold a collection, or the server refuses its mapping.",
            "Correct the index, its template or the setting that the message names. To leave that index alone, choose another name with `sink.indexes`."),
        new Code(
            "MR-SEARCH-LOGIN",
            Reaction.STOPS_AT_FIRST_START,
            "The server refuses the login, or Millrace finds no keys for AWS.",
            "Correct the setting that the message names."),
        new Code(
            "MR-SEARCH-PRIVILEGE",
            Reaction.STOPS_AT_FIRST_START,
            "The user lacks a privilege for an index or its aliases.",
            "Grant `read`, `write` and `manage` for `NAME*` of each index, and for `millrace_*`."),
        new Code(
            "MR-SEARCH-OTHER",
            Reaction.STOPS_AT_FIRST_START,
            "The answer comes from another server, such as Kibana or a proxy.",
            "Correct host, port and path. The address names no index."),
        new Code(
            "MR-SEARCH-MISMATCH",
            Reaction.CONTINUES,
            "A value does not fit its field's type, the index has no room for the field, or the server forbids its name. The rest of the document is indexed.",
            "Correct the documents, or run `millrace rebuild NAME`, with `--mapping` for a field that you have defined. For more fields, raise `index.mapping.total_fields.limit` and run `millrace snapshot`."),
        new Code(
            "MR-SEARCH-VECTORS",
            Reaction.CONTINUES,
            "OpenSearch keeps the vectors of a native index outside `_source`. If a document had an empty list before the first embedding arrived, searches can fail or show another document's embedding.",
            "Run `millrace rebuild NAME`. Create your own indexes with `index.knn.derived_source.enabled: false`."),
        new Code(
            "MR-SEARCH-POINTS",
            Reaction.CONTINUES,
            "Points name their latitude first. The search index follows the names, but MongoDB reads the first number as the longitude, so the two find different documents.",
            "Store the longitude first, or use GeoJSON."),
        new Code(
            "MR-SEARCH-MISFIT",
            Reaction.REJECTS,
            "A strict mapping or an ingest pipeline rejects a document, or it is too large for a request.",
            "Change the index or the document."),
        new Code(
            "MR-SEARCH-SUSPENDED",
            Reaction.SNAPSHOTS,
            "One index rejects every write. The other collections continue. With `snapshot: never`, the pipeline stops.",
            "Correct the cause that `millrace status` shows."),
        new Code(
            "MR-SEARCH-REBUILD",
            Reaction.CONTINUES,
            "A new index could not be created or filled. Searches keep the old one, which stays current.",
            "Follow the message, and run `millrace rebuild NAME` again."),
        new Code(
            "MR-SEARCH-TABLE-GONE",
            Reaction.SNAPSHOTS,
            "Another program deleted or replaced an index, or removed Millrace's alias from it.",
            "Nothing."),
        new Code(
            "MR-SEARCH-TABLE",
            Reaction.STOPS,
            "A collection was renamed, but another program's index has the new name.",
            "Choose another name with `sink.indexes`, or empty that index. Then run `millrace reload` or `millrace restart`."),
        new Code(
            "MR-SEARCH-TABLE-NAME",
            Reaction.STOPS,
            "The collection's documents are in another index than `sink.table` says, or the name is taken.",
            "Set the former name in `sink.table` again, or move the documents as the message says. If the name is taken, choose another one."));
  }
}
