package dev.millrace.views.remembered;

import dev.millrace.views.query.ViewMemory;
import dev.millrace.views.query.ViewMemory.Claim;
import java.nio.ByteBuffer;
import java.util.Map;
import org.h2.mvstore.SFChunk;
import org.h2.mvstore.SingleFileStore;
import org.h2.mvstore.WriteBuffer;

/** The file of a {@link ScratchFile}. Its buffers stay within the memory that they are given. */
final class ScratchStorage extends SingleFileStore {
  private static final int CACHE_MEGABYTES = 2;

  /** A write copies a whole page, so small ones suit keys that arrive in no order. */
  private static final int PAGE_BYTES = 4 << 10;

  /** A page takes about twice its stored size in the cache. */
  private static final int EXPANSION = 2;

  private static final int FIRST_WRITE_BYTES = 256 << 10;

  private final Claim cache;

  /** An upper bound, because the store reports only whole megabytes. */
  private long cachedBytes;

  ScratchStorage(ViewMemory memory) {
    super(Map.of("cacheSize", CACHE_MEGABYTES, "cacheConcurrency", 1, "pageSplitSize", PAGE_BYTES));
    cache = memory.claim(ViewMemory.Use.BUFFERS);
  }

  @Override
  public WriteBuffer getWriteBuffer() {
    return new WriteBuffer(FIRST_WRITE_BYTES);
  }

  /** Keeps none. The store would keep up to 4 MB for as long as the file is open. */
  @Override
  public void releaseWriteBuffer(WriteBuffer buffer) {}

  @Override
  public ByteBuffer readFully(SFChunk chunk, long position, int length) {
    countCached((long) EXPANSION * length);
    return super.readFully(chunk, position, length);
  }

  /** Call it for pages that were read or written. It empties a cache that does not fit. */
  void countCached(long bytes) {
    cachedBytes = Math.min(cachedBytes + bytes, (long) CACHE_MEGABYTES << 20);
    if (!cache.hold(cachedBytes)) {
      emptyCache();
    }
  }

  void emptyCache() {
    // The store has no other public way to empty it.
    setCacheSize(CACHE_MEGABYTES);
    cachedBytes = 0;
    cache.hold(0);
  }

  /** Returns the size of the cache, which the caller counts until the file is used again. */
  long beginIdling() {
    cache.hold(0);
    return cachedBytes;
  }

  void releaseMemory() {
    cache.close();
  }
}
