package dev.millrace.table;

import dev.millrace.model.Namespace;
import java.util.Map;
import java.util.Set;
import org.bson.BsonValue;

/**
 * Stores the results of comparisons ({@link Proof}s), and finds the documents that have changed
 * since, in the source or in the target. Collections are identified by their names in the source.
 * Not thread-safe.
 *
 * <p>A method throws {@link dev.millrace.model.MillraceException} if a server does not answer. If a
 * server refuses to show its history of changes, the method reports that to {@link Doubts}.
 */
public interface Proofs {
  /** Receives each collection whose proof cannot be used, so that it is compared completely. */
  @FunctionalInterface
  interface Doubts {
    /**
     * @param why a clause for messages, which follows "because" and names no collection
     */
    void add(Namespace collection, String why);
  }

  /** Receives changed documents, each perhaps many times. */
  @FunctionalInterface
  interface Changes {
    /** Returns whether the caller needs further changes of this collection. */
    boolean add(Namespace collection, BsonValue id);
  }

  Map<Namespace, Proof> read();

  /** Replaces the proofs of these collections. */
  void save(Map<Namespace, Proof> proofs);

  /**
   * Returns a mark of the present moment for each collection: after every acknowledged write, and
   * before every write that a later read may miss. A collection that gets no mark is reported to
   * {@code unusable}.
   */
  Map<Namespace, Proof.Mark> mark(Set<Namespace> collections, Doubts unusable);

  /**
   * Reports, for each collection of {@code from}, all documents that source or target has changed
   * between its marks in {@code from} and {@code to}. If they cannot be listed, it reports the
   * collection to {@code unusable}.
   *
   * @param to the result of one call of {@link #mark}
   */
  void changes(
      Map<Namespace, Proof.Mark> from,
      Map<Namespace, Proof.Mark> to,
      Changes changes,
      Doubts unusable);
}
