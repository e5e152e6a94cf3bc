package dev.millrace.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class OrdinaryUserTest {
  private static final List<String> FORBIDDEN = List.of("sh", "-c", "echo not permitted; exit 1");
  private static final List<String> MISSING = List.of("no-such-program");

  @Test
  void triesTheNextWayIfOneIsForbiddenOrMissing() {
    assertThat(
            OrdinaryUser.firstThatWorks("PostgreSQL", List.of(FORBIDDEN, MISSING, List.of("env"))))
        .containsExactly("env");
  }

  @Test
  void namesEachReasonAndTheCureIfNoWayWorks() {
    assertThatThrownBy(() -> OrdinaryUser.firstThatWorks("PostgreSQL", List.of(FORBIDDEN, MISSING)))
        .isInstanceOf(ServerUnavailable.class)
        .hasMessageContainingAll("not permitted", "no-such-program", "as an ordinary user");
  }
}
