package dev.millrace.engine.pipeline;

import dev.millrace.model.ClusterTime;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.sink.parts.CollectionListing;
import dev.millrace.source.CopyPlan.Overwrite;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Chunk;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Listing;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Span;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Asks the source and the target for the {@link StartFacts}. An ordinary start must be quick, so it
 * skips the questions whose answers cannot matter to the {@link StartDecision}, which decides
 * whether the pipeline starts and which collections get a new snapshot.
 *
 * <p>If the source still has the UUID of one of the {@link KnownCollections}, it is the same
 * server.
 */
final class StartSurvey {
  /** How the opened change stream relates to the stored checkpoint. */
  private final StartFacts.History history;

  /** The snapshot progress before this start. */
  private final CopyState progress;

  private final Sink sink;
  private final CopySource source;
  private final Set<Namespace> followed;

  StartSurvey(StartFacts.History history, CopyState progress, Sink sink, CopySource source) {
    this.history = history;
    this.progress = progress;
    this.sink = sink;
    this.source = source;
    this.followed = followedAmong(progress.collections().keySet());
  }

  /**
   * The facts of a pipeline that takes no snapshots, and so needs no answers from the source or the
   * target.
   */
  static StartFacts withoutSnapshots(StartFacts.History history) {
    return new StartFacts(
        history, CopyState.NONE, Set.of(), Map.of(), Optional.empty(), Optional.empty());
  }

  /**
   * Finds out which tables are empty and, if necessary, which collections the source has.
   *
   * @param overwrite null without {@code --overwrite}
   * @param outdated the collections whose rows were written with other settings
   */
  StartFacts gather(@Nullable Overwrite overwrite, Set<Namespace> outdated) {
    KnownCollections known = new KnownCollections(progress, followed);
    Optional<StartFacts.SourceContents> contents = Optional.empty();
    // Check for emptied tables even if all get a new snapshot anyway. Until it ends, such a table
    // would otherwise count as complete up to its previous time.
    Set<Namespace> toCheck = new HashSet<>(Refills.begun(progress, followed));
    followed.stream().filter(it -> StartTimes.reliesOnOldRows(it, progress)).forEach(toCheck::add);
    if (!history.provesSameServer() && !known.names().isEmpty()) {
      contents = Optional.of(readContents(known));
      if (!known.hasUuidAmong(contents.get().uuids())) {
        // The server may have been replaced. Find out which tables have rows to lose.
        toCheck.addAll(known.names());
      }
    }
    Map<Namespace, Boolean> emptyTables =
        toCheck.isEmpty() ? Map.of() : sink.parts().areEmpty(toCheck);
    if (contents.isEmpty()
        && history.continues()
        && history.mayBeOfOldVersion()
        && !Refills.emptyWithoutRecord(progress, followed, emptyTables).isEmpty()) {
      // A table is empty, and the checkpoint of an older Millrace may not record that it has had
      // rows. Only the source can show whether it should have any.
      contents = Optional.of(contentsOf(source.list(ClusterTime.NONE)));
    }
    return new StartFacts(
        history,
        progress,
        followed,
        emptyTables,
        contents,
        Optional.ofNullable(overwrite).map(it -> overwriting(it, outdated)));
  }

  private StartFacts.Overwriting overwriting(Overwrite request, Set<Namespace> outdated) {
    return new StartFacts.Overwriting(
        request, request.all() ? followedAmong(writtenCollections()) : Set.of(), outdated);
  }

  private Set<Namespace> followedAmong(Set<Namespace> names) {
    return names.stream().filter(source::follows).collect(Collectors.toSet());
  }

  private Set<Namespace> writtenCollections() {
    return sink.parts().listing().map(CollectionListing::writtenCollections).orElse(Set.of());
  }

  /**
   * Finds out which collections the source has, and which of them have documents. The listed
   * document counts can be unknown or outdated. So if the list shows no known UUID and no known
   * collection with documents, this method also tries to read a document from the known
   * collections.
   */
  private StartFacts.SourceContents readContents(KnownCollections known) {
    Listing listing = source.list(ClusterTime.NONE);
    StartFacts.SourceContents listed = contentsOf(listing);
    if (known.hasUuidAmong(listed.uuids())
        || !Collections.disjoint(known.names(), listed.withDocuments())) {
      return listed;
    }
    Set<Namespace> withDocuments = new HashSet<>(listed.withDocuments());
    known.names().stream()
        .filter(name -> mayHaveDocuments(listing, name))
        .findFirst()
        .ifPresent(withDocuments::add);
    return new StartFacts.SourceContents(listed.uuids(), withDocuments, listed.ofUnknownSize());
  }

  private static StartFacts.SourceContents contentsOf(Listing listing) {
    Set<UUID> uuids = new HashSet<>();
    Set<Namespace> withDocuments = new HashSet<>();
    Set<Namespace> ofUnknownSize = new HashSet<>();
    listing
        .collections()
        .forEach((name, entry) -> {
          if (entry instanceof Entry.Copyable it) {
            uuids.add(it.uuid());
            // A negative count means that the number of documents is unknown.
            if (it.rows() != 0) {
              (it.rows() > 0 ? withDocuments : ofUnknownSize).add(name);
            }
          }
        });
    return new StartFacts.SourceContents(uuids, withDocuments, ofUnknownSize);
  }

  /** Tries to read one document. False only if the collection is missing or certainly empty. */
  private boolean mayHaveDocuments(Listing listing, Namespace name) {
    if (!(listing.collections().get(name) instanceof Entry.Copyable it)) {
      // True if a view or a time series has this name.
      return listing.hasWithoutStream(name);
    }
    Chunk first = new Chunk(name, it.uuid(), new Span(null, null, null), listing.time(), false, 1);
    return !(source.read(first) instanceof Outcome.Rows rows
        && rows.count() == 0
        && rows.complete());
  }
}
