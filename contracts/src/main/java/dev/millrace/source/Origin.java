package dev.millrace.source;

import dev.millrace.model.Namespace;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * What a pipeline's settings say about its source.
 *
 * @param hosts the hosts in the URI; empty if unknown
 * @param follows whether the pipeline replicates a collection of this name
 * @param subset the filters and projections
 * @param userId asks the source for the id of the pipeline's user; empty if it has none
 */
public record Origin(
    String hosts, Predicate<Namespace> follows, Subset subset, Supplier<String> userId) {
  /** Of a source that does not describe itself, such as that of the library. */
  public static final Origin UNKNOWN = new Origin("", _ -> true, Subset.ALL, () -> "");
}
