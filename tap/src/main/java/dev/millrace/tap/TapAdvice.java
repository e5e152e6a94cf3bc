package dev.millrace.tap;

import dev.millrace.codes.Codes;
import dev.millrace.model.Failure;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Words an error for the tap's users. The source's errors can advise settings and commands that
 * only pipelines have.
 */
public final class TapAdvice {
  private static final String WITHOUT_CHANGES =
      "set replication-method to FULL_TABLE or INCREMENTAL in the catalog.";
  private static final Map<String, String> ACTIONS =
      Map.of(
          "MR-SOURCE-VERSION", "Use MongoDB 6.0 or newer, or " + WITHOUT_CHANGES,
          "MR-SOURCE-STANDALONE", "Make the server a replica set, or " + WITHOUT_CHANGES);

  /** The parts of a sentence without which it still helps the tap's users. */
  private static final Pattern PIPELINE_CLAUSE =
      Pattern.compile(",? (and|then) run `millrace restart`|`millrace check --initiate`, or ");

  private static final Pattern PIPELINE_ADVICE =
      Pattern.compile(
          "`(millrace |source\\.|sink\\.|scan|checkpoint|snapshot|full_document|pre_image)|--scan|--overwrite");
  private static final Pattern SENTENCE_END = Pattern.compile("(?<=\\.) ");

  private TapAdvice() {}

  /** Returns the message without its code, and a line that says what to do. */
  public static String explain(Failure failure) {
    String message = withoutPipelineAdvice(failure.message());
    // LogSync gives these errors their advice. That of their codes is about a pipeline's
    // checkpoint.
    String action =
        failure.code().startsWith("MR-POSITION-")
            ? ""
            : ACTIONS.getOrDefault(
                failure.code(), withoutPipelineAdvice(Codes.action(failure.code()).orElse("")));
    return (message.isEmpty() ? failure.message() : message)
        + (action.isEmpty() ? "" : "\nWhat to do: " + action);
  }

  private static String withoutPipelineAdvice(String text) {
    return SENTENCE_END
        .splitAsStream(PIPELINE_CLAUSE.matcher(text).replaceAll(""))
        .filter(PIPELINE_ADVICE.asPredicate().negate())
        .collect(Collectors.joining(" "));
  }
}
