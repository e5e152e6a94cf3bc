package dev.millrace.targets.kafka.verify;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.MVStoreException;
import org.h2.mvstore.type.StringDataType;
import org.jspecify.annotations.Nullable;

/**
 * Stores a hash of the last record of each key in each partition, sorted by key. It uses a
 * temporary file, because a topic can have more keys than fit in the heap. Not thread-safe.
 */
final class RecordHashes implements AutoCloseable {
  private static final int HASH_BYTES = 15;
  private static final int CACHE_MEBIBYTES = 16;

  private final MessageDigest sha256 = sha256();
  private final MVStore store;

  /**
   * Each value lists {@code partition=hash} pairs, separated by spaces. Most keys have only one.
   */
  private final MVMap<String, String> hashes;

  /** The keys whose newest record in the topic was written by another pipeline. */
  private final MVMap<String, Boolean> foreign;

  private int sections;

  RecordHashes() {
    try {
      Path file = Files.createTempFile("millrace-verify-", ".keys");
      store = new MVStore.Builder().fileName(file.toString()).cacheSize(CACHE_MEBIBYTES).open();
      // Delete the open file now, so that a crash leaves nothing behind. Windows does not allow it.
      if (!file.toFile().delete()) {
        file.toFile().deleteOnExit();
      }
    } catch (IOException | MVStoreException e) {
      throw fileError(e);
    }
    // Nothing has to survive a crash, so the space of old pages can be used again at once.
    store.setRetentionTime(0);
    foreign = store.openMap("foreign");
    hashes =
        store.openMap(
            "hashes",
            new MVMap.Builder<String, String>()
                .keyType(StringDataType.INSTANCE)
                .valueType(StringDataType.INSTANCE));
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /** Returns a new key prefix that does not overlap with any other. */
  String newSection() {
    return sections++ + ":";
  }

  String hash(byte[] value, int length) {
    sha256.update(value, 0, length);
    return Base64.getEncoder().encodeToString(Arrays.copyOf(sha256.digest(), HASH_BYTES));
  }

  /**
   * Applies the next record of a partition.
   *
   * @param value null for a tombstone
   */
  void apply(String key, int partition, byte @Nullable [] value, boolean isForeign) {
    String partitionPrefix = partition + "=";
    List<String> entries = new ArrayList<>(entries(key));
    entries.removeIf(entry -> entry.startsWith(partitionPrefix));
    if (value != null) {
      entries.add(partitionPrefix + hash(value, value.length));
    }
    try {
      if (isForeign) {
        foreign.put(key, true);
      } else {
        foreign.remove(key);
      }
      if (entries.isEmpty()) {
        hashes.remove(key);
      } else {
        hashes.put(key, String.join(" ", entries));
      }
    } catch (MVStoreException e) {
      throw fileError(e);
    }
  }

  private List<String> entries(String key) {
    try {
      String all = hashes.get(key);
      return all == null ? List.of() : List.of(all.split(" "));
    } catch (MVStoreException e) {
      throw fileError(e);
    }
  }

  /**
   * Returns the hash of the key's value. If partitions have different values for the key, returns
   * all their hashes joined, so that {@code verify} reports a difference.
   */
  Optional<String> find(String key) {
    return Optional.of(
            entries(key).stream()
                .map(entry -> entry.substring(entry.indexOf('=') + 1))
                .distinct()
                .collect(Collectors.joining(" ")))
        .filter(hash -> !hash.isEmpty());
  }

  /**
   * Lists the keys that have this prefix, with the prefix removed. It leaves out those of other
   * pipelines, which a repair would delete as extra.
   *
   * @param after null to begin with the first key
   */
  List<String> keys(String prefix, @Nullable String after, int limit) {
    List<String> keys = new ArrayList<>();
    try {
      Iterator<String> all = hashes.keyIterator(after == null ? prefix : prefix + after + '\0');
      while (keys.size() < limit && all.hasNext()) {
        String key = all.next();
        if (!key.startsWith(prefix)) {
          break;
        }
        if (!foreign.containsKey(key)) {
          keys.add(key.substring(prefix.length()));
        }
      }
    } catch (MVStoreException e) {
      throw fileError(e);
    }
    return keys;
  }

  private static MillraceException fileError(Exception cause) {
    return Failure.transientFailure(
        "MR-KAFKA-VERIFY-FILE",
        "Millrace cannot keep the keys of the topics in a temporary file in %s: %s. Free space there, or choose another folder: JAVA_OPTS=-Djava.io.tmpdir=FOLDER"
            .formatted(System.getProperty("java.io.tmpdir"), cause.getMessage()),
        cause);
  }

  @Override
  public void close() {
    store.closeImmediately();
  }
}
