package dev.millrace.sql.batch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** How many rows one statement writes under a limit of time. */
class StatementSizeTest {
  private long nanos;
  private final StatementSize pace = new StatementSize(() -> nanos);

  @Test
  void recoversFromAStatementThatWasCancelledAtOnce() {
    pace.begins();
    pace.exceeded(2);

    for (int i = 0; i < StatementSize.GROWS_AFTER_STATEMENTS; i++) {
      pace.passed(1);
    }

    assertThat(pace.maxRows()).isEqualTo(2);
  }

  @Test
  void halvesAStatementThatTookTooLongAndRemembersTheSize() {
    pace.begins();
    nanos += 300;
    pace.exceeded(1_000);
    assertThat(pace.maxRows()).isEqualTo(500);
    pace.begins();
    nanos += 200;
    pace.passed(500);
    assertThat(pace.maxRows()).isEqualTo(500);
  }

  @Test
  void writesMoreRowsAgainWhenStatementsAreMuchFasterThanTheLimit() {
    pace.begins();
    nanos += 300;
    pace.exceeded(1_000);
    pace.begins();
    nanos += 10;
    pace.passed(100);
    assertThat(pace.maxRows()).isEqualTo(500);
    pace.passed(500);
    assertThat(pace.maxRows()).isEqualTo(1_000);
  }
}
