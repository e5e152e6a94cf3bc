package dev.millrace.views.remembered;

import dev.millrace.internal.log.Warning;

/** MongoDB cannot compute a view, and an immediate retry cannot help. The message is for people. */
public final class UnreadableViewException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  final transient Warning warning;

  UnreadableViewException(Warning warning) {
    super(warning.toString());
    this.warning = warning;
  }
}
