package dev.millrace.targets.postgres.connection;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Failure;
import dev.millrace.sql.database.TableError;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

class PostgresFailuresTest {
  private static SQLException said(String state, String message, String detail) {
    return new PSQLException(
        new ServerErrorMessage(
            "SERROR\0C%s\0M%s\0D%s\0WCOPY orders, line 1: secret\0"
                .formatted(state, message, detail)),
        false);
  }

  private static Failure of(SQLException e) {
    return PostgresFailures.of(e, "writing to", "db").failure();
  }

  @ParameterizedTest
  @CsvSource({"28000", "3D000"})
  void anErrorOfTheLoginQuotesNoTrigger(String state) {
    assertThat(of(said(state, "row secret", "")).message())
        .contains("trigger")
        .doesNotContain("secret");
  }

  @ParameterizedTest
  @CsvSource({
    "28P01, MR-POSTGRES-LOGIN",
    "28000, MR-POSTGRES-LOGIN",
    "3D000, MR-POSTGRES-DATABASE",
    "XX001, MR-POSTGRES-CORRUPT",
    "23514, MR-POSTGRES-MISFIT",
  })
  void stopsOnlyForTheListedErrors(String state, String code) {
    assertThat(of(said(state, "no", "")))
        .isInstanceOf(Failure.Fatal.class)
        .extracting(Failure::code)
        .isEqualTo(code);
  }

  @ParameterizedTest
  @CsvSource({
    "2BP01, MR-POSTGRES",
    "42703, MR-POSTGRES",
    "26000, MR-POSTGRES",
    "XX000, MR-POSTGRES",
    "ABCDE, MR-POSTGRES",
    "42501, MR-POSTGRES-PRIVILEGE",
    "53300, MR-POSTGRES-AWAY",
    "57P01, MR-POSTGRES-AWAY",
  })
  void triesAgainAfterEveryOtherError(String state, String code) {
    assertThat(of(said(state, "no", "")))
        .isInstanceOf(Failure.Transient.class)
        .extracting(Failure::code)
        .isEqualTo(code);
  }

  @ParameterizedTest
  @CsvSource({
    "Too many connections to this endpoint",
    "Too many database connection attempts are currently ongoing"
  })
  void waitsIfNeonThrottles(String answer) {
    assertThat(of(said("XX000", answer, "")))
        .isInstanceOf(Failure.Transient.class)
        .extracting(Failure::code)
        .isEqualTo("MR-POSTGRES-BUSY");
  }

  @Test
  void saysHowToRaiseAConnectionLimit() {
    assertThat(of(said("53300", "too many connections for role \"etl\"", "")).message())
        .contains("role \"etl\"", "two connections", "CONNECTION LIMIT", "max_connections")
        .doesNotContain("unavailable");
  }

  @Test
  void waitsForTheVacuumThatPreventsAWraparound() {
    SQLException refusal =
        new PSQLException(new ServerErrorMessage("SERROR\0C54000\0Mno\0RGetNewTransactionId\0"));

    assertThat(PostgresFailures.classify(refusal)).isEqualTo(TableError.PASSING);
    assertThat(of(refusal)).isInstanceOf(Failure.Transient.class);
  }

  @Test
  void repeatsNoValuesOfDocuments() {
    assertThat(
            of(said("23514", "violates check \"c\"", "Failing row contains (secret).")).message())
        .contains("violates check \"c\"")
        .doesNotContain("secret");
    assertThat(of(said("22P02", "invalid input for integer: \"se\"cret\"", "")).message())
        .contains("invalid input for integer: \"…\"")
        .doesNotContain("cret");
    SQLException first = said("22P02", "invalid input for integer: \"secret\"", "");
    assertThat(PostgresFailures.reason(new BatchUpdateException("VALUES ('secret')", null, first)))
        .isEqualTo("invalid input for integer: \"…\"");
    assertThat(PostgresFailures.reason(said("2BP01", "cannot drop", "view v depends on it")))
        .isEqualTo("cannot drop. view v depends on it");
  }
}
