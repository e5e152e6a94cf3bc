package dev.millrace.model;

/**
 * The number of a period of leadership. The checkpoint store has this counter, and each instance
 * that starts the pipeline increments it. It never decreases. Every write of state includes the
 * term, so the writes of a former leader are rejected even before it notices the takeover.
 */
public record Term(long number) implements Comparable<Term> {
  /** The term before the first leader. State that a user or another program wrote has this term. */
  public static final Term NONE = new Term(0);

  public Term next() {
    return new Term(number + 1);
  }

  @Override
  public int compareTo(Term other) {
    return Long.compare(number, other.number);
  }

  @Override
  public String toString() {
    return Long.toString(number);
  }
}
