package dev.millrace.deadletters;

import dev.millrace.settings.Setting;

/** What happens to a document that the target permanently rejects. */
public enum MisfitPolicy {
  /** Millrace stores the document as a dead letter, and continues with the others. */
  DEAD_LETTER,
  /**
   * The pipeline stops until an operator acts. This applies to errors that are known to reject a
   * document. With this policy, an SQL target does not attribute an unknown error to a document.
   */
  STOP;

  public static final Setting<MisfitPolicy> SETTING =
      Setting.choice(
              "on_misfit",
              "what happens to a document that the target rejects. `dead_letter` stores it as a [dead letter](docs/guides/troubleshooting.md#dead-letters) and continues; `stop` stops the pipeline.",
              MisfitPolicy.class)
          .orElse(DEAD_LETTER);
}
