package dev.millrace.engine;

import dev.millrace.codes.Codes;
import dev.millrace.model.Failure;
import dev.millrace.model.Term;
import java.time.Duration;
import java.util.List;

/** The state of a pipeline, as the status shows it. */
public sealed interface PipelineState {
  /** The {@link #name} of every state. */
  List<String> NAMES = List.of("waiting", "starting", "running", "retrying", "stopped", "ended");

  /** One lower-case word, as status and metrics show it. */
  String name();

  /** Details for display; may be empty. */
  default String detail() {
    return "";
  }

  /** The remedy for the error, from the catalogue of codes; empty if there is no error. */
  default String advice() {
    return "";
  }

  /**
   * This instance is not the leader.
   *
   * @param reason what it waits for; may be empty
   */
  record Waiting(String reason) implements PipelineState {
    @Override
    public String name() {
      return "waiting";
    }

    @Override
    public String detail() {
      return reason;
    }
  }

  /**
   * The pipeline is opening its connections.
   *
   * @param lastError the error of the previous attempt; empty at the first attempt
   */
  record Starting(int attempt, String lastError) implements PipelineState {
    public Starting(int attempt) {
      this(attempt, "");
    }

    @Override
    public String name() {
      return "starting";
    }

    @Override
    public String detail() {
      String error = lastError.isEmpty() ? "" : ", after " + lastError;
      return attempt == 1 ? "" : "attempt " + attempt + error;
    }
  }

  /** The pipeline delivers changes. */
  record Running(Term term) implements PipelineState {
    @Override
    public String name() {
      return "running";
    }

    @Override
    public String detail() {
      return "term " + term;
    }
  }

  /** An error occurred, and the pipeline starts again after the pause. */
  record Retrying(Failure failure, Duration pause) implements PipelineState {
    @Override
    public String name() {
      return "retrying";
    }

    @Override
    public String detail() {
      return failure.code()
          + ": "
          + failure.message()
          + " (next attempt in "
          + pause.toMillis()
          + " ms)";
    }

    @Override
    public String advice() {
      return Codes.action(failure.code()).orElse("");
    }
  }

  /** An error occurred that an operator must resolve. */
  record Stopped(Failure failure) implements PipelineState {
    @Override
    public String name() {
      return "stopped";
    }

    @Override
    public String detail() {
      return failure.code() + ": " + failure.message();
    }

    @Override
    public String advice() {
      return Codes.action(failure.code()).orElse("");
    }
  }

  /** The pipeline has ended without an error. */
  record Ended() implements PipelineState {
    @Override
    public String name() {
      return "ended";
    }
  }
}
