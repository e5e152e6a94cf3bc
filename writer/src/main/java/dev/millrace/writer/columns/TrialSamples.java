package dev.millrace.writer.columns;

import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Caches a sample of each collection's documents for {@code millrace check}, which tests the target
 * with trial writes. Those writes take locks that block a running pipeline. The samples are read in
 * advance, so that the command does not wait for MongoDB while it holds the locks.
 */
public final class TrialSamples implements DeclaredTypes {
  private static final long MAX_BYTES = 32L << 20;

  /** Supplies the samples from MongoDB, and the other facts about the collections. */
  private final DeclaredTypes source;

  private final Map<Namespace, List<RawValue>> samples = new HashMap<>();

  public TrialSamples(DeclaredTypes source) {
    this.source = source;
  }

  /**
   * Reads and keeps a sample of each collection. The memory limit is divided equally among them.
   */
  public void read(List<Namespace> collections) {
    for (Namespace each : collections) {
      samples.computeIfAbsent(
          each, it -> withinLimit(source.sample(it), MAX_BYTES / collections.size()));
    }
  }

  private static List<RawValue> withinLimit(List<RawValue> documents, long maxBytes) {
    List<RawValue> kept = new ArrayList<>();
    long bytes = 0;
    for (RawValue document : documents) {
      if (bytes + document.length() <= maxBytes) {
        bytes += document.length();
        kept.add(document);
      }
    }
    return kept;
  }

  /** Returns the documents that {@code read} has cached, without asking MongoDB. */
  @Override
  public List<RawValue> sample(Namespace namespace) {
    return samples.getOrDefault(namespace, List.of());
  }

  /** Returns the types that the collection's validator declares for top-level fields. */
  @Override
  public Map<String, ColumnType> of(Namespace namespace) {
    return source.of(namespace);
  }

  /** Returns the paths of the fields that the configuration declares as private (sensitive). */
  @Override
  public List<String> privatePaths(Namespace namespace) {
    return source.privatePaths(namespace);
  }

  @Override
  public boolean hasSeveralDatabases() {
    return source.hasSeveralDatabases();
  }

  @Override
  public Set<Namespace> collections() {
    return source.collections();
  }

  @Override
  public boolean readsViews() {
    return source.readsViews();
  }

  @Override
  public boolean lacksPostImages(Namespace namespace) {
    return source.lacksPostImages(namespace);
  }

  /** Whether the pipeline is configured not to replicate deletes or drops. */
  @Override
  public boolean omitsDeletes() {
    return source.omitsDeletes();
  }

  @Override
  public Set<String> withFractions(Namespace namespace, Set<String> paths) {
    return source.withFractions(namespace, paths);
  }

  @Override
  public CompletableFuture<Optional<Set<ColumnType>>> typesOf(
      Namespace namespace, String array, String field) {
    return source.typesOf(namespace, array, field);
  }

  @Override
  public Set<String> geoPaths(Namespace namespace) {
    return source.geoPaths(namespace);
  }

  @Override
  public boolean replicates(Namespace namespace, CopyState.Edits edits) {
    return source.replicates(namespace, edits);
  }
}
