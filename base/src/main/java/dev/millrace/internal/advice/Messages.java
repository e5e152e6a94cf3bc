package dev.millrace.internal.advice;

import static dev.millrace.internal.advice.Command.advised;
import static dev.millrace.internal.advice.Command.mentioned;
import static dev.millrace.internal.advice.MessageTemplate.Blank.NAME;
import static dev.millrace.internal.advice.MessageTemplate.Blank.PIPELINE;
import static dev.millrace.internal.advice.MessageTemplate.Blank.SETTING;

import java.util.ArrayList;
import java.util.List;

/**
 * Templates for the messages that need special handling when they are printed.
 *
 * <p>Millrace normally treats a command in backticks as advice, and adds the user's arguments to
 * it: {@code millrace run} is printed as {@code millrace run -f FILE}. It also guesses from the
 * text which pipeline and settings a message is about. A template instead declares what each
 * placeholder is, so its wording can change freely. An {@code advised} command gets the user's
 * arguments, and a {@code mentioned} command does not.
 *
 * <p>The templates are in one class because a command such as {@code status} must recognize them in
 * the messages of another process, and never loads the classes that wrote those messages.
 */
public final class Messages {
  private static final List<MessageTemplate> ALL = new ArrayList<>();

  // The mentioned commands need another configuration file. With the user's present arguments,
  // they would act on the wrong pipeline, or would not mask its private fields.

  public static final MessageTemplate CONTINUE_OTHER_PIPELINE =
      declare("Continue it with %s and its file", mentioned("run"));

  public static final MessageTemplate VERIFY_WAY_BACK =
      declare("To find them, run %s with its file", mentioned("verify"));

  // These commands have already run.

  public static final MessageTemplate COLLECTION_REMOVED =
      declare("%s has removed it from the pipeline", mentioned("collections remove"));

  public static final MessageTemplate SNAPSHOT_PAUSED =
      declare("%s has paused its snapshot", mentioned("pause"));

  public static final MessageTemplate CUTOVER_ENDED_PIPELINE =
      declare("%s has ended pipeline %s", mentioned("cutover"), PIPELINE);

  public static final MessageTemplate CUTOVER_IS_FINAL =
      declare("%s has ended this pipeline for good", mentioned("cutover"));

  public static final MessageTemplate REPEAT_CUTOVER =
      declare("If %s has not reported success, run it again", mentioned("cutover"));

  public static final MessageTemplate USE_FILE_OF_CUTOVER =
      declare("Use the file that %s has printed", mentioned("cutover"));

  // The advised command must select the right pipeline. These messages declare its name, because
  // the code that prints them may have no other way to know it.

  public static final MessageTemplate STOPPED_CANNOT_REPAIR =
      declare(
          "pipeline %s has failed, so it cannot repair rows: %s shows why; without --repair, this command only compares",
          PIPELINE, advised("status"));

  public static final MessageTemplate COLLECTION_LOST_POSITION =
      declare(
          "collection %s no longer contains the resume position of pipeline %s. Restore it, or run %s to start without it",
          NAME, PIPELINE, advised("restart"));

  public static final MessageTemplate TARGET_LOST_POSITION =
      declare(
          "%s has lost the resume position of pipeline %s, so documents may be missing too. Take a new snapshot, or accept missing changes with %s",
          NAME, PIPELINE, advised("position set --now"));

  // Settings are recognized by prefixes such as "sink." or "source.". This key has no such prefix.

  public static final MessageTemplate MOVE_VARIABLE_TO_FILE =
      declare("Unset it, or set %s in the configuration file", SETTING);

  private Messages() {}

  public static List<MessageTemplate> all() {
    return List.copyOf(ALL);
  }

  private static MessageTemplate declare(String wording, MessageTemplate.Slot... slots) {
    MessageTemplate template = new MessageTemplate(wording, List.of(slots));
    ALL.add(template);
    return template;
  }
}
