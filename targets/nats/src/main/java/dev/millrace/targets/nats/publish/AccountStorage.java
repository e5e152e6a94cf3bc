package dev.millrace.targets.nats.publish;

import dev.millrace.model.MillraceException;
import dev.millrace.targets.nats.stream.StreamAdmin;
import dev.millrace.targets.nats.stream.StreamView;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Estimates whether the NATS account has room for a batch. The fuller the account is, the more
 * often this class asks the server for the free storage. Other publishers and a changed limit can
 * make the estimate wrong.
 */
public final class AccountStorage {
  private static final long UNLIMITED = Long.MAX_VALUE;

  /**
   * The free storage divided by this number is what Millrace may publish before it asks the server
   * again. It cannot count on all free storage, because other streams of the account grow too.
   */
  private static final int BUDGET_DIVISOR = 8;

  private static final Duration REFRESH_IF_LIMITED = Duration.ofSeconds(1);
  private static final Duration REFRESH_IF_UNLIMITED = Duration.ofMinutes(1);
  private static final BsonInt32 NO_LIMIT = new BsonInt32(-1);
  private static final Logger LOG = LoggerFactory.getLogger(AccountStorage.class);

  private final LongSupplier freeBytes;

  /** The bytes that may still be published before the server is asked again. */
  private long budget;

  /** The {@code System.nanoTime()} at which the budget expires, even if it is not used up. */
  private long validUntilNanos;

  private AccountStorage(LongSupplier freeBytes) {
    this.freeBytes = freeBytes;
    queryFreeBytes();
  }

  /**
   * Creates the estimate for a stream. An estimate is needed only for a stream in which the server
   * may store just a part of an atomic batch when the account runs out of storage. For other
   * streams, and if the NATS user may not read the account's limits, every batch counts as fitting.
   */
  public static AccountStorage of(StreamAdmin admin, StreamView stream) {
    return stream.mayStorePartOfBatch() && admin.mayReadAccount()
        ? new AccountStorage(() -> freeBytes(admin, stream))
        : new AccountStorage(() -> UNLIMITED);
  }

  /**
   * Counts these bytes as used, and returns whether they fit. Call it only while no published
   * message awaits its acknowledgement: it may query the server on the same connection, and would
   * then consume that acknowledgement.
   */
  boolean reserve(long bytes) {
    boolean fits =
        (bytes <= budget && System.nanoTime() - validUntilNanos < 0) || bytes <= queryFreeBytes();
    use(bytes);
    return fits;
  }

  /**
   * Counts bytes as used without checking that they fit, as for messages outside atomic batches.
   */
  void use(long bytes) {
    budget -= bytes;
  }

  /** Makes the next {@link #reserve} ask the server. */
  void invalidate() {
    budget = 0;
  }

  private long queryFreeBytes() {
    long free = freeBytes.getAsLong();
    budget = free / BUDGET_DIVISOR;
    validUntilNanos =
        System.nanoTime()
            + (free == UNLIMITED ? REFRESH_IF_UNLIMITED : REFRESH_IF_LIMITED).toNanos();
    return free;
  }

  private static long freeBytes(StreamAdmin admin, StreamView stream) {
    BsonDocument account;
    try {
      account = admin.account(/* replicas= */ 1);
    } catch (MillraceException e) {
      // Assume that there is room, instead of failing. Reading the limits needs a cluster leader,
      // but publishing to the stream does not, and so may still work.
      LOG.debug("cannot read the limits of the NATS account", e);
      return UNLIMITED;
    }
    String kind = stream.isInFiles() ? "storage" : "memory";
    long limit =
        account
            .getDocument("limits", new BsonDocument())
            .getNumber("max_" + kind, NO_LIMIT)
            .longValue();
    return limit < 0 ? UNLIMITED : limit - account.getNumber(kind).longValue();
  }
}
