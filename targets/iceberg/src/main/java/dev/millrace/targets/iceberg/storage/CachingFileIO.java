package dev.millrace.targets.iceberg.storage;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.iceberg.inmemory.InMemoryInputFile;
import org.apache.iceberg.io.DelegateFileIO;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.IOUtil;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.PositionOutputStream;
import org.apache.iceberg.io.SeekableInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Spares a writer the downloads of small files that it has seen. Manifests and their lists stay in
 * the cache, because each commit reads them several times. A new data file stays until the index
 * has read it. Other small files take one request, instead of one for each seek.
 */
public record CachingFileIO(DelegateFileIO inner, FileCache cache) implements DelegateFileIO {
  private static final int SMALL_BYTES = 1 << 20;

  /** Larger data files would push the manifests out of the cache. */
  private static final int CACHED_DATA_BYTES = 128 << 10;

  public static FileIO around(FileIO storage, FileCache cache) {
    return storage instanceof DelegateFileIO it ? new CachingFileIO(it, cache) : storage;
  }

  private static boolean isManifest(String location) {
    return location.endsWith(".avro");
  }

  @Override
  public InputFile newInputFile(String location) {
    return new Input(inner.newInputFile(location), cache);
  }

  @Override
  public InputFile newInputFile(String location, long length) {
    return new Input(inner.newInputFile(location, length), cache);
  }

  @Override
  public OutputFile newOutputFile(String location) {
    return new Output(inner.newOutputFile(location), cache);
  }

  @Override
  public Iterable<FileInfo> listPrefix(String prefix) {
    return inner.listPrefix(prefix);
  }

  @Override
  public void deleteFile(String location) {
    cache.take(location);
    inner.deleteFile(location);
  }

  @Override
  public void deleteFiles(Iterable<String> locations) {
    locations.forEach(cache::take);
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

  private record Input(InputFile stored, FileCache cache) implements InputFile {
    @Override
    public SeekableInputStream newStream() {
      byte[] content = cache.take(location());
      if (content == null) {
        long length = stored.getLength();
        if (length > SMALL_BYTES) {
          return stored.newStream();
        }
        content = download((int) length);
      }
      if (isManifest(location())) {
        cache.put(location(), content);
      }
      return new InMemoryInputFile(location(), content).newStream();
    }

    private byte[] download(int length) {
      return Unchecked.get(() -> {
        try (SeekableInputStream in = stored.newStream()) {
          byte[] content = new byte[length];
          IOUtil.readFully(in, content, 0, length);
          return content;
        }
      });
    }

    @Override
    public long getLength() {
      byte[] content = cache.get(location());
      return content == null ? stored.getLength() : content.length;
    }

    @Override
    public String location() {
      return stored.location();
    }

    @Override
    public boolean exists() {
      return stored.exists();
    }

    /** Parquet names the file by this text in its error messages. */
    @Override
    public String toString() {
      return location();
    }
  }

  private record Output(OutputFile stored, FileCache cache) implements OutputFile {
    /** Each name has a random part, so a request to see whether it is free would be wasted. */
    @Override
    public PositionOutputStream create() {
      return createOrOverwrite();
    }

    @Override
    public PositionOutputStream createOrOverwrite() {
      return new CopyingStream(
          stored.createOrOverwrite(),
          isManifest(location()) ? SMALL_BYTES : CACHED_DATA_BYTES,
          content -> cache.put(location(), content));
    }

    @Override
    public String location() {
      return stored.location();
    }

    @Override
    public InputFile toInputFile() {
      return new Input(stored.toInputFile(), cache);
    }
  }

  /** Passes on a copy of the file when it is stored, unless it exceeds the limit. */
  private static final class CopyingStream extends PositionOutputStream {
    private final PositionOutputStream out;
    private final int limit;
    private final Consumer<byte[]> whenStored;
    private @Nullable ByteArrayOutputStream copy = new ByteArrayOutputStream();

    CopyingStream(PositionOutputStream out, int limit, Consumer<byte[]> whenStored) {
      this.out = out;
      this.limit = limit;
      this.whenStored = whenStored;
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      out.write(bytes, offset, length);
      if (copy != null && length <= limit - copy.size()) {
        copy.write(bytes, offset, length);
      } else {
        copy = null;
      }
    }

    @Override
    public long getPos() throws IOException {
      return out.getPos();
    }

    @Override
    public void close() throws IOException {
      // A second close succeeds even if the first has failed.
      ByteArrayOutputStream complete = copy;
      copy = null;
      out.close();
      if (complete != null) {
        whenStored.accept(complete.toByteArray());
      }
    }
  }
}
