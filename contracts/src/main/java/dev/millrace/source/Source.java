package dev.millrace.source;

import dev.millrace.model.Batch;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Position;
import dev.millrace.source.parts.SourceParts;

/**
 * An open change stream. One thread uses it, but any thread may call {@link #close}, which makes a
 * waiting {@link #poll} fail. After an error, the engine closes it and opens a new one.
 *
 * <p>No method has a default, so a wrapper cannot forget one.
 */
public interface Source extends AutoCloseable {
  /** The start position. {@link #poll} returns all changes after it, in order. */
  Position opened();

  /** The id of the source deployment; empty if it cannot be read. */
  String deployment();

  /**
   * A fingerprint of what the stream follows, which the checkpoint stores. If documents are
   * filtered or altered, it begins with a fingerprint of those rules and a space. The rest names
   * the collections, and has no space before its first slash.
   */
  String scope();

  /** The source's constants. Thread-safe. */
  SourceTraits traits();

  /**
   * The source's optional abilities, which are the same in each call. Thread-safe; must not block.
   */
  SourceParts parts();

  /**
   * Returns the next changes. If none arrive in time, it returns an empty batch, whose position may
   * still have advanced.
   *
   * @param waitMillis the longest wait; only a change ends it early
   * @throws MillraceException if the stream cannot continue
   */
  Batch poll(long waitMillis);

  /**
   * Keeps the cursor alive. Call it at least once a second while not polling; it contacts the
   * server only when necessary.
   *
   * @throws MillraceException as {@link #poll}
   */
  void keepAlive();

  @Override
  void close();
}
