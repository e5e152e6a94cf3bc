package dev.millrace.source.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Chunk;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Span;
import dev.millrace.source.CopySource.Wanted;
import dev.millrace.source.ScanLimit;
import dev.millrace.source.SourceOpener;
import dev.millrace.testing.Forwarding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.bson.BsonInt32;
import org.bson.BsonValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The clock advances only while a read waits. */
class ScanLimiterTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private static final Span ALL = new Span(null, null, null);

  /** {@link System#nanoTime} can overflow. */
  private static final long START = Long.MAX_VALUE - 1_000_000_000;

  private final List<Integer> requests = new ArrayList<>();
  private long now = START;
  private long documentBytes = 100;
  private Runnable whileWaiting = () -> {};

  private ScanLimiter limiter(long documents, long bytes) {
    return new ScanLimiter(
        new ScanLimit(documents, bytes),
        () -> now,
        nanos -> {
          now += nanos;
          whileWaiting.run();
        });
  }

  private double seconds() {
    return (now - START) / 1e9;
  }

  private static void scan(CopySource source, int documents) {
    for (int left = documents; left > 0; ) {
      Chunk chunk = new Chunk(ORDERS, new UUID(0, 0), ALL, 1, true, Math.min(left, 5_000));
      left -= ((Outcome.Rows) source.read(chunk)).count();
    }
  }

  @ParameterizedTest
  @CsvSource({
    // documents a second, bytes a second, size, documents, seconds, largest request
    "0,    0,      100,     10000, 0,  5000",
    "1000, 0,      100,     10000, 10, 250",
    "0,    100000, 100,     10000, 10, 250",
    "1000, 50000,  100,     10000, 20, 125",
    "500,  100000, 100,     10000, 20, 125",
    "1,    0,      100,     11,    10, 1",
    "0,    100000, 1000000, 3,     20, 1"
  })
  void aScanTakesAsLongAsTheStricterLimitRequires(
      long perSecond, long bytesPerSecond, long size, int documents, int seconds, int largest) {
    documentBytes = size;

    scan(limiter(perSecond, bytesPerSecond).ofAllReads(new Endless()), documents);

    assertThat(seconds()).isCloseTo(seconds, within(0.3));
    assertThat(requests).contains(largest).allMatch(rows -> rows <= largest);
  }

  @Test
  void sourcesShareOneLimit() {
    ScanLimiter limiter = limiter(1_000, 0);

    scan(limiter.ofAllReads(new Endless()), 5_000);
    scan(limiter.ofAllReads(new Endless()), 5_000);

    assertThat(seconds()).isCloseTo(10, within(0.3));
  }

  @Test
  void idleTimeIsNotSavedForABurst() {
    CopySource source = limiter(1_000, 0).ofAllReads(new Endless());
    now += 3_600_000_000_000L;

    scan(source, 10_000);

    assertThat(seconds() - 3_600).isCloseTo(10, within(0.6));
  }

  @Test
  void aNewLimitReachesAReadThatWaits() {
    documentBytes = 1_000_000;
    ScanLimiter limiter = limiter(0, 1);
    whileWaiting = () -> limiter.change(ScanLimit.NONE);

    scan(limiter.ofAllReads(new Endless()), 1_000);

    assertThat(seconds()).isEqualTo(0.1);
    assertThat(requests).containsExactly(1, 999);
  }

  @Test
  void aLimitThatIsSetLaterIgnoresEarlierReads() {
    ScanLimiter limiter = limiter(0, 0);
    CopySource source = limiter.ofAllReads(new Endless());
    scan(source, 100_000);

    limiter.change(new ScanLimit(100, 0));
    scan(source, 1_000);

    assertThat(seconds()).isCloseTo(10, within(0.3));
  }

  @Test
  void closingEndsAWait() {
    CopySource source = limiter(1, 0).ofAllReads(new Endless());
    whileWaiting = source::close;

    assertThatThrownBy(() -> scan(source, 2)).hasMessageContaining("closed");
  }

  @Test
  void aLookupIsReadInPartsAndCountsMissingDocumentsToo() {
    List<BsonValue> ids = IntStream.range(0, 1_000).<BsonValue>mapToObj(BsonInt32::new).toList();

    Outcome.Rows found =
        (Outcome.Rows)
            limiter(100, 0).ofAllReads(new Endless()).find(new Wanted(ORDERS, ids, 1, false, true));

    assertThat(found.complete()).isTrue();
    assertThat(found.rows())
        .extracting(row -> row.id().toValue())
        .containsExactlyElementsOf(ids.stream().filter(Endless::exists).toList());
    assertThat(found.readAt()).as("the time of the last part").isEqualTo(40);
    assertThat(requests).containsOnly(25);
    assertThat(seconds()).isCloseTo(10, within(0.3));
  }

  @Test
  void rangesAreNotSplitFurtherWhileTheLimitDelaysReads() {
    CopySource source = limiter(100, 0).ofAllReads(new Endless());
    assertThat(source.cuts(ORDERS, ALL, 2)).isNotEmpty();

    scan(source, 100);

    assertThat(source.cuts(ORDERS, ALL, 2)).isEmpty();
  }

  /** Always has as many rows as are asked for. A lookup finds the even ids. */
  private final class Endless implements CopySource {
    static boolean exists(BsonValue id) {
      return id.asInt32().getValue() % 2 == 0;
    }

    @Override
    public Outcome read(Chunk chunk) {
      requests.add(chunk.rows());
      return new Outcome.Rows(
          List.of(), chunk.rows(), null, false, 1, chunk.rows() * documentBytes);
    }

    @Override
    public Outcome find(Wanted wanted) {
      requests.add(wanted.ids().size());
      List<Row> rows =
          wanted.ids().stream()
              .filter(Endless::exists)
              .map(id -> new Row(RawValue.of(id), RawValue.of(id)))
              .toList();
      return new Outcome.Rows(
          rows, rows.size(), null, true, requests.size(), rows.size() * documentBytes);
    }

    @Override
    public List<BsonValue> cuts(Namespace namespace, Span span, int parts) {
      return List.of(new BsonInt32(7));
    }

    @Override
    public long now() {
      return 1;
    }

    @Override
    public boolean follows(Namespace namespace) {
      return true;
    }

    @Override
    public Listing list(long after) {
      throw new AssertionError("no test lists");
    }

    @Override
    public Optional<Long> oldest() {
      return Optional.empty();
    }

    @Override
    public void close() {}
  }

  @Test
  void forwardsEverythingWithoutALimit() {
    ScanLimiter unlimited = new ScanLimiter(ScanLimit.NONE);
    Namespace name = new Namespace("shop", "orders");
    Forwarding.of(SourceOpener.class, unlimited::ofSnapshots).check();
    Forwarding.of(CopySource.class, unlimited::ofAllReads)
        .using(
            new CopySource.Chunk(
                name, new UUID(1, 2), new CopySource.Span(null, null, null), 5, true, 10, true),
            new CopySource.Wanted(name, List.of(), 5, true, true))
        .check();
  }
}
