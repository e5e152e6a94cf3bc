package dev.millrace.targets.opensearch.index;

import dev.millrace.internal.advice.Shell;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Namespace;
import dev.millrace.targets.opensearch.mapping.FieldType;
import java.util.Optional;

/**
 * By default, OpenSearch 3 takes vectors out of {@code _source}, and puts them back for a reader.
 * After a merge of segments, it also does that for the empty lists that were written before the
 * field was mapped. Those documents then show another one's vector, or cannot be read.
 */
public final class DerivedVectors {
  public static final String CODE = "MR-SEARCH-VECTORS";

  /** It cannot change after an index is created. */
  static final String SETTING = "index.knn.derived_source.enabled";

  private DerivedVectors() {}

  static boolean areIn(Index index) {
    return index.settings().path(SETTING).asString("").equals("true");
  }

  /** Empty if the index is safe, or if the user has defined both the index and its vectors. */
  public static Optional<Warning> warning(Index index, Namespace collection) {
    if (!areIn(index)
        || !index.isNative()
        || index
            .vectorFields()
            .noneMatch(it -> index.isCreatedByMillrace() || FieldType.isOwn(it))) {
      return Optional.empty();
    }
    return Optional.of(
        Warning.of(
                CODE,
                "searches of index {index} can fail, or show another document's embedding, because it has the setting {}",
                index.name(),
                SETTING)
            .advice(
                "Run `millrace rebuild {collection}`, which turns it off",
                Shell.name(collection.toString()))
            .about(collection));
  }
}
