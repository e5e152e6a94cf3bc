package dev.millrace.verify;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Listing;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reports what is known of single documents without their rows, if the target shows none. */
public final class SourceInquiry {
  private SourceInquiry() {}

  /**
   * @param obstacle why the target cannot be compared
   */
  public static DocumentFindings run(
      CopySource source,
      SearchParts parts,
      CollectionChoice choice,
      List<PastedId> ids,
      String obstacle) {
    long time = source.now();
    Listing listing = source.list(time);
    Set<Namespace> replicated = listing.copyable().keySet();
    choice.requireEachAmong(replicated, listing, source);
    List<Namespace> names = replicated.stream().filter(choice::includes).toList();
    DocumentSearch search = new DocumentSearch(source, listing, Optional.empty(), parts);
    List<DocumentFinding> found =
        names.stream()
            .flatMap(name -> search.in(name, ids).stream())
            .map(it -> judge(it, search, obstacle))
            .toList();
    String absence = "MongoDB has no document with this id; the target was not searched";
    return new DocumentFindings(
        search.completed(ids, found, absence), names.size(), time, Map.of());
  }

  private static DocumentFinding judge(Sighting document, DocumentSearch search, String obstacle) {
    if (document.inSource() == Sighting.InSource.EXCLUDED) {
      return document.as(DocumentState.EXCLUDED, search.whyExcluded(document.row().namespace()));
    }
    Optional<DeadLetter> deadLetter = search.deadLetter(document);
    return deadLetter.isPresent()
        ? document.as(DocumentState.DEAD_LETTER, "").with(deadLetter)
        : document.as(
            DocumentState.UNSETTLED,
            "the document exists, passes the filter and has no dead letter; but " + obstacle);
  }
}
