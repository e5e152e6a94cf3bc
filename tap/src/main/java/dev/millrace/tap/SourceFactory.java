package dev.millrace.tap;

import dev.millrace.source.SourceOpener;
import dev.millrace.source.Subset;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Creates the sources from which the tap reads documents and changes. */
@FunctionalInterface
public interface SourceFactory {
  /**
   * @param database of all the collections; null if they are in several databases
   * @param names collection names, or {@code database.collection} if the database is null
   */
  SourceOpener of(@Nullable String database, List<String> names, Subset subset);
}
