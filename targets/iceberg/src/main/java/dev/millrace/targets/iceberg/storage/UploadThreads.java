package dev.millrace.targets.iceberg.storage;

import java.lang.reflect.Field;
import java.util.Map;
import java.util.concurrent.Executors;
import org.apache.iceberg.aws.s3.S3FileIOProperties;
import org.apache.iceberg.util.PropertyUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the library threads for the parts of large files in S3. Those that it would create reject
 * all work after a signal, so a stop could not complete its files. The library has no setting for
 * this.
 */
public final class UploadThreads {
  private static final Logger LOG = LoggerFactory.getLogger(UploadThreads.class);

  private UploadThreads() {}

  /** As in the library, the first catalog of the process decides their number. */
  public static synchronized void install(Map<String, String> properties) {
    try {
      Field pool =
          Class.forName("org.apache.iceberg.aws.s3.S3OutputStream")
              .getDeclaredField("executorService");
      pool.setAccessible(true);
      if (pool.get(null) == null) {
        int threads =
            PropertyUtil.propertyAsInt(
                properties,
                S3FileIOProperties.MULTIPART_UPLOAD_THREADS,
                Runtime.getRuntime().availableProcessors());
        pool.set(
            null,
            Executors.newFixedThreadPool(
                threads,
                Thread.ofPlatform().daemon().name("millrace-iceberg-upload-", 0).factory()));
      }
    } catch (ReflectiveOperationException e) {
      LOG.debug("a stop will leave the changes in large files to the next start", e);
    }
  }
}
