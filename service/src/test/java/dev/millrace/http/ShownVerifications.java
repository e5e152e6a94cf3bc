package dev.millrace.http;

import dev.millrace.api.VerificationInfo;
import dev.millrace.config.PipelineConfig;

/** Ends each verification at once, with the result that a test sets. */
final class ShownVerifications implements Verifications {
  volatile VerificationInfo result = Status.NONE.full();
  private volatile Status status = Status.NONE;

  @Override
  public void start(PipelineConfig pipeline) {
    status = new Status(result, "only the counts", !result.rows().isEmpty());
  }

  @Override
  public Status status(PipelineConfig pipeline) {
    return status;
  }
}
