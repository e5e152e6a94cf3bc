package dev.millrace.targets.iceberg.writer;

import dev.millrace.model.Failure;
import dev.millrace.table.Row;
import dev.millrace.targets.iceberg.storage.Unchecked;
import dev.millrace.targets.iceberg.table.DataFileSequence;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A local file for rows that wait for their commit. With hundreds of busy tables, the heap holds
 * only a few dozen rows of each, which would make tiny data files. On Unix the open file has no
 * name, so even a crash leaves no documents in the folder. One thread writes, and any may read.
 */
final class SpillFile implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SpillFile.class);

  /** Enough for the default {@code commit_size}: a row has its values twice. */
  private static final long MAX_BYTES = 3L << 29;

  private static final int WRITE_BUFFER_BYTES = 32 << 10;

  private final Path folder;
  private RowCodec codec = new RowCodec();
  private long bufferBytes;
  private @Nullable FileChannel channel;
  private long room = MAX_BYTES;

  /** Some rows. They can be read until the file is closed. */
  record Part(FileChannel channel, long position, int length) {
    void read(BiConsumer<String, Row.Put> rows) {
      ByteBuffer bytes = ByteBuffer.allocate(length);
      try {
        while (bytes.hasRemaining()) {
          if (channel.read(bytes, position + bytes.position()) < 0) {
            throw new EOFException();
          }
        }
      } catch (IOException e) {
        throw Failure.transientFailure(
            "MR-ICEBERG-INDEX",
            "cannot read the waiting rows from `sink.index_folder`: %s. Millrace reads them from MongoDB again"
                .formatted(e),
            e);
      }
      RowCodec.decode(bytes.flip(), rows);
    }
  }

  SpillFile(Path folder) {
    this.folder = folder;
  }

  /** The result is valid until the next call. */
  ByteBuffer encode(Map<String, Row.Put> rows) {
    return codec.encode(rows);
  }

  /**
   * Returns a write buffer for one table. It has no capacity if such buffers fill half of the
   * memory for rows.
   */
  ByteBuffer newBuffer() {
    int capacity = bufferBytes < DataFileSequence.BUFFER_BYTES / 2 ? WRITE_BUFFER_BYTES : 0;
    bufferBytes += capacity;
    return ByteBuffer.allocate(capacity);
  }

  /** The memory of all write buffers since the file was opened. */
  long bufferBytes() {
    return bufferBytes;
  }

  /** Writes encoded rows as one part. Empty if the disk cannot take them. */
  Optional<Part> write(ByteBuffer older, ByteBuffer newer) {
    if (room <= 0) {
      return Optional.empty();
    }
    try {
      FileChannel file = open();

      Part part = new Part(file, file.position(), older.remaining() + newer.remaining());
      room -= part.length();
      while (newer.hasRemaining()) {
        file.write(new ByteBuffer[] {older, newer});
      }
      return Optional.of(part);
    } catch (IOException e) {
      LOG.debug("data files stay small, because {} cannot take waiting rows", folder, e);
      room = 0;
      return Optional.empty();
    }
  }

  private FileChannel open() throws IOException {
    if (channel == null) {
      // The index needs the disk too.
      room = Math.min(room, folder.toFile().getUsableSpace() / 2);
      channel =
          FileChannel.open(
              Files.createTempFile(folder, "rows-", null),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
    }
    return channel;
  }

  /** Frees the disk. The next write begins another file. */
  @Override
  public void close() {
    FileChannel open = channel;
    channel = null;
    room = MAX_BYTES;
    if (open != null) {
      codec = new RowCodec();
      bufferBytes = 0;
      Unchecked.close(open);
    }
  }
}
