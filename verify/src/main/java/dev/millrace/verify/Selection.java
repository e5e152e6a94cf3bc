package dev.millrace.verify;

import dev.millrace.internal.advice.SkippedViews;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.owner.OwnerMessages;
import dev.millrace.owner.Owners;
import dev.millrace.owner.Writer;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Listing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The collections to compare.
 *
 * @param followed replicated collections that exist in the source
 * @param gone collections that no longer exist, and should have no rows in the target
 * @param leftOut the number of collections that cannot be compared at present
 * @param ofOthers describes each table that belongs to another pipeline
 */
record Selection(
    Map<Namespace, Entry.Copyable> followed,
    Set<Namespace> gone,
    int leftOut,
    Map<Namespace, String> ofOthers) {

  static Selection of(
      Listing listing,
      CopyState copy,
      CopySource source,
      VerificationParts parts,
      boolean drops,
      Progress progress) {
    return of(listing, copy, source, parts, drops, progress, CollectionChoice.ALL);
  }

  /**
   * @throws dev.millrace.model.MillraceException if a chosen name has nothing to compare
   */
  static Selection of(
      Listing listing,
      CopyState copy,
      CopySource source,
      VerificationParts parts,
      boolean drops,
      Progress progress,
      CollectionChoice choice) {
    Map<Namespace, Entry.Copyable> followed = new TreeMap<>();
    Set<Namespace> gone = new TreeSet<>();
    Set<Namespace> views = new TreeSet<>();
    List<String> pending = new ArrayList<>();
    Optional<Owners> owners = parts.owners().get();
    Map<Namespace, String> ofOthers = new TreeMap<>();
    listing
        .collections()
        .forEach((namespace, entry) -> {
          if (!choice.includes(namespace)) {
            return;
          }
          if (entry instanceof Entry.Copyable copyable) {
            List<Writer> others = owners.map(it -> it.othersOf(namespace)).orElse(List.of());
            if (!others.isEmpty()) {
              ofOthers.put(namespace, "the table belongs to " + OwnerMessages.described(others));
            } else if (isPending(copy, namespace)) {
              pending.add(namespace.toString());
            } else {
              followed.put(namespace, copyable);
            }
          } else if (entry instanceof Entry.NotCopyable(Reason reason)
              && reason.is(Reason.Kind.VIEW)) {
            views.add(namespace);
          } else if (entry instanceof Entry.NotCopyable(Reason reason)) {
            progress.say("not replicated: %s (%s)".formatted(namespace, reason));
          }
        });
    int leftOut = pending.size() + ofOthers.size();
    List<String> notIncluded = new ArrayList<>();
    List<String> kept = new ArrayList<>();
    Set<Namespace> comparable = new TreeSet<>(listing.copyable().keySet());
    // Some targets must read all their documents to list their collections.
    Set<Namespace> inTarget = choice.isWithin(comparable) ? Set.of() : parts.tables().collections();
    for (Namespace namespace : new TreeSet<>(inTarget)) {
      if (comparable.contains(namespace) || !choice.includes(namespace)) {
        continue;
      }
      List<Writer> others = owners.map(it -> it.othersOf(namespace)).orElse(List.of());
      if (!source.follows(namespace) || isUnreadView(listing, copy, namespace)) {
        views.remove(namespace);
        if (!progress.reportsSeparately(namespace)) {
          notIncluded.add(namespace.toString());
        }
      } else if (!others.isEmpty()) {
        ofOthers.put(
            namespace,
            "the source has no such collection, and the table belongs to "
                + OwnerMessages.described(others));
      } else if (drops) {
        gone.add(namespace);
      } else {
        kept.add(namespace.toString());
      }
    }
    comparable.addAll(gone);
    choice.requireEachAmong(comparable, listing, source);
    if (!views.isEmpty()) {
      progress.say(SkippedViews.summary(views));
    }
    say(progress, "not compared, because their snapshot is not complete: ", pending);
    say(progress, "not compared, because this pipeline does not include them: ", notIncluded);
    say(progress, "not compared, because they were dropped and their rows are kept: ", kept);
    OwnerMessages.grouped(ofOthers).forEach(it -> progress.say("not compared: " + it));
    return new Selection(followed, gone, leftOut, ofOthers);
  }

  /**
   * Whether the source has a view or a time series of this name, which this run does not read. An
   * earlier run may have scanned it, so nothing shows that its rows are extra. False if the rows
   * are those of a former collection with that name.
   */
  private static boolean isUnreadView(Listing listing, CopyState copy, Namespace name) {
    CollectionCopy known = copy.collections().get(name);
    return listing.hasWithoutStream(name)
        && (known == null || known.uuid() == null || listing.isLeftToScans(name, known));
  }

  /** Whether the collection's snapshot is incomplete, or the collections are not listed yet. */
  static boolean isPending(CopyState copy, Namespace namespace) {
    CollectionCopy known = copy.collections().get(namespace);
    return copy.active() && (known == null ? !copy.listed() : known.isPending());
  }

  /** Changes whenever the collection is created, renamed or gets a new snapshot. */
  static String generation(CopyState copy, Namespace namespace) {
    CollectionCopy known = copy.collections().get(namespace);
    return known == null ? "" : known.generation().id();
  }

  private static void say(Progress progress, String why, List<String> names) {
    if (!names.isEmpty()) {
      progress.say(why + String.join(", ", names));
    }
  }
}
