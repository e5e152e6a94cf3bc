package dev.millrace.verify;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Listing;
import dev.millrace.table.MissingValues;
import dev.millrace.table.TableView;
import dev.millrace.verify.DocumentFinding.Found;
import dev.millrace.verify.Sighting.InSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.bson.BsonValue;

/**
 * Compares single documents with their rows, as of the time of its creation or later. {@link
 * DocumentSearch} takes the place of the scan, and {@link Recheck} decides as in every {@link
 * Verification}.
 */
public final class DocumentVerification {
  private final VerificationParts parts;
  private final TableView tables;
  private final CopySource source;
  private final Duration wait;
  private final Progress progress;
  private final Checkpoint checkpoint;
  private final long time;
  private final Listing listing;
  private final Selection selection;
  private final Set<Namespace> collections = new TreeSet<>();
  private final DocumentSearch search;
  private final MissingValues missing = new MissingValues();

  DocumentVerification(
      VerificationParts parts,
      CopySource source,
      SearchParts searchParts,
      CollectionChoice choice,
      Duration wait,
      Progress progress) {
    this.parts = parts;
    this.tables = parts.tables();
    this.source = source;
    this.wait = wait;
    this.progress = progress;
    this.checkpoint = Verification.checkpoint(parts);
    this.time = source.now();
    this.listing = source.list(time);
    // The tables of dropped collections are searched too, even if the settings keep their rows.
    this.selection =
        Selection.of(listing, checkpoint.copy(), source, parts, true, Progress.NONE, choice);
    this.search = new DocumentSearch(source, listing, Optional.of(tables), searchParts);
    listing.copyable().keySet().stream().filter(choice::includes).forEach(collections::add);
    collections.addAll(selection.gone());
  }

  /** Looks for these ids in all chosen collections. */
  public DocumentFindings run(List<PastedId> ids) {
    List<DocumentFinding> found = new ArrayList<>();
    collections.forEach(name -> found.addAll(compare(name, ids)));
    String absence = "neither MongoDB nor the target has this id";
    return new DocumentFindings(
        search.completed(ids, found, absence), collections.size(), time, missing.counts());
  }

  /** Compares a document again that an earlier instance has found, as after its repair. */
  public DocumentFinding again(String asked, Found document) {
    PastedId exact = PastedId.meaning(asked, List.of(document.id()));
    List<DocumentFinding> found =
        compare(document.row().namespace(), List.of(exact)).stream()
            .filter(it -> it.found().map(Found::row).equals(Optional.of(document.row())))
            .toList();
    return search.completed(List.of(exact), found, "the row is deleted").getFirst();
  }

  private List<DocumentFinding> compare(Namespace name, List<PastedId> ids) {
    List<Sighting> sightings = search.in(name, ids);
    if (sightings.isEmpty()) {
      return List.of();
    }
    String ofOther = selection.ofOthers().get(name);
    if (ofOther != null) {
      return sightings.stream().map(it -> it.as(DocumentState.UNSETTLED, ofOther)).toList();
    }
    Map<RowId, BsonValue> rows = new LinkedHashMap<>();
    sightings.forEach(it -> rows.put(it.row(), it.id()));
    Optional<String> lag = whyBehind(name);
    // A suspension or a snapshot can last for hours, so the answer does not wait for its end.
    Duration limit = lag.isPresent() ? Duration.ZERO : wait;
    RecheckResult result =
        new Recheck(parts, source, !parts.kept().ofDeletedDocuments(), progress, limit)
            .settle(rows, listing.time());
    countMissingValues(name, rows, result);
    return sightings.stream().map(it -> judge(it, result, lag)).toList();
  }

  private Optional<String> whyBehind(Namespace name) {
    if (tables.isBehind(name)) {
      return Optional.of("its table is suspended, or waits for a new column or name");
    }
    return Selection.isPending(checkpoint.copy(), name)
        ? Optional.of("the snapshot of its collection is not complete")
        : Optional.empty();
  }

