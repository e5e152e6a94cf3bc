package dev.millrace.source;

import dev.millrace.model.Batch;
import dev.millrace.model.Failure;
import dev.millrace.model.Landmark;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Position;
import java.time.Duration;
import java.util.Optional;
import java.util.function.DoubleSupplier;

/**
 * An open change stream. One thread uses it, but any thread may call {@link #close}, which makes a
 * waiting {@link #poll} fail. After an error, the engine closes it and opens a new one.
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

  /** The pause between two scans, if this source has no changes and is read again and again. */
  default Optional<Duration> scanEvery() {
    return Optional.empty();
  }

  /** Whether its batches have {@linkplain Batch#ofViews rows of views} instead of events. */
  default boolean isOfViews() {
    return false;
  }

  /**
   * Whether the source cannot report what has changed since the checkpoint that it was opened with.
   * That is no error, but all collections need a new snapshot.
   */
  default boolean skipsChanges() {
    return false;
  }

  /**
   * Looks for the newest write from before this stream was opened, which a snapshot or a lookup may
   * read before, or without, its event. Called at most once, before the first {@link #poll}.
   *
   * @param floor writes before this cluster time are not needed
   * @return empty if the source cannot notice a restore
   */
  default Optional<Landmark> landmark(long floor) {
    return Optional.empty();
  }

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

  /**
   * Asks the source to keep its replies and other buffers smaller while memory is short. Called
   * once, before the first {@link #poll}.
   *
   * @param fraction the part of their full size that buffers may have now: above 0, at most 1
   */
  default void limitMemory(DoubleSupplier fraction) {}

  /**
   * Sets a callback that the source must run before it reads a document that exceeds its buffers.
   * The callback blocks while other pipelines hold such documents. Called once, before the first
   * {@link #poll}.
   */
  default void beforeLargeDocument(Runnable awaitRoom) {}

  /**
   * How far the stream's position can lag {@link Batch#sourceTime} even though all changes were
   * read. The default suits a sharded cluster, which waits until each idle shard has advanced its
   * time.
   */
  default Duration idleDelay() {
    return Duration.ofSeconds(20);
  }

  /**
   * Returns an error to display if a running request has waited longer than a healthy server needs
   * to answer; otherwise empty. Thread-safe.
   */
  default Optional<Failure> silence() {
    return Optional.empty();
  }

  @Override
  void close();
}
