package dev.millrace.source;

/**
 * How fast snapshots and comparisons may read the source. If both limits are set, both apply.
 *
 * @param documentsPerSecond 0 for no limit
 * @param bytesPerSecond 0 for no limit
 */
public record ScanLimit(long documentsPerSecond, long bytesPerSecond) {
  public static final ScanLimit NONE = new ScanLimit(0, 0);

  /**
   * @throws IllegalArgumentException if a limit is negative
   */
  public ScanLimit {
    if (documentsPerSecond < 0 || bytesPerSecond < 0) {
      throw new IllegalArgumentException("a limit cannot be negative; 0 means no limit");
    }
  }

  public boolean isNone() {
    return equals(NONE);
  }
}
