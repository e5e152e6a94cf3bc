package dev.millrace.targets.sqlite;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteJDBCLoader;
import org.sqlite.util.LibraryLoaderUtil;

/**
 * Keeps SQLite's native library in the cache folder that the launcher names. Otherwise the driver
 * unpacks it into the temporary folder at each start, which takes a tenth of the start, and leaves
 * it there if the process is killed.
 */
final class SqliteLibrary {
  private static final Logger LOG = LoggerFactory.getLogger(SqliteLibrary.class);
  private static final String DRIVER_LOOKS_IN = "org.sqlite.lib.path";

  private SqliteLibrary() {}

  /**
   * Points the driver to the cached library, unless there is no cache folder or the driver already
   * has a path. Has an effect only before the first connection of the process.
   */
  static void useCached() {
    String cache = System.getProperty("millrace.cache");
    if (cache == null || System.getProperty(DRIVER_LOOKS_IN) != null) {
      return;
    }
    try {
      System.setProperty(DRIVER_LOOKS_IN, unpacked(Path.of(cache)).toString());
    } catch (IOException | InvalidPathException e) {
      LOG.debug("cannot keep SQLite's library in {}; the driver unpacks it by itself", cache, e);
    }
  }

  /** The folder in the cache that has the library; unpacks it if it is not there yet. */
  static Path unpacked(Path cache) throws IOException {
    // The folder's name includes the platform, because different machines can share a home folder.
    String resources = LibraryLoaderUtil.getNativeLibResourcePath();
    String platform = resources.substring(resources.indexOf("/native/")).replace('/', '-');
    Path folder = cache.resolve("sqlite-" + SQLiteJDBCLoader.getVersion() + platform);
    Path library = folder.resolve(LibraryLoaderUtil.getNativeLibName());
    if (!Files.exists(library)) {
      // Write a temporary file and move it atomically, so that no process finds a partial library,
      // even after a power failure.
      Path part = Files.createTempFile(Files.createDirectories(folder), "unpacking-", "");
      try {
        Files.write(part, read(resources + "/" + library.getFileName()), StandardOpenOption.DSYNC);
        part.toFile().setExecutable(true);
        Files.move(part, library, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(part);
      }
    }
    // The file may belong to another user, or be on a file system that is mounted with noexec.
    if (!Files.isReadable(library) || !Files.isExecutable(library)) {
      throw new AccessDeniedException(library.toString());
    }
    return folder;
  }

  private static byte[] read(String resource) throws IOException {
    try (InputStream packed = SQLiteJDBCLoader.class.getResourceAsStream(resource)) {
      if (packed == null) {
        throw new NoSuchFileException(resource);
      }
      return packed.readAllBytes();
    }
  }
}
