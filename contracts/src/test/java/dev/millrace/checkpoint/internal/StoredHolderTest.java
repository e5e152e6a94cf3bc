package dev.millrace.checkpoint.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.checkpoint.CheckpointStore.StoredStop;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredHolderTest {
  @Test
  void aStopHasTheTextThatEarlierReleasesStore() {
    StoredStop stop = new StoredStop(Instant.parse("2027-01-05T13:35:26Z"));
    StoredHolder stored = new StoredHolder("stopped on request at 2027-01-05T13:35:26Z", "");

    assertThat(StoredHolder.of(stop)).isEqualTo(stored);
    assertThat(stored.parse()).isEqualTo(stop);
  }

  @ParameterizedTest
  @ValueSource(strings = {"instance-1", "stopped on request at noon"})
  void anyOtherTextNamesAnOwner(String instance) {
    Owner owner = new Owner(instance, "127.0.0.1:8080");
    StoredHolder stored = new StoredHolder(instance, "127.0.0.1:8080");

    assertThat(StoredHolder.of(owner)).isEqualTo(stored);
    assertThat(stored.parse()).isEqualTo(owner);
  }
}
