package dev.millrace.targets.iceberg.storage;

import dev.millrace.targets.iceberg.settings.CatalogSettings;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.exceptions.NotFoundException;
import org.apache.iceberg.io.DelegateFileIO;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.PositionOutputStream;
import org.apache.iceberg.io.SeekableInputStream;

/**
 * Files on this machine, without Hadoop. A closed file is on disk, so a commit survives a power
 * failure.
 */
public class LocalFiles implements DelegateFileIO {
  private static Path path(String location) {
    if (!location.startsWith("file:") && !location.startsWith("/")) {
      throw new IllegalArgumentException(
          "%s is not a local file, but `sink.warehouse` is a folder".formatted(location));
    }
    return Path.of(location.replaceFirst("^file:(//)?", ""));
  }

  @Override
  public InputFile newInputFile(String location) {
    return new LocalFile(location);
  }

  @Override
  public OutputFile newOutputFile(String location) {
    return new LocalFile(location);
  }

  @Override
  public Map<String, String> properties() {
    return Map.of();
  }

  @Override
  public void deleteFile(String location) {
    Unchecked.get(() -> Files.deleteIfExists(path(location)));
  }

  /** Without this, the library deletes on its default pool: see {@code CallingThread}. */
  @Override
  public void deleteFiles(Iterable<String> locations) {
    locations.forEach(this::deleteFile);
  }

  @Override
  public Iterable<FileInfo> listPrefix(String folder) {
    return below(folder).stream()
        .map(Path::toFile)
        .filter(File::isFile)
        .map(file -> new FileInfo(CatalogSettings.FILE + file, file.length(), file.lastModified()))
        .toList();
  }

  @Override
  public void deletePrefix(String folder) {
    below(folder).reversed().forEach(it -> deleteFile(it.toString()));
  }

  private static List<Path> below(String folder) {
    if (!Files.exists(path(folder))) {
      return List.of();
    }
    return Unchecked.get(() -> {
      try (Stream<Path> all = Files.walk(path(folder))) {
        return all.toList();
      }
    });
  }

  /** Unlike Iceberg's own local files, it keeps the scheme in its location, which readers need. */
  private record LocalFile(String location) implements InputFile, OutputFile {
    @Override
    public long getLength() {
      return existing().length();
    }

    @Override
    public SeekableInputStream newStream() {
      File file = existing();
      try {
        return org.apache.iceberg.Files.localInput(file).newStream();
      } catch (NotFoundException e) {
        // The file exists, so the cause can pass, such as too many open files.
        throw new UncheckedIOException(new IOException(e));
      }
    }

    private File existing() {
      if (Files.notExists(path(location))) {
        throw new NotFoundException("file %s does not exist", location);
      }
      return path(location).toFile();
    }

    @Override
    public boolean exists() {
      return Files.exists(path(location));
    }

    @Override
    public PositionOutputStream create() {
      if (exists()) {
        throw new AlreadyExistsException("file %s exists", location);
      }
      return createOrOverwrite();
    }

    @Override
    public PositionOutputStream createOrOverwrite() {
      return Unchecked.get(() -> new DurableStream(path(location)));
    }

    @Override
    public InputFile toInputFile() {
      return this;
    }
  }

  private static final class DurableStream extends PositionOutputStream {
    private final Path folder;
    private final FileOutputStream file;
    private final OutputStream buffer;
    private long position;
    private boolean closed;

    DurableStream(Path path) throws IOException {
      folder = Files.createDirectories(Objects.requireNonNull(path.getParent()));
      file = new FileOutputStream(path.toFile());
      buffer = new BufferedOutputStream(file);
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
      if (closed) {
        return;
      }
      closed = true;
      try (file;
          FileChannel directory = FileChannel.open(folder)) {
        buffer.flush();
        file.getFD().sync();
        directory.force(true);
      }
    }
  }
}