  private void countMissingValues(
      Namespace name, Map<RowId, BsonValue> rows, RecheckResult result) {
    Map<String, BsonValue> equal =
        rows.keySet().stream()
            .filter(result::isCurrent)
            .collect(Collectors.toMap(RowId::key, rows::get));
    if (!equal.isEmpty()) {
      Scan scan =
          new Scan(
              name,
              listing.time(),
              new TableViews(tables),
              new Lookup(source),
              new SuspectedDifferences());
      scan.compareIds(equal);
      missing.addAll(name, scan.missingValues());
    }
  }

  private DocumentFinding judge(Sighting document, RecheckResult result, Optional<String> lag) {
    RowId row = document.row();
    Differing differing = result.differing().get(row);
    if (differing != null) {
      return difference(document, differing);
    }
    if (result.isCurrent(row)) {
      return withoutDifference(document);
    }
    if (result.deadLetters().contains(row)) {
      return document.as(DocumentState.DEAD_LETTER, "").with(search.deadLetter(document));
    }
    if (lag.isPresent()) {
      Optional<DeadLetter> deadLetter = search.deadLetter(document);
      return deadLetter.isPresent()
          ? document.as(DocumentState.DEAD_LETTER, "").with(deadLetter)
          : document.as(
              DocumentState.BEHIND,
              lag.get() + (isRunning() ? "" : ", and the pipeline is not running"));
    }
    if (result.undelivered().contains(row)) {
      return document.as(
          DocumentState.UNDELIVERED, "the document has changed, and the pipeline is not running");
    }
    if (result.outdated().contains(row)) {
      return document.as(
          DocumentState.UNDELIVERED, "the pipeline has not delivered the newest change yet");
    }
    return result.awaited().contains(row)
        ? document.as(DocumentState.BEHIND, "the pipeline has not caught up within --wait")
        : document.as(
            DocumentState.UNSETTLED,
            "the row differs, but Millrace could not read whether a change is on its way");
  }

  private boolean isRunning() {
    return parts.store().read().filter(parts.isRunning()).isPresent();
  }

  private DocumentFinding withoutDifference(Sighting document) {
    if (document.inSource() == InSource.REPLICATED) {
      return document.as(DocumentState.EQUAL, "");
    }
    if (document.hasRow() && parts.kept().ofDeletedDocuments()) {
      return kept(document);
    }
    return document.inSource() == InSource.EXCLUDED
        ? document.as(DocumentState.EXCLUDED, search.whyExcluded(document.row().namespace()))
        : document.as(DocumentState.ABSENT, "the document and its row have just been deleted");
  }

  private DocumentFinding difference(Sighting document, Differing differing) {
    String notes =
        differing.obstacle().map(it -> "; " + it.advice()).orElse("")
            + (checkpoint.position().isOfScan()
                ? "; this may be a change that the next scan delivers"
                : "");
    return switch (differing.how()) {
      case MISSING -> document.as(DocumentState.MISSING, "the target has no row" + notes);
      case DIFFERENT ->
          document
              .as(DocumentState.DIFFERENT, "the row has other content" + notes)
              .with(fields(document));
      case EXTRA ->
          parts.kept().any()
              ? kept(document)
              : document.as(DocumentState.EXTRA, whyNoDocument(document) + notes);
    };
  }

  private DocumentFinding kept(Sighting document) {
    return document.as(
        DocumentState.KEPT,
        "%s; the settings keep such rows (%s)"
            .formatted(whyNoDocument(document), parts.kept().settings()));
  }

  private String whyNoDocument(Sighting document) {
    return "the target has a row, but "
        + (document.inSource() == InSource.EXCLUDED
            ? search.whyExcluded(document.row().namespace())
            : "MongoDB has no such document");
  }

  private List<String> fields(Sighting document) {
    RowId row = document.row();
    return new DifferingFields(tables, new Lookup(source))
        .of(row.namespace(), Map.of(row.key(), document.id()), listing.time())
        .getOrDefault(row.key(), List.of());
  }
}
