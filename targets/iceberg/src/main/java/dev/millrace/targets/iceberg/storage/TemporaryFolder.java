package dev.millrace.targets.iceberg.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * S3's client puts each upload into the temporary folder. A container with a read-only root has no
 * such folder.
 */
public final class TemporaryFolder {
  private static final Logger LOG = LoggerFactory.getLogger(TemporaryFolder.class);
  private static final String PROPERTY = "java.io.tmpdir";
  private static final Duration LEFTOVER_AGE = Duration.ofDays(1);

  private static volatile boolean isReplaced;

  private TemporaryFolder() {}

  /** It affects the whole process, and must precede the first use of that client. */
  public static synchronized void replaceIfReadOnly(Path indexFolder) {
    if (isWritable(Path.of(System.getProperty(PROPERTY)))) {
      return;
    }
    Path folder = indexFolder.resolve("tmp").toAbsolutePath();
    try {
      if (isWritable(Files.createDirectories(folder))) {
        System.setProperty(PROPERTY, folder.toString());
        isReplaced = true;
        removeLeftovers(folder);
      }
    } catch (IOException e) {
      // The check and the index report a folder that cannot be written to.
      LOG.debug("cannot prepare {} for temporary files", folder, e);
    }
  }

  public static boolean isReplaced() {
    return isReplaced;
  }

  private static boolean isWritable(Path folder) {
    return Files.isDirectory(folder) && Files.isWritable(folder);
  }

  /** Deletes the old temporary files of killed processes. The system does not clean this folder. */
  private static void removeLeftovers(Path folder) throws IOException {
    Instant limit = Instant.now().minus(LEFTOVER_AGE);
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.toList()) {
        if (file.getFileName().toString().matches("(sqlite|libzstd-jni|snappy|s3fileio)-.*")
            && Files.getLastModifiedTime(file).toInstant().isBefore(limit)) {
          Files.deleteIfExists(file);
        }
      }
    }
  }
}
