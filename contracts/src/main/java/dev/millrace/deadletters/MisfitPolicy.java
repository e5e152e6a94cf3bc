package dev.millrace.deadletters;

import dev.millrace.settings.Setting;

/** What happens to a <em>misfit</em>: a document that the target permanently rejects. */
public enum MisfitPolicy {
  /** Millrace stores the document as a dead letter, and continues with the others. */
  DEAD_LETTER,
  /**
   * The pipeline stops until an operator acts. An SQL target stops only if the error is known to be
   * caused by the document. It treats an error of unknown cause as a failure of the batch.
   */
  STOP;

  public static final Setting<MisfitPolicy> SETTING =
      Setting.choice(
              "on_misfit",
              "what happens to a document that the target rejects. `dead_letter` stores it as a [dead letter](docs/guides/troubleshooting.md#dead-letters) and continues; `stop` stops the pipeline.",
              MisfitPolicy.class)
          .orElse(DEAD_LETTER);
}
