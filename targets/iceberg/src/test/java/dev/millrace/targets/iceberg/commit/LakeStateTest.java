package dev.millrace.targets.iceberg.commit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.checkpoint.CheckpointStore.StoredStop;
import dev.millrace.targets.iceberg.table.StoredJson;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class LakeStateTest {
  @Test
  void aStopHasTheJsonThatEarlierReleasesStore() {
    StoredStop stop = new StoredStop(Instant.parse("2027-01-05T13:35:26Z"));

    String json = StoredJson.write(LakeState.EMPTY.ownedBy(3, stop));

    assertThat(json)
        .startsWith(
            """
            {"term":3,"owner":{"instance":"stopped on request at 2027-01-05T13:35:26Z","address":""},"writer":"",\
            """)
        .doesNotContain("holder");
    assertThat(StoredJson.read(json, LakeState.class, "state").holder()).contains(stop);
  }
}
