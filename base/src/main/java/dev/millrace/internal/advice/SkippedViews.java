package dev.millrace.internal.advice;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import dev.millrace.model.Reason;
import java.util.Collection;
import java.util.stream.Collectors;

/** The words for views that a pipeline of collections leaves out. All commands give one cure. */
public final class SkippedViews {
  public static final String CURE = "name it in --views, or in the `views` of a separate pipeline";

  /** The reason for skipping a view that the user has not asked for. */
  public static final Reason REASON = Reason.Kind.VIEW.with("to copy it, " + CURE);

  /** The reason for skipping a view that the user has listed in {@code collections}. */
  public static final Reason MISTAKEN = Reason.Kind.NAMED_VIEW.with("instead, " + CURE);

  private SkippedViews() {}

  /** One short line for the result of a command. */
  public static String summary(Collection<?> views) {
    return "Skipped %s --views: %s"
        .formatted(
            views.size() == 1 ? "1 view, which needs" : views.size() + " views, which need",
            listed(views));
  }

  /**
   * @param pipeline the sentence's subject
   */
  public static Warning leftOut(String pipeline, Collection<?> views) {
    return Warning.of(
            "MR-SOURCE-NO-STREAM",
            "{} leaves out {} {}",
            pipeline,
            views.size() == 1 ? "the view" : "the views",
            listed(views))
        .advice("To copy a view, {}", CURE);
  }

  /** Whether this is the finding of {@link #leftOut}. Time series have the same code. */
  public static boolean isLeftOut(Finding finding) {
    return finding.code().equals("MR-SOURCE-NO-STREAM")
        && finding.message().contains(" leaves out the view");
  }

  private static String listed(Collection<?> views) {
    return views.stream().map(String::valueOf).sorted().collect(Collectors.joining(", "));
  }
}
