package dev.millrace.codes;

/** How Millrace reacts automatically to an error or warning. */
public enum Reaction {
  CONTINUES("continues", "The pipeline continues."),
  RETRIES("retries", "Millrace tries again by itself, with growing pauses."),
  AWAITS_PERSON(
      "needs you",
      "Millrace tries again by itself, with growing pauses, but only a person can remove the cause."),
  SNAPSHOTS(
      "new snapshot",
      "Millrace takes a new snapshot by itself. With `snapshot: never` the pipeline stops."),
  HISTORY(
      "snapshot or stop",
      "With `on_history_lost: resnapshot` Millrace takes a new snapshot. With `fail` the pipeline stops."),
  REJECTS(
      "dead letter",
      "The document becomes a dead letter, and the pipeline continues. After the remedy, `millrace deadletters replay --all` sends it again. With `on_misfit: stop`, the pipeline stops instead, until `millrace restart`."),
  STOPS(
      "stops",
      "The pipeline stops, and its state is `failed` until a person has acted. Other pipelines continue."),
  STOPS_AT_FIRST_START(
      "retries or stops",
      "If the pipeline has run before, Millrace tries again by itself, with growing pauses. At its first start, or if a new process cannot read the resume position, the pipeline stops, unless the refused login comes from a file."),
  REFUSES("refuses", "The command ends and has changed nothing."),
  REPORTS("finding", "`millrace check` or `millrace copy` reports it.");

  private final String label;
  private final String sentence;

  Reaction(String label, String sentence) {
    this.label = label;
    this.sentence = sentence;
  }

  /** The reaction in a few words, for lists. */
  public String label() {
    return label;
  }

  public String sentence() {
    return sentence;
  }

  /** Whether a retry can succeed only after a person has acted. */
  public boolean needsPerson() {
    return this == AWAITS_PERSON || this == STOPS_AT_FIRST_START;
  }
}
