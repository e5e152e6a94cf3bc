package dev.millrace.targets.iceberg.writer;

import dev.millrace.table.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * The rows of one table in the {@link SpillFile}. A write buffer joins small additions, so that
 * reading them back takes few seeks.
 */
final class SpilledRows {
  private final List<SpillFile.Part> parts = new ArrayList<>();
  private ByteBuffer unwritten = ByteBuffer.allocate(0);

  /** Returns false, and keeps only the earlier rows, if the disk cannot take these. */
  boolean add(SpillFile file, Map<String, Row.Put> rows) {
    ByteBuffer encoded = file.encode(rows);
    if (encoded.remaining() <= unwritten.remaining()) {
      unwritten.put(encoded);
      return true;
    }
    Optional<SpillFile.Part> part = file.write(unwritten.duplicate().flip(), encoded);
    if (part.isPresent()) {
      unwritten = parts.isEmpty() ? file.newBuffer() : unwritten.clear();
      parts.add(part.get());
    }
    return part.isPresent();
  }

  boolean isEmpty() {
    return parts.isEmpty();
  }

  boolean hasWriteBuffer() {
    return unwritten.capacity() > 0;
  }

  /** Visits the rows in the order in which they were added. */
  void forEach(BiConsumer<String, Row.Put> visitor) {
    parts.forEach(part -> part.read(visitor));
    RowCodec.decode(unwritten.duplicate().flip(), visitor);
  }
}
