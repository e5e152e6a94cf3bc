package dev.millrace.verify;

import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Map;

/**
 * The result of a look at single documents.
 *
 * @param documents in the order of the ids; at least one for each
 * @param collections the number of collections that were searched
 * @param time the cluster time up to which the source's changes are covered
 * @param missingValues the values of these documents that columns cannot hold
 */
public record DocumentFindings(
    List<DocumentFinding> documents,
    int collections,
    long time,
    Map<Namespace, Map<MissingField, Long>> missingValues) {

  public long count(DocumentState state) {
    return documents.stream().filter(it -> it.state() == state).count();
  }
}
