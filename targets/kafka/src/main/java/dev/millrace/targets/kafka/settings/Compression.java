package dev.millrace.targets.kafka.settings;

import java.util.Locale;

/** How the producer compresses batches. */
public enum Compression {
  NONE,
  GZIP,
  SNAPPY,
  LZ4,
  ZSTD;

  /** Returns the value for {@code compression.type}. */
  public String type() {
    return name().toLowerCase(Locale.ROOT);
  }
}
