package dev.millrace.targets.opensearch;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import dev.millrace.codes.sections.SharedExplanation;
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
            "Millrace does not know the server's error. If it lasts, the document becomes a dead letter, or the collection is suspended.",
            "Correct the cause. Only the server's log has text that could quote a document."),
        new Code(
            "MR-SEARCH-AWAY",
            Reaction.RETRIES,
            "No node answers, or shards are missing.",
            "If it lasts, check the address and the cluster's health."),
        new Code(
            "MR-SEARCH-BUSY",
            Reaction.RETRIES,
            "A queue or the heap is full, or the cluster has no leader.",
            "If it lasts, add capacity."),
        new Code(
            "MR-SEARCH-FULL",
            Reaction.AWAITS_PERSON,
            "A nearly full disk blocks writes.",
            "Free or add space. The cluster then lifts the block."),
        SharedExplanation.CLOSED.of("MR-SEARCH-CLOSED"),
        new Code(
            "MR-SEARCH-BLOCKED",
            Reaction.AWAITS_PERSON,
            "An index is closed, or blocked for writes.",
            "Open the index, or remove its block."),
        new Code(
            "MR-SEARCH-CHANGED",
            Reaction.RETRIES,
            "An index was deleted, replaced or taken over, or a rebuild was cancelled.",
            "If it repeats, two pipelines write to one index: give one another `sink.prefix`."),
        new Code(
            "MR-SEARCH-INDEX",
            Reaction.AWAITS_PERSON,
            "An index cannot hold a collection, or the server refuses its mapping.",
            "Correct the index, its template or the setting. Or choose another name with `sink.indexes`."),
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
            "Another server answers, such as Kibana or a proxy.",
            "Correct host, port and path. The address must name no index."),
        new Code(
            "MR-SEARCH-MISMATCH",
            Reaction.CONTINUES,
            "The index lacks a value of a document: it does not fit the field's type, the index has too many fields, or the name is forbidden.",
            "Correct the documents, or run `millrace rebuild NAME`, with `--mapping` for a field that you have defined. For more fields, raise `index.mapping.total_fields.limit` and run `millrace snapshot`."),
        new Code(
            "MR-SEARCH-VECTORS",
            Reaction.CONTINUES,
            "Searches can fail or show another document's embedding, if a document had an empty list before the first embedding arrived. The cause is that OpenSearch keeps vectors outside `_source`.",
            "Run `millrace rebuild NAME`. Create your own indexes with `index.knn.derived_source.enabled: false`."),
        new Code(
            "MR-SEARCH-POINTS",
            Reaction.CONTINUES,
            "Searches find other documents than MongoDB, because points name their latitude first. The index follows the names, but MongoDB takes the first number as the longitude.",
            "Store the longitude first, or use GeoJSON."),
        new Code(
            "MR-SEARCH-MISFIT",
            Reaction.REJECTS,
            "A strict mapping or an ingest pipeline rejects a document, or it is too large for a request.",
            "Change the index or the document."),
        SharedExplanation.SUSPENDED.of("MR-SEARCH-SUSPENDED"),
        new Code(
            "MR-SEARCH-REBUILD",
            Reaction.CONTINUES,
            "A new index could not be created or filled. The old one stays current.",
            "Follow the message, and repeat `millrace rebuild NAME`."),
        new Code(
            "MR-SEARCH-TABLE-GONE",
            Reaction.SNAPSHOTS,
            "Another program deleted or replaced an index, or removed Millrace's alias from it.",
            "Nothing."),
        new Code(
            "MR-SEARCH-TABLE",
            Reaction.STOPS,
            "Another program's index has a renamed collection's new name.",
            "Choose another name with `sink.indexes`, or empty that index. Then run `millrace reload` or `millrace restart`."),
        SharedExplanation.TABLE_NAME.of("MR-SEARCH-TABLE-NAME"));
  }
}
