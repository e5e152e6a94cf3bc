package dev.millrace.connect.task;

import dev.millrace.codes.Codes;
import dev.millrace.model.Failure;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Words the engine's advice for Kafka Connect, which lacks its commands and most of its settings.
 */
public final class ConnectAdvice {
  private static final String RESTART = "send `POST /connectors/NAME/restart?includeTasks=true`";

  private static final String RESET =
      "To start from scratch, stop the connector, send `DELETE /connectors/NAME/offsets`, and resume it. Consumers then miss the changes in between, and get the present documents only if the connector takes a snapshot."
          + " If Millrace 1.2 or older has run it with Debezium's keys, read the upgrade guide first: its lists and heartbeats change.";

  private static final Map<String, String> ACTIONS =
      Map.ofEntries(
          Map.entry("MR-HISTORY-LOST", "Make the oplog larger. " + RESET),
          Map.entry("MR-SOURCE-RESTORED", RESET),
          Map.entry("MR-POSITION-INVALID", RESET),
          Map.entry("MR-STATE-UNREADABLE", RESET),
          Map.entry("MR-POSITION-FOREIGN", "Correct the URI, or restore MongoDB. " + RESET),
          Map.entry("MR-POSITION-FUTURE", "Correct the URI or the start time. " + RESET),
          Map.entry("MR-SOURCE-UNINITIATED", "Run `rs.initiate()` in mongosh."),
          Map.entry(
              "MR-OUT-OF-MEMORY",
              "Restart the worker with more, for example `KAFKA_HEAP_OPTS=-Xmx4g`."),
          Map.entry(
              "MR-INTERNAL",
              "Report it with the stack trace from the worker's log. Then " + RESTART + "."),
          Map.entry(
              "MR-SOURCE-BUSY",
              "If it lasts, set `scan.limit.*`, or give the server more capacity."),
          Map.entry(
              "MR-SOURCE-SECONDARY-OPLOG",
              "Set `secondary.reads=snapshots`. Set it back when the connector has caught up."),
          Map.entry("MR-SOURCE-VERSION", "Upgrade MongoDB."),
          Map.entry("MR-EVENT-TOO-LARGE", "Upgrade to MongoDB 6.0.9 or newer."),
          Map.entry(
              "MR-SOURCE-IMAGE-MISSING",
              "Enable `changeStreamPreAndPostImages` with `collMod`. To pass this change, let the connector use images only when they are available."));

  private static final Map<String, String> PHRASES =
      Map.of(
          "run `millrace restart`", RESTART,
          "`millrace check --initiate`, or ", "",
          "set `snapshot: initial`",
              "switch the connector's snapshot on, and request one in its offsets",
          "`source.secondary_reads` to snapshots or all", "`secondary.reads` to snapshots or all",
          "`secondary_reads`", "`secondary.reads`",
          "`secondary_reads: ", "`secondary.reads=",
          "`scan_limit`", "`scan.limit.*`",
          "`full_document` or `pre_images`", "the connector",
          ", and set `full_document: post_image_when_available`",
              ", and let the connector use them");

  private static final Pattern PIPELINE_ADVICE =
      Pattern.compile(
          "`(millrace |source\\.|sink\\.|snapshot: |full_document|pre_images)| --(scan|views|overwrite)");

  /**
   * A sentence or a clause, with the punctuation before it. Text in backticks ends neither, but the
   * end of the brackets around it does.
   */
  private static final Pattern CLAUSE =
      Pattern.compile("(?s)[.:;] (?:`[^`]*+`|\\([^().:;]*+\\)|(?![.:;] |\\.$)[^)])*+");

  private ConnectAdvice() {}

  /** Returns the text for the status of a task that has stopped. */
  static String explain(Failure failure) {
    String advice = Codes.action(failure.code()).map(". What to do: "::concat).orElse("");
    return reword(failure.code(), failure.code() + ": " + failure.message() + advice);
  }

  /** Replaces the advice in a message by Connect's, and removes what has no equivalent. */
  public static String reword(String code, String message) {
    String action = ACTIONS.get(code);
    String text =
        action == null
            ? message
            : Codes.action(code).map(it -> message.replace(it, action)).orElse(message);
    for (Map.Entry<String, String> phrase : PHRASES.entrySet()) {
      text = text.replace(phrase.getKey(), phrase.getValue());
    }
    return CLAUSE
        .matcher(text)
        .replaceAll(it -> PIPELINE_ADVICE.matcher(it.group()).find() ? "" : "$0")
        .replace(". What to do.", ".");
  }
}
