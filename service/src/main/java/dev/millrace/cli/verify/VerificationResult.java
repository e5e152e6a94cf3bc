package dev.millrace.cli.verify;

import static dev.millrace.progress.Wording.counted;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;

import dev.millrace.api.VerificationInfo;
import dev.millrace.http.Verifications;
import dev.millrace.verify.Difference;
import dev.millrace.verify.Differing;
import dev.millrace.verify.Findings;
import dev.millrace.verify.RowId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Presents the findings of a background verification to the HTTP API and the log. */
final class VerificationResult {
  private static final int MAX_COLLECTIONS = 20;
  private static final int MAX_ROWS = 50;

  private final Findings found;
  private final String noun;
  private final Instant ended;

  /** The collection with the most rows comes first. */
  private final List<DifferingRows> collections;

  private record DifferingRows(String collection, List<Map.Entry<RowId, Differing>> rows) {
    Stream<RowId> that(Difference how) {
      return rows.stream().filter(it -> it.getValue().how() == how).map(Map.Entry::getKey);
    }

    VerificationInfo.Collection counts() {
      return new VerificationInfo.Collection(
          collection,
          that(Difference.MISSING).count(),
          that(Difference.DIFFERENT).count(),
          that(Difference.EXTRA).count());
    }

    /** A few of each kind, so that many missing rows do not hide one that was changed. */
    Stream<VerificationInfo.Row> examples() {
      return Stream.of(Difference.values())
          .flatMap(how -> that(how).limit(VerifyReport.MAX_EXAMPLES).map(it -> example(it, how)));
    }

    private VerificationInfo.Row example(RowId row, Difference how) {
      return new VerificationInfo.Row(
          collection,
          Optional.of(VerifyReport.abbreviated(row.key())),
          how.name().toLowerCase(Locale.ROOT));
    }
  }

  /**
   * @param noun what the pipeline replicates: "collection" or "view"
   */
  VerificationResult(Findings found, String noun, Instant ended) {
    this.found = found;
    this.noun = noun;
    this.ended = ended.truncatedTo(ChronoUnit.SECONDS);
    this.collections =
        found.differing().entrySet().stream()
            .collect(groupingBy(it -> it.getKey().namespace().toString()))
            .entrySet()
            .stream()
            .map(it -> new DifferingRows(it.getKey(), it.getValue()))
            .sorted(
                Comparator.comparingInt((DifferingRows it) -> -it.rows().size())
                    .thenComparing(DifferingRows::collection))
            .toList();
  }

  Verifications.Status status() {
    List<String> results = results();
    List<VerificationInfo.Collection> listed = listedCollections();
    List<VerificationInfo.Row> rows =
        collections.stream().flatMap(DifferingRows::examples).limit(MAX_ROWS).toList();
    return new Verifications.Status(
        new VerificationInfo(
            "done",
            sentence(results.isEmpty() ? counts() : String.join("; ", results)),
            differences(),
            results.isEmpty(),
            listed,
            collections.size() - listed.size(),
            rows,
            found.differing().size() - rows.size(),
            false),
        sentence(counts()) + (results.isEmpty() ? "" : " The details require the token."));
  }

  /** Has the collections and their counts, and nothing from a document. */
  String logLine() {
    String each =
        listedCollections().stream()
            .map(it ->
                "; %s: %,d missing, %,d different, %,d extra"
                    .formatted(it.name(), it.missing(), it.different(), it.extra()))
            .collect(joining());
    return "verify compared %s: %s%s"
        .formatted(counted(found.documents(), "document"), counts(), each);
  }

  private List<VerificationInfo.Collection> listedCollections() {
    return collections.stream().limit(MAX_COLLECTIONS).map(DifferingRows::counts).toList();
  }

  private long differences() {
    return found.differing().size() + found.deadLetters() + found.undelivered();
  }

  private String sentence(String result) {
    return "Compared %s at %s: %s."
        .formatted(counted(found.documents(), "document"), ended, result);
  }

  /** Everything that speaks against an equal target, with advice that can name fields. */
  private List<String> results() {
    List<String> results = new ArrayList<>();
    int rows = found.differing().size();
    if (rows > 0) {
      String command = "`millrace verify --repair`";
      results.add(
          "%s in %s. %s"
              .formatted(
                  differ(rows),
                  collections.size() == 1
                      ? collections.getFirst().collection()
                      : counted(collections.size(), noun),
                  rows == 1 && found.repairable() == 1
                      ? command + " repairs it"
                      : Differing.repair(command, found.repairable(), rows)));
    }
    VerifyReport.reservations(found, noun).forEach(it -> results.add(it.toString()));
    return results;
  }

  private String counts() {
    if (differences() > 0) {
      return differ(differences());
    }
    return results().isEmpty() ? "no difference" : "the target may be incomplete";
  }

  private static String differ(long rows) {
    return counted(rows, "row") + (rows == 1 ? " differs" : " differ");
  }
}
