package dev.millrace.http;

import dev.millrace.api.VerificationInfo;
import dev.millrace.api.VerificationInfo.Row;
import dev.millrace.config.PipelineConfig;

/** Compares sources with targets in the background, one run for each pipeline at a time. */
public interface Verifications {
  /** An implementation that cannot start verifications. */
  Verifications NONE =
      new Verifications() {
        @Override
        public void start(PipelineConfig pipeline) {
          throw new IllegalStateException("verification is not available");
        }

        @Override
        public Status status(PipelineConfig pipeline) {
          return Status.NONE;
        }
      };

  /**
   * The progress or result of a verification.
   *
   * @param counts replaces the message for a request without the token. It must contain nothing
   *     from a document, and no error text
   * @param isInVerdict whether the verdict has got rows of this result
   */
  record Status(VerificationInfo full, String counts, boolean isInVerdict) {
    public static final Status NONE = new Status(VerificationInfo.withoutResult("none", ""), "");

    public Status(VerificationInfo full, String counts) {
      this(full, counts, false);
    }

    public Status inVerdict(boolean hasRows) {
      return new Status(full, counts, hasRows);
    }

    /**
     * @param verdictHasRows whether the verdict now has rows that some comparison has found
     */
    VerificationInfo as(Disclosure shown, boolean verdictHasRows) {
      return new VerificationInfo(
          full.state(),
          shown == Disclosure.ALL ? full.message() : counts,
          full.differences(),
          full.equal(),
          full.collections(),
          full.moreCollections(),
          full.rows().stream()
              .map(it -> new Row(it.collection(), it.id().flatMap(shown::ofDocument), it.how()))
              .toList(),
          full.moreRows(),
          verdictHasRows ? full.equal() : isInVerdict);
    }
  }

  /**
   * Starts a verification, unless one is already running for this pipeline.
   *
   * @throws dev.millrace.model.MillraceException if the pipeline cannot be compared
   */
  void start(PipelineConfig pipeline);

  /** Returns the status of the pipeline's latest verification. */
  Status status(PipelineConfig pipeline);
}
