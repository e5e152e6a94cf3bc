package dev.millrace.verify;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.ExactBson;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Listing;
import dev.millrace.table.RowKey;
import dev.millrace.table.TableView;
import dev.millrace.verify.Sighting.InSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.bson.BsonValue;

/**
 * Finds out which meanings of pasted ids exist, in the source or in the target. It reads documents
 * and rows only by their ids. Use an instance for one search.
 */
final class DocumentSearch {
  /** Gives the hash that stands for an {@code _id} that is too long for a key. */
  private static final Function<RawValue, String> HASHED = RowKey.within(0);

  private final CopySource source;
  private final Listing listing;
  private final Optional<TableView> tables;
  private final SearchParts parts;

  private final Set<Namespace> withDeadLetters;

  /** The dead letters of ids that have neither a document nor a row. */
  private final List<DocumentFinding> lastCopies = new ArrayList<>();

  /** Why MongoDB has refused to read a collection. */
  private final Map<Namespace, String> refused = new TreeMap<>();

  /**
   * @param tables empty if the target cannot be compared
   */
  DocumentSearch(
      CopySource source, Listing listing, Optional<TableView> tables, SearchParts parts) {
    this.source = source;
    this.listing = listing;
    this.tables = tables;
    this.parts = parts;
    this.withDeadLetters =
        parts.deadLetters().map(it -> it.countByCollection().keySet()).orElse(Set.of());
  }

  /**
   * Looks for the ids in one collection. If the user may not read it, the result is empty, and
   * {@link #completed} reports the collection.
   */
  List<Sighting> in(Namespace name, List<PastedId> ids) {
    List<PastedId> resolved = ids.stream().map(it -> withMeaningsOfKey(name, it)).toList();
    try {
      // A collation also matches other spellings, so only a query for one id shows whose they are.
      return listing.collections().get(name) instanceof Entry.Copyable it && it.hasCollation()
          ? resolved.stream().flatMap(id -> find(name, List.of(id)).stream()).toList()
          : find(name, resolved);
    } catch (MillraceException e) {
      if (!e.failure().code().equals("MR-VERIFY-REFUSED")) {
        throw e;
      }
      refused.put(name, e.failure().message());
      return List.of();
    }
  }

  private List<Sighting> find(Namespace name, List<PastedId> ids) {
    Map<String, BsonValue> wanted = new LinkedHashMap<>();
    ids.forEach(it -> wanted.putAll(it.meanings()));
    // Rows come first. Otherwise a document that is inserted meanwhile would seem to be deleted.
    List<String> keys = wanted.values().stream().map(this::key).toList();
    Set<String> rows = tables.map(it -> it.existing(name, keys)).orElse(Set.of());
    Map<String, BsonValue> documents = idsIn(source, name, wanted.values(), listing.time());
    Map<String, BsonValue> excluded = new LinkedHashMap<>();
    parts
        .inputOf()
        .apply(name)
        .ifPresent(input ->
            excluded.putAll(idsIn(parts.unfiltered(), input, wanted.values(), ClusterTime.NONE)));
    excluded.keySet().removeAll(documents.keySet());
    // A document that was inserted between the two reads may pass the filter.
    documents.putAll(idsIn(source, name, excluded.values(), listing.time()));

    List<Sighting> sightings = new ArrayList<>();
    for (PastedId asked : ids) {
      Map<String, BsonValue> candidates = new LinkedHashMap<>(asked.meanings());
      if (ids.size() == 1) {
        candidates.putAll(excluded);
        candidates.putAll(documents);
      }
      candidates.forEach((canonical, id) -> {
        InSource inSource =
            documents.containsKey(canonical)
                ? InSource.REPLICATED
                : excluded.containsKey(canonical) ? InSource.EXCLUDED : InSource.NOTHING;
        RowId row = new RowId(name, key(id));
        Sighting sighting = new Sighting(asked, row, id, inSource, rows.contains(row.key()));
        if (inSource != InSource.NOTHING || sighting.hasRow()) {
          sightings.add(sighting);
        } else if (withDeadLetters.contains(name)) {
          deadLetter(sighting).ifPresent(it -> lastCopies.add(lastCopy(asked, it)));
        }
      });
    }
    return sightings;
  }

  /** It names no document that exists, so that a repair leaves the dead letter alone. */
  private static DocumentFinding lastCopy(PastedId asked, DeadLetter deadLetter) {
    String reason =
        "MongoDB no longer has this document of %s, so its dead letter can be the last copy"
            .formatted(deadLetter.namespace());
    return DocumentFinding.nowhere(asked, DocumentState.DEAD_LETTER, reason)
        .with(Optional.of(deadLetter));
  }

