package dev.millrace.embedded;

/** Changes in the order in which they happened. Any thread may iterate over a batch, repeatedly. */
public interface ChangeBatch extends Iterable<ChangeEvent> {
  /** The number of changes. It can be 0 if the program stores the position itself. */
  int size();

  /**
   * The position after this batch: everything that {@link Replication.Builder#lastPosition} needs
   * to resume here, and nothing secret. It is text of some hundred characters, and grows with each
   * collection and while a snapshot runs. Do not change it or depend on its form.
   */
  String position();
}
