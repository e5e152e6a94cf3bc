package dev.millrace.engine.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.millrace.engine.PipelineState;
import dev.millrace.engine.supervisor.Fakes;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.source.CopySource;
import dev.millrace.source.OplogState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.bson.BsonValue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** Whether somebody hears of it before the source's history ends. */
class HistoryWatchTest {
  /** The second that {@link Fakes#position} is of. */
  private static final int DELIVERED = 1_700_000_000;

  private Instant now = Instant.ofEpochSecond(DELIVERED);
  private Optional<CopySource> shared = Optional.empty();
  private final MetricsRecorder metrics = new MetricsRecorder(() -> now, IdleTimes.DEFAULT);
  private final History history = new History();
  private final HistoryWatch watch = new HistoryWatch("test", () -> shared, () -> history, metrics);
  private final Logger logger = (Logger) LoggerFactory.getLogger(HistoryWatch.class);
  private final ListAppender<ILoggingEvent> said = new ListAppender<>();

  @BeforeEach
  void listens() {
    said.start();
    logger.addAppender(said);
    // Whoever ran before may have silenced all of it.
    logger.setLevel(Level.WARN);
    metrics.became(new PipelineState.Starting(1));
  }

  @AfterEach
  void listensNoLonger() {
    logger.detachAppender(said);
    logger.setLevel(null);
  }

  /** Checks a full oplog that covers this time, so long after the last delivery. */
  private void check(int secondsLater, int windowSeconds) {
    now = Instant.ofEpochSecond(DELIVERED).plusSeconds(secondsLater);
    long newest = now.getEpochSecond();
    history.oplog = () -> new OplogState("a", newest - windowSeconds, newest, 1 << 30, 1 << 30, 0);
    watch.check();
  }

  private List<String> warnings() {
    return said.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  static List<PipelineState> statesOfALeader() {
    Failure away = Fakes.passing().failure();
    return List.of(
        new PipelineState.Running(new Term(1)),
        new PipelineState.Starting(2),
        new PipelineState.Retrying(away, Duration.ZERO),
        new PipelineState.Stopped(away));
  }

  @ParameterizedTest
  @MethodSource("statesOfALeader")
  void warnsWithTheRemainingMinutes(PipelineState state) {
    metrics.delivered(Fakes.position(1));
    metrics.became(state);
    check(500, 800);
    assertThat(metrics.historyLeftSeconds()).isEqualTo(300);
    assertThat(warnings())
        .singleElement()
        .asString()
        .startsWith("MR-HISTORY-SHORT: in about 5 min")
        .contains("pipeline test", "its lag is 500 s");
  }

  @Test
  void asksForASaveWhenABurstShortensTheOplog() {
    long present = (long) DELIVERED << 32;
    long minuteAgo = (DELIVERED - 60L) << 32;
    check(0, 90_000);
    assertThat(metrics.reach.isTooOld(minuteAgo, present)).isFalse();
    check(0, 500);
    assertThat(metrics.reach.isTooOld(minuteAgo, present)).isTrue();
  }

  @Test
  void warnsAtMostOncePerMinute() {
    metrics.delivered(Fakes.position(1));
    for (int later = 500; later < 560; later += 10) {
      check(later, 800);
    }
    assertThat(warnings()).hasSize(1);
    check(560, 800);
    assertThat(warnings()).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({"500, 30000", "0, 300", "30, 300"})
  void doesNotWarnWithHoursLeftOrAUsualLag(int lag, int window) {
    metrics.delivered(Fakes.position(1));
    check(lag, window);
    assertThat(metrics.historyLeftSeconds()).isEqualTo(window - lag);
    assertThat(warnings()).isEmpty();
  }

  @Test
  void withoutAPositionReportsOnlyWhatIsCertain() {
    check(500, 30_000);
    assertThat(metrics.historyLeftSeconds()).isEqualTo(-1);
    check(20_000, 30_000);
    assertThat(metrics.historyLeftSeconds()).isEqualTo(10_000);
    assertThat(warnings()).hasSize(1);
  }

  @Test
  void doesNotWarnOfASlowFirstStartOnANewServer() {
    now = now.plusSeconds(10);
    history.oplog = () -> new OplogState("a", DELIVERED - 3, DELIVERED, 1 << 18, 1 << 30, 0);
    watch.check();
    assertThat(warnings()).isEmpty();
  }

  @Test
  void forgetsTheEstimateWhileTheSourceIsAway() {
    check(500, 800);
    history.oplog =
        () -> {
          throw Fakes.passing();
        };
    watch.check();
    assertThat(metrics.historyLeftSeconds()).isEqualTo(-1);
    assertThat(history.closed).isOne();
  }

  @Test
  void aFollowerHasNoEstimateAndNoConnection() {
    check(500, 800);
    metrics.became(new PipelineState.Waiting(""));
    check(510, 800);
    assertThat(metrics.historyLeftSeconds()).isEqualTo(-1);
    assertThat(history.closed).isOne();
  }

  @Test
  void closesItsConnectionWhenThePipelineHasOne() {
    check(500, 800);
    History ofPipeline = new History();
    ofPipeline.oplog = history.oplog;
    shared = Optional.of(ofPipeline);
    watch.check();
    assertThat(metrics.historyLeftSeconds()).isEqualTo(300);
    assertThat(history.closed).isOne();
    assertThat(ofPipeline.closed).isZero();
  }

  /** A source of which only the history is asked. */
  private static final class History implements CopySource {
    private static final String ONLY_HISTORY = "the watch reads nothing but the history";
    private Supplier<OplogState> oplog;
    private int closed;

    @Override
    public Optional<OplogState> oplog() {
      return Optional.of(oplog.get());
    }

    @Override
    public Optional<Long> oldest() {
      throw new UnsupportedOperationException(ONLY_HISTORY);
    }

    @Override
    public long now() {
      throw new UnsupportedOperationException(ONLY_HISTORY);
    }

    @Override
    public boolean follows(Namespace namespace) {
      throw new UnsupportedOperationException(ONLY_HISTORY);
    }

    @Override
    public Listing list(long after) {
      throw new UnsupportedOperationException(ONLY_HISTORY);
    }

    @Override
    public List<BsonValue> cuts(Namespace namespace, Span span, int parts) {
      throw new UnsupportedOperationException(ONLY_HISTORY);
    }

    @Override
    public Outcome read(Chunk chunk) {
      throw new UnsupportedOperationException(ONLY_HISTORY);
    }

    @Override
    public Outcome find(Wanted wanted) {
      throw new UnsupportedOperationException(ONLY_HISTORY);
    }

    @Override
    public void close() {
      closed++;
    }
  }
}
