package dev.millrace.source.mongo.connection;

import com.github.luben.zstd.Zstd;
import com.mongodb.MongoCompressor;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xerial.snappy.Snappy;

/**
 * Removes the compressors of a URI whose native library does not load on this machine. The
 * connection then uses the next one in the list, or none.
 */
final class Compressors {
  private static final Logger LOG = LoggerFactory.getLogger(Compressors.class);
  private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

  private Compressors() {}

  static List<MongoCompressor> available(List<MongoCompressor> wanted) {
    return wanted.stream().filter(Compressors::loads).toList();
  }

  private static boolean loads(MongoCompressor compressor) {
    String name = compressor.getName().toLowerCase(Locale.ROOT);
    try {
      return switch (name) {
        case "zstd" -> Zstd.compressBound(1) > 0;
        case "snappy" -> Snappy.maxCompressedLength(1) > 0;
        default -> true;
      };
    } catch (LinkageError | RuntimeException e) {
      if (REPORTED.add(name)) {
        LOG.info(
            "compressor {} of the MongoDB URI is not available on this machine ({}); Millrace connects without it",
            name,
            e.toString());
      }
      return false;
    }
  }
}