  /** Returns the ids of the documents that exist, by their canonical keys. */
  private static Map<String, BsonValue> idsIn(
      CopySource from, Namespace name, Collection<BsonValue> ids, long after) {
    Map<String, BsonValue> found = new LinkedHashMap<>();
    new Lookup(from)
        .find(
            name,
            ids,
            true,
            after,
            row -> found.put(CanonicalKey.of(row.id()), ExactBson.value(row.id())));
    return found;
  }

  private String key(BsonValue id) {
    return tables.map(it -> it.key(RawValue.of(id))).orElseGet(() -> CanonicalKey.of(id));
  }

  /** Adds the ids that a hashed or shortened key stands for, as far as the target knows them. */
  private PastedId withMeaningsOfKey(Namespace name, PastedId asked) {
    List<BsonValue> values = new ArrayList<>(asked.meanings().values());
    asked
        .hashedKey()
        .ifPresent(key -> {
          tables.ifPresent(it -> values.addAll(new RowIds(it).of(name, List.of(key)).values()));
          deadLetterAt(new DeadLetterId(name, key)).flatMap(DeadLetter::key).ifPresent(values::add);
        });
    asked.keyPrefix().ifPresent(prefix -> values.addAll(rejectedIds(name, prefix)));
    return PastedId.meaning(asked.text(), values);
  }

  private List<BsonValue> rejectedIds(Namespace name, String prefix) {
    List<BsonValue> ids = new ArrayList<>();
    DeadLetterFilter filter = new DeadLetterFilter(Set.of(name), Optional.empty());
    Optional<DeadLetterId> after = Optional.empty();
    while (parts.deadLetters().isPresent()) {
      List<DeadLetter> page = parts.deadLetters().get().page(filter, after, DeadLetterStore.PAGE);
      for (DeadLetter each : page) {
        if (each.id().startsWith(prefix)) {
          // If the key is a hash, only the stored document has the id, and a page omits that.
          each.key()
              .or(() -> deadLetterAt(each.address()).flatMap(DeadLetter::key))
              .ifPresent(ids::add);
        }
      }
      if (page.size() < DeadLetterStore.PAGE) {
        break;
      }
      after = Optional.of(page.getLast().address());
    }
    return ids;
  }

  /**
   * Returns the dead letter without its document. It is looked up by the row's key and by the
   * hashed {@code _id}, because a target may hash the id in dead letters only.
   */
  Optional<DeadLetter> deadLetter(Sighting document) {
    return Stream.of(document.row().key(), HASHED.apply(RawValue.of(document.id())))
        .distinct()
        .flatMap(key -> deadLetterAt(new DeadLetterId(document.row().namespace(), key)).stream())
        .findFirst();
  }

  private Optional<DeadLetter> deadLetterAt(DeadLetterId address) {
    return parts.deadLetters().flatMap(it -> it.find(address)).map(DeadLetter::withoutDocument);
  }

  /** Names what leaves out the documents that are {@link InSource#EXCLUDED}. */
  String whyExcluded(Namespace name) {
    return parts
        .inputOf()
        .apply(name)
        .filter(input -> !input.equals(name))
        .map(root -> "the view has no row for this document of " + root)
        .orElse("the document does not match the pipeline's filter");
  }

  /**
   * Sorts findings by their ids, and adds one for each id that has none, or that a collection which
   * may not be read could have too.
   *
   * @param absence the reason for an id that no collection has
   */
  List<DocumentFinding> completed(List<PastedId> ids, List<DocumentFinding> found, String absence) {
    List<DocumentFinding> all = new ArrayList<>();
    for (PastedId id : ids) {
      List<DocumentFinding> its =
          Stream.concat(found.stream(), lastCopies.stream())
              .filter(it -> it.asked().equals(id.text()))
              .toList();
      all.addAll(its);
      if (!refused.isEmpty()) {
        Map.Entry<Namespace, String> first = refused.entrySet().iterator().next();
        String more = refused.size() == 1 ? "" : " and %,d more".formatted(refused.size() - 1);
        String why =
            "Millrace cannot search %s%s: %s".formatted(first.getKey(), more, first.getValue());
        all.add(DocumentFinding.nowhere(id, DocumentState.UNSETTLED, why));
      } else if (its.isEmpty() && (id.hashedKey().isPresent() || id.keyPrefix().isPresent())) {
        all.add(
            DocumentFinding.nowhere(
                id,
                DocumentState.UNSETTLED,
                "this is a hashed or shortened id, from which Millrace cannot find the document: give the whole _id"));
      } else if (its.isEmpty()) {
        all.add(DocumentFinding.nowhere(id, DocumentState.ABSENT, absence));
      }
    }
    return all;
  }
}
