package dev.millrace.source.mongo.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.ServerAddress;
import com.mongodb.Tag;
import com.mongodb.TagSet;
import com.mongodb.connection.ClusterConnectionMode;
import com.mongodb.connection.ClusterDescription;
import com.mongodb.connection.ClusterType;
import com.mongodb.connection.ServerConnectionState;
import com.mongodb.connection.ServerDescription;
import com.mongodb.connection.ServerType;
import dev.millrace.source.Secondaries;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A new client hears from the members one after the other. */
class SecondaryMembersTest {
  private static final Map<String, String> REPORTS = Map.of("use", "reports");
  private static final List<Map<String, String>> REPORTS_OR_ANY = List.of(REPORTS, Map.of());

  private static boolean waits(List<Map<String, String>> tagSets, ServerDescription... servers) {
    return new SecondaryMembers(new Secondaries(Secondaries.Reads.ALL, tagSets), "mongodb://h")
        .mayFindPreferred(
            new ClusterDescription(
                ClusterConnectionMode.MULTIPLE, ClusterType.REPLICA_SET, List.of(servers)));
  }

  private static ServerDescription secondary(String use) {
    return ServerDescription.builder()
        .address(new ServerAddress(use))
        .state(ServerConnectionState.CONNECTED)
        .ok(true)
        .type(ServerType.REPLICA_SET_SECONDARY)
        .tagSet(new TagSet(new Tag("use", use)))
        .build();
  }

  private static ServerDescription.Builder silent() {
    return ServerDescription.builder()
        .address(new ServerAddress("far"))
        .state(ServerConnectionState.CONNECTING);
  }

  @Test
  void aSecondChoiceWaitsForAMemberThatHasNotAnsweredYet() {
    assertThat(waits(REPORTS_OR_ANY, secondary("backup"), silent().build())).isTrue();
  }

  @Test
  void aFirstChoiceDoesNotWait() {
    assertThat(waits(REPORTS_OR_ANY, secondary("reports"), silent().build())).isFalse();
    assertThat(waits(List.of(REPORTS), secondary("reports"), silent().build())).isFalse();
    assertThat(waits(List.of(), secondary("backup"), silent().build())).isFalse();
  }

  @Test
  void nothingWaitsForAMemberThatIsDown() {
    ServerDescription down = silent().exception(new IOException("refused")).build();

    assertThat(waits(REPORTS_OR_ANY, secondary("backup"), down)).isFalse();
  }
}
