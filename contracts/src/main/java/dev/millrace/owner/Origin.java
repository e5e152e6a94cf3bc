package dev.millrace.owner;

import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.Subset;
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
  /** A source that can describe itself without a connection. */
  public interface Known {
    Origin origin(CopyState.Edits edits);
  }

  public static Origin of(SourceOpener source, CopyState.Edits edits) {
    return source instanceof Known it
        ? it.origin(edits)
        : new Origin("", any -> true, Subset.ALL, () -> "");
  }
}
