package dev.millrace.targets.iceberg.storage;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.function.Supplier;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.PositionOutputStream;

/**
 * Collects a file on the local disk, and uploads it when it is closed. The streams of Google and
 * Azure keep the keys with which they began, and a data file can be open for longer than those
 * last.
 *
 * @param destination returns the file with the present keys
 */
record StagedOutputFile(String location, Supplier<OutputFile> destination) implements OutputFile {
  @Override
  public PositionOutputStream create() {
    return Unchecked.get(() -> new StagedStream(() -> destination.get().create()));
  }

  @Override
  public PositionOutputStream createOrOverwrite() {
    return Unchecked.get(() -> new StagedStream(() -> destination.get().createOrOverwrite()));
  }

  @Override
  public InputFile toInputFile() {
    return destination.get().toInputFile();
  }

  private static final class StagedStream extends PositionOutputStream {
    private final Supplier<OutputStream> upload;
    private final FileChannel file;
    private final OutputStream buffer;
    private long position;
    private boolean uploaded;

    StagedStream(Supplier<OutputStream> upload) throws IOException {
      this.upload = upload;
      this.file =
          FileChannel.open(
              Files.createTempFile("millrace-iceberg-", ""),
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              StandardOpenOption.DELETE_ON_CLOSE);
      this.buffer = new BufferedOutputStream(Channels.newOutputStream(file));
    }

    @Override
    public long getPos() {
      return position;
    }

    @Override
    public void write(int b) throws IOException {
      buffer.write(b);
      position++;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      buffer.write(bytes, offset, length);
      position += length;
    }

    @Override
    public void close() throws IOException {
      if (file.isOpen()) {
        try (file;
            OutputStream out = upload.get()) {
          buffer.flush();
          Channels.newInputStream(file.position(0)).transferTo(out);
        }
      } else if (!uploaded) {
        throw new IOException("the upload has failed, or an interrupt has closed its local file");
      }
      uploaded = true;
    }
  }
}
