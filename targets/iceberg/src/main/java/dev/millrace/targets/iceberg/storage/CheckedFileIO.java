package dev.millrace.targets.iceberg.storage;

import java.io.IOException;
import java.util.Map;
import org.apache.iceberg.io.DelegateFileIO;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.SeekableInputStream;

/**
 * Reports the progress of work on files, and fails a download that ends early. Avro would take that
 * for the end of a manifest, whose remaining files would then look unused.
 */
public record CheckedFileIO(DelegateFileIO inner, Runnable progress) implements DelegateFileIO {

  /** Wraps the storage, unless it is a custom {@code io-impl} that is no {@link DelegateFileIO}. */
  public static FileIO around(FileIO storage, Runnable progress) {
    return storage instanceof DelegateFileIO it ? new CheckedFileIO(it, progress) : storage;
  }

  @Override
  public InputFile newInputFile(String location) {
    return new CheckedFile(inner.newInputFile(location), progress);
  }

  @Override
  public InputFile newInputFile(String location, long length) {
    return new CheckedFile(inner.newInputFile(location, length), progress);
  }

  @Override
  public OutputFile newOutputFile(String location) {
    progress.run();
    return inner.newOutputFile(location);
  }

  @Override
  public Iterable<FileInfo> listPrefix(String prefix) {
    return inner.listPrefix(prefix);
  }

  @Override
  public void deleteFile(String location) {
    inner.deleteFile(location);
  }

  @Override
  public void deleteFiles(Iterable<String> locations) {
    inner.deleteFiles(locations);
  }

  @Override
  public void deletePrefix(String prefix) {
    inner.deletePrefix(prefix);
  }

  @Override
  public Map<String, String> properties() {
    return inner.properties();
  }

  private record CheckedFile(InputFile inner, Runnable progress) implements InputFile {
    @Override
    public SeekableInputStream newStream() {
      return new CheckedStream(inner, progress);
    }

    @Override
    public long getLength() {
      return inner.getLength();
    }

    @Override
    public String location() {
      return inner.location();
    }

    @Override
    public boolean exists() {
      return inner.exists();
    }

    /** Parquet names the file by this text in its error messages. */
    @Override
    public String toString() {
      return location();
    }
  }

  private static final class CheckedStream extends SeekableInputStream {
    private final InputFile file;
    private final SeekableInputStream inner;
    private final Runnable progress;

    CheckedStream(InputFile file, Runnable progress) {
      this.file = file;
      this.inner = file.newStream();
      this.progress = progress;
    }

    @Override
    public int read() throws IOException {
      return checked(inner.read());
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      progress.run();
      return checked(inner.read(bytes, offset, length));
    }

    private int checked(int result) throws IOException {
      if (result < 0 && getPos() < file.getLength()) {
        throw new ShortFileException(
            "file %s ends after %d of %d bytes"
                .formatted(file.location(), getPos(), file.getLength()));
      }
      return result;
    }

    @Override
    public long getPos() throws IOException {
      return inner.getPos();
    }

    @Override
    public void seek(long position) throws IOException {
      inner.seek(position);
    }

    @Override
    public void close() throws IOException {
      inner.close();
    }
  }

  /** The connection has broken, or the file is damaged. */
  public static final class ShortFileException extends IOException {
    ShortFileException(String message) {
      super(message);
    }
  }
}
