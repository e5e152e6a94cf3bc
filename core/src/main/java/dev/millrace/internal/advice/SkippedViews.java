package dev.millrace.internal.advice;

import dev.millrace.internal.Reason;
import java.util.Collection;
import java.util.stream.Collectors;

/** The words for views that a pipeline of collections leaves out. All commands give one cure. */
public final class SkippedViews {
  public static final String CURE = "name it in --views, or in the `views` of a separate pipeline";

  /** The reason for skipping a view that the user has not asked for. */
  public static final String REASON = Reason.Kind.VIEW.with("to copy it, " + CURE).encoded();

  /** The reason for skipping a view that the user has listed in {@code collections}. */
  public static final String MISTAKEN = "a view and no collection: instead, " + CURE;

  private SkippedViews() {}

  /** One short line for the result of a command. */
  public static String summary(Collection<?> views) {
    return "Skipped %s --views: %s"
        .formatted(
            views.size() == 1 ? "1 view, which needs" : views.size() + " views, which need",
            listed(views));
  }

  /** The rest of a sentence whose subject is a pipeline. */
  public static String withCure(Collection<?> views) {
    return "leaves out %s %s. To copy a view, %s"
        .formatted(views.size() == 1 ? "the view" : "the views", listed(views), CURE);
  }

  private static String listed(Collection<?> views) {
    return views.stream().map(String::valueOf).sorted().collect(Collectors.joining(", "));
  }
}
