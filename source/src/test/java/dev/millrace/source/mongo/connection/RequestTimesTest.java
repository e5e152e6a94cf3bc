package dev.millrace.source.mongo.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.ServerAddress;
import com.mongodb.connection.ClusterId;
import com.mongodb.connection.ConnectionId;
import com.mongodb.connection.ServerId;
import com.mongodb.event.ConnectionCheckedInEvent;
import com.mongodb.event.ConnectionCheckedOutEvent;
import com.mongodb.event.ConnectionPoolClosedEvent;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RequestTimesTest {
  private static final Duration USUAL = Duration.ofSeconds(30);

  private final ConnectionId connection =
      new ConnectionId(new ServerId(new ClusterId(), new ServerAddress()));
  private long nanos;
  private final RequestTimes times = new RequestTimes(() -> nanos);

  private void waitFor(Duration time) {
    times.connectionCheckedOut(new ConnectionCheckedOutEvent(connection, 1, 0));
    nanos += time.toNanos();
  }

  @Test
  void doublesALimitThatWasReachedAndForgetsThatLater() {
    for (int expected : new int[] {60, 120, 240}) {
      waitFor(times.limit(USUAL));
      times.connectionCheckedIn(new ConnectionCheckedInEvent(connection, 1));
      assertThat(times.limit(USUAL)).hasSeconds(expected);
    }
    nanos += Duration.ofHours(1).toNanos();
    assertThat(times.limit(USUAL)).isEqualTo(USUAL);
  }

  @Test
  void reportsAWaitUntilItsClientIsClosed() {
    waitFor(USUAL);
    assertThat(times.longestWait()).isEqualTo(USUAL);
    times.connectionPoolClosed(new ConnectionPoolClosedEvent(connection.getServerId()));
    assertThat(times.longestWait()).isZero();
  }
}
