package dev.millrace.source.mongo.fields;

import dev.millrace.model.Namespace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The samples of what a pipeline reads. They ask the source only when they are used, and only while
 * its connection is open.
 *
 * @param collections the pipeline's collections, or those that its views read
 * @param views the rows of the pipeline's views, which are costly to sample
 * @param readers returns the tables that show a collection's values: its own, or those of views
 * @param existing lists all collections and views, also those that the pipeline leaves out
 * @param shardKey returns the fields of a collection's shard key; none if it has no such key, or
 *     the user may not read it
 * @param scannedView describes a name in {@code collections} if it is a view that the pipeline
 *     scans
 */
public record SourceSamples(
    Map<Namespace, FieldSample> collections,
    Map<Namespace, FieldSample> views,
    Function<Namespace, Set<Namespace>> readers,
    Supplier<List<Namespace>> existing,
    Function<Namespace, Set<String>> shardKey,
    Function<Namespace, Optional<ScannedView>> scannedView) {

  /** Creates samples without shard keys and scanned views. */
  public SourceSamples(
      Map<Namespace, FieldSample> collections,
      Map<Namespace, FieldSample> views,
      Function<Namespace, Set<Namespace>> readers,
      Supplier<List<Namespace>> existing) {
    this(collections, views, readers, existing, _ -> Set.of(), _ -> Optional.empty());
  }

  public Map<Namespace, FieldSample> all() {
    Map<Namespace, FieldSample> all = new HashMap<>(collections);
    all.putAll(views);
    return all;
  }
}
