package dev.millrace.engine.pipeline;

import static dev.millrace.engine.pipeline.TargetWatchdog.FIRST_LIMIT;
import static dev.millrace.engine.pipeline.TargetWatchdog.RECOVERED_AFTER;
import static dev.millrace.engine.pipeline.TargetWatchdog.REPORTS_AFTER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.sink.SinkTraits;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.parts.ProgressCheck;
import dev.millrace.sink.parts.SinkParts;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.SinkOpener;
import dev.millrace.targets.TargetTraits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TargetWatchdogTest {
  private long nanos;
  private final List<String> ends = new ArrayList<>();
  private final TargetWatchdog watchdog =
      new TargetWatchdog("shop", () -> nanos, why -> ends.add(why.failure().code()));

  /** Its fence takes this long, unless it is closed. */
  private class SlowSink implements Sink {
    private final Duration takes;
    boolean closed;
    boolean reported;

    SlowSink(Duration takes) {
      this.takes = takes;
    }

    @Override
    public Optional<Checkpoint> fence(Term term, Optional<Checkpoint> stored) {
      for (long second = 0; second < takes.toSeconds() && !closed; second++) {
        nanos += Duration.ofSeconds(1).toNanos();
        watchdog.check();
        reported |= watchdog.silence().isPresent();
      }
      return stored;
    }

    @Override
    public SinkTraits traits() {
      return SinkTraits.NONE;
    }

    @Override
    public SinkParts parts() {
      return SinkParts.NONE;
    }

    @Override
    public Parcel newParcel() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean needsParcel() {
      return false;
    }

    @Override
    public void close() {
      closed = true;
    }
  }

  private class SlowServer extends SlowSink implements ProgressCheck {
    private final boolean progresses;

    SlowServer(Duration takes, boolean progresses) {
      super(takes);
      this.progresses = progresses;
    }

    @Override
    public SinkParts parts() {
      return SinkParts.NONE.withProgressCheck(this);
    }

    @Override
    public boolean isMakingProgress() {
      return progresses;
    }
  }

  private SlowSink start(SlowSink sink) {
    watchdog
        .nextStart()
        .sinks(SinkOpener.of(TargetTraits.USUAL, _ -> sink))
        .open(SinkContext.of("shop"))
        .fence(new Term(1), Optional.empty());
    return sink;
  }

  @Test
  void reportsALongWaitUntilItEnds() {
    assertThat(start(new SlowServer(REPORTS_AFTER.minusSeconds(1), false)).reported).isFalse();
    assertThat(start(new SlowServer(REPORTS_AFTER, false)).reported).isTrue();
    assertThat(watchdog.silence()).isEmpty();
    assertThat(ends).isEmpty();
  }

  @Test
  void reconnectsUntilTheLimitSuitsASlowServer() {
    Duration slow = FIRST_LIMIT.multipliedBy(3);
    assertThat(start(new SlowServer(slow, false)).closed).isTrue();
    assertThat(start(new SlowServer(slow, false)).closed).isTrue();
    assertThat(start(new SlowServer(slow, false)).closed).isFalse();
    assertThat(ends).containsExactly("MR-SINK-SILENT", "MR-SINK-SILENT");

    nanos += RECOVERED_AFTER.toNanos();
    watchdog.check();
    assertThat(start(new SlowServer(FIRST_LIMIT, false)).closed).isTrue();
  }

  @Test
  void reconnectsIfTheQuestionForProgressFails() {
    SlowSink broken =
        new SlowServer(FIRST_LIMIT, true) {
          @Override
          public boolean isMakingProgress() {
            throw new IllegalStateException("no connection");
          }
        };
    assertThat(start(broken).closed).isTrue();
  }

  @Test
  void onlyReportsAWaitThatANewConnectionCannotShorten() {
    Duration hour = Duration.ofHours(1);
    assertThat(List.of(start(new SlowServer(hour, true)), start(new SlowSink(hour))))
        .allMatch(sink -> sink.reported && !sink.closed);
  }
}
