package dev.millrace.verify;

import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Listing;
import dev.millrace.table.TableView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The collections to compare.
 *
 * @param followed replicated collections that exist in the source
 * @param gone collections that no longer exist, and should have no rows in the target
 * @param leftOut the number of collections that cannot be compared at present
 */
record Selection(Map<Namespace, Entry.Copyable> followed, Set<Namespace> gone, int leftOut) {

  static Selection of(
      Listing listing,
      CopyState copy,
      CopySource source,
      TableView tables,
      boolean drops,
      Progress progress) {
    Map<Namespace, Entry.Copyable> followed = new TreeMap<>();
    Set<Namespace> gone = new TreeSet<>();
    List<String> pending = new ArrayList<>();
    listing
        .collections()
        .forEach((namespace, entry) -> {
          if (entry instanceof Entry.Copyable copyable) {
            if (isPending(copy, namespace)) {
              pending.add(namespace.toString());
            } else {
              followed.put(namespace, copyable);
            }
          } else if (entry instanceof Entry.NotCopyable(String reason)) {
            progress.say("not replicated: %s (%s)".formatted(namespace, reason));
          }
        });
    List<String> notIncluded = new ArrayList<>();
    List<String> kept = new ArrayList<>();
    for (Namespace namespace : new TreeSet<>(tables.collections())) {
      if (listing.collections().get(namespace) instanceof Entry.Copyable) {
        continue;
      }
      if (!source.follows(namespace) || holdsViewOrTimeSeries(listing, copy, namespace)) {
        notIncluded.add(namespace.toString());
      } else if (drops) {
        gone.add(namespace);
      } else {
        kept.add(namespace.toString());
      }
    }
    say(progress, "not compared, because their snapshot is not complete: ", pending);
    say(progress, "not compared, because this pipeline does not include them: ", notIncluded);
    say(progress, "not compared, because they were dropped and their rows are kept: ", kept);
    return new Selection(followed, gone, pending.size());
  }

  /**
   * Whether the rows with this name may come from a view or a time series that this pipeline leaves
   * out. Another pipeline may write them, so a repair must not delete them. False if this pipeline
   * still has a record of a former collection with that name, because the rows are then its own.
   */
  private static boolean holdsViewOrTimeSeries(Listing listing, CopyState copy, Namespace name) {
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
