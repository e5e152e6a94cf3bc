package dev.millrace.http;

import dev.millrace.engine.PipelineState;
import java.util.stream.Stream;

/** What to do about a pipeline's state. A failed pipeline does nothing until it is started. */
final class StateAdvice {
  private StateAdvice() {}

  static String of(PipelineState state) {
    String advice = state.advice();
    boolean namesAStart =
        Stream.of("restart", "start", "reload").anyMatch(it -> advice.contains("`millrace " + it));
    return state instanceof PipelineState.Stopped && !namesAStart
        ? (advice + " Then run `millrace restart`.").strip()
        : advice;
  }
}
