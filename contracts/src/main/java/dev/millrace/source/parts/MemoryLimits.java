package dev.millrace.source.parts;

import java.util.function.DoubleSupplier;

/**
 * Lets a source share the heap with other pipelines. Each method is called once, before the first
 * poll.
 */
public interface MemoryLimits {
  /**
   * Asks the source to keep its replies and other buffers smaller while memory is short.
   *
   * @param fraction the part of their full size that buffers may have now: above 0, at most 1
   */
  void limitMemory(DoubleSupplier fraction);

  /**
   * Sets a callback that the source must run before it reads a document that exceeds its buffers.
   * The callback blocks while other pipelines hold such documents.
   */
  void beforeLargeDocument(Runnable awaitRoom);
}
