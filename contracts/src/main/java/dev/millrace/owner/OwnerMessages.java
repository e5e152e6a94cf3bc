package dev.millrace.owner;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** What the log, the status and the commands report about the owners of tables. */
public final class OwnerMessages {
  public static final String FOREIGN = "MR-TABLE-FOREIGN";
  public static final String SHARED = "MR-TABLE-SHARED";
  public static final String SEIZED = "MR-TABLE-SEIZED";
  public static final String LOST = "MR-TABLE-LOST";

  private static final int MOST_NAMES = 10;

  private OwnerMessages() {}

  /** The error that restarts a pipeline, so that it finds out which table it has lost. */
  public static MillraceException lost(String pipeline) {
    return Failure.transientFailure(
        LOST,
        "another pipeline has taken over a table of pipeline %s, which continues with its other tables"
            .formatted(pipeline),
        null);
  }

  /** The reason for which a former owner's commit point is withdrawn. */
  public static String takenBy(String pipeline) {
    return "pipeline %s has taken over a table".formatted(pipeline);
  }

  /** Explains a refusal without naming the table, so that equal refusals can be reported once. */
  static String refusal(
      OwnerStore store, List<Writer> owners, Succession.Obstacle obstacle, boolean keepsRows) {
    String why =
        switch (obstacle) {
          case OTHER_SOURCE -> "which may read another MongoDB";
          case OTHER_COLLECTION -> "which fills it from another collection or view";
          case KEPT_ROWS -> "which keeps rows of deleted documents that this pipeline would DELETE";
          case PRIVATE_FIELDS ->
              owners.stream().allMatch(it -> it.rules().isComplete())
                  ? "whose private fields this pipeline would show. If they must stay hidden, add them to `source.private`"
                  : "which has other settings for its rows, and may hide private fields. To let Millrace compare them, run it once with this release";
          case OTHER_RULES ->
              "which has another filter, projection or view, other private fields or other kept rows. So a stop of that pipeline does not hand the table over";
          case RUNNING ->
              owners.stream().anyMatch(Writer::isStoppedOnRequest)
                  ? "which is stopped on request, and keeps its tables. If this pipeline replaces it, delete it from its file and reload. If its file no longer has it, use the command `remove` on it"
                  : "which has not stopped. If this pipeline replaces it, stop it for good: end its process, or delete it from its file and reload. If it was killed or could not reach the target, start and end its process again";
        };
    return "the table belongs to %s, %s. To keep both, give this pipeline %s, or exclude the collection. To take the table over %s, add --overwrite to `start`, `run` or `copy` once"
        .formatted(
            described(owners),
            why,
            store.otherPlace(),
            keepsRows
                ? "with its kept rows"
                : "and DELETE the rows that this pipeline does not have");
  }

  /** Explains why a pipeline leaves a table of another program alone. */
  public static String occupied(OwnerStore store, String place, boolean keepsRows) {
    return "%s has data that this pipeline did not write, so Millrace leaves it unchanged. To keep that data, rename it, give this pipeline %s, or exclude the collection. To %s once"
        .formatted(
            place,
            store.otherPlace(),
            keepsRows
                ? "take it over, and OVERWRITE the rows that have a document's id, add --overwrite to `start` or `run`"
                : "DELETE it, add --overwrite to `start`, `run` or `copy`");
  }

  /** Returns one message for each distinct text, after the collections that it concerns. */
  public static List<String> grouped(Map<Namespace, String> texts) {
    return byText(texts).entrySet().stream()
        .map(it -> names(it.getValue()) + ": " + it.getKey())
        .toList();
  }

  static Map<String, List<Namespace>> byText(Map<Namespace, String> texts) {
    Map<String, List<Namespace>> byText = new LinkedHashMap<>();
    texts.forEach((name, text) -> byText.computeIfAbsent(text, any -> new ArrayList<>()).add(name));
    return byText;
  }

  /** Explains a shared table without naming it. */
  public static String sharing(List<Writer> others) {
    return "the table can keep rows of deleted documents, because %s writes it too. No snapshot, drop or repair removes rows there. Exclude the collection from one pipeline and restart it, or start the other once with --overwrite, which DELETES the rows that only the first has"
        .formatted(described(others));
  }

  public static String described(List<Writer> writers) {
    return writers.stream().map(Writer::description).collect(Collectors.joining(" and "));
  }

  static String names(List<Namespace> all) {
    return all.stream()
            .sorted()
            .limit(MOST_NAMES)
            .map(Namespace::toString)
            .collect(Collectors.joining(", "))
        + (all.size() > MOST_NAMES ? " and %d more".formatted(all.size() - MOST_NAMES) : "");
  }
}
