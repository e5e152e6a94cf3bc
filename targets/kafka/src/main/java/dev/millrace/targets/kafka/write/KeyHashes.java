package dev.millrace.targets.kafka.write;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/**
 * A set of keys, stored as hashes of eight bytes. Add all keys before the first lookup, which sorts
 * them. With ten million keys, about one lookup in 10^12 is a false positive.
 */
final class KeyHashes {
  private static final int INITIAL_CAPACITY = 1_024;

  private final MessageDigest digest;
  private long[] hashes = new long[INITIAL_CAPACITY];
  private int size;
  private boolean isSorted;

  KeyHashes() {
    try {
      this.digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  long hash(byte[] key) {
    return ByteBuffer.wrap(digest.digest(key)).getLong();
  }

  void add(long hash) {
    if (size == hashes.length) {
      hashes = Arrays.copyOf(hashes, 2 * size);
    }
    hashes[size++] = hash;
    isSorted = false;
  }

  boolean has(long hash) {
    if (!isSorted) {
      Arrays.sort(hashes, 0, size);
      isSorted = true;
    }
    return Arrays.binarySearch(hashes, 0, size, hash) >= 0;
  }
}
