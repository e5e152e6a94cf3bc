package dev.millrace.sink.parts;

import dev.millrace.internal.PartSet;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The optional abilities of a sink. Immutable: start from {@link #NONE}, and add each part with its
 * {@code with…} method. The last methods answer frequent questions, also if the part is absent.
 */
public final class SinkParts {
  public static final SinkParts NONE = new SinkParts(PartSet.EMPTY);

  private final PartSet parts;

  private SinkParts(PartSet parts) {
    this.parts = parts;
  }

  public Optional<CollectionListing> listing() {
    return parts.find(CollectionListing.class);
  }

  public SinkParts withListing(CollectionListing part) {
    return new SinkParts(parts.with(CollectionListing.class, part));
  }

  public Optional<EmptinessCheck> emptinessCheck() {
    return parts.find(EmptinessCheck.class);
  }

  public SinkParts withEmptinessCheck(EmptinessCheck part) {
    return new SinkParts(parts.with(EmptinessCheck.class, part));
  }

  public Optional<TableConstraints> constraints() {
    return parts.find(TableConstraints.class);
  }

  public SinkParts withConstraints(TableConstraints part) {
    return new SinkParts(parts.with(TableConstraints.class, part));
  }

  public Optional<Rejections> rejections() {
    return parts.find(Rejections.class);
  }

  public SinkParts withRejections(Rejections part) {
    return new SinkParts(parts.with(Rejections.class, part));
  }

  public Optional<Suspending> suspending() {
    return parts.find(Suspending.class);
  }

  public SinkParts withSuspending(Suspending part) {
    return new SinkParts(parts.with(Suspending.class, part));
  }

  public Optional<Commits> commits() {
    return parts.find(Commits.class);
  }

  public SinkParts withCommits(Commits part) {
    return new SinkParts(parts.with(Commits.class, part));
  }

  public Optional<ColumnCounts> columnCounts() {
    return parts.find(ColumnCounts.class);
  }

  public SinkParts withColumnCounts(ColumnCounts part) {
    return new SinkParts(parts.with(ColumnCounts.class, part));
  }

  public Optional<Postponing> postponing() {
    return parts.find(Postponing.class);
  }

  public SinkParts withPostponing(Postponing part) {
    return new SinkParts(parts.with(Postponing.class, part));
  }

  public Optional<Retyping> retyping() {
    return parts.find(Retyping.class);
  }

  public SinkParts withRetyping(Retyping part) {
    return new SinkParts(parts.with(Retyping.class, part));
  }

  public Optional<FollowedDefinitions> definitions() {
    return parts.find(FollowedDefinitions.class);
  }

  public SinkParts withDefinitions(FollowedDefinitions part) {
    return new SinkParts(parts.with(FollowedDefinitions.class, part));
  }

  public Optional<TableTimes> tableTimes() {
    return parts.find(TableTimes.class);
  }

  public SinkParts withTableTimes(TableTimes part) {
    return new SinkParts(parts.with(TableTimes.class, part));
  }

  public Optional<ProgressCheck> progressCheck() {
    return parts.find(ProgressCheck.class);
  }

  public SinkParts withProgressCheck(ProgressCheck part) {
    return new SinkParts(parts.with(ProgressCheck.class, part));
  }

  public Optional<WarmUp> warmUp() {
    return parts.find(WarmUp.class);
  }

  public SinkParts withWarmUp(WarmUp part) {
    return new SinkParts(parts.with(WarmUp.class, part));
  }

  public Optional<Seizing> seizing() {
    return parts.find(Seizing.class);
  }

  public SinkParts withSeizing(Seizing part) {
    return new SinkParts(parts.with(Seizing.class, part));
  }

  public Optional<Exclusivity> exclusivity() {
    return parts.find(Exclusivity.class);
  }

  public SinkParts withExclusivity(Exclusivity part) {
    return new SinkParts(parts.with(Exclusivity.class, part));
  }

  public Optional<Owning> owning() {
    return parts.find(Owning.class);
  }

  public SinkParts withOwning(Owning part) {
    return new SinkParts(parts.with(Owning.class, part));
  }

  /** The interfaces of the parts that are present. */
  public Set<Class<?>> types() {
    return parts.types();
  }

  public SinkParts without(Class<?> type) {
    return new SinkParts(parts.without(type));
  }

  public SinkParts wrapEach(PartSet.Wrapper wrapper) {
    return new SinkParts(parts.wrapEach(wrapper));
  }

  public Set<Namespace> collections() {
    return listing().map(CollectionListing::collections).orElse(Set.of());
  }

  public Map<Namespace, Boolean> areEmpty(Set<Namespace> collections) {
    return emptinessCheck().map(it -> it.areEmpty(collections)).orElse(Map.of());
  }

  public long deadLetters() {
    return rejections().map(Rejections::deadLetters).orElse(0L);
  }

  public Map<Namespace, Reason> suspended() {
    return suspending().map(Suspending::suspended).orElse(Map.of());
  }

  public Map<Namespace, String> bookmarks() {
    return suspending().map(Suspending::bookmarks).orElse(Map.of());
  }

  public Map<Namespace, Map<MissingField, Long>> missingValues() {
    return columnCounts().map(ColumnCounts::missingValues).orElse(Map.of());
  }
}
