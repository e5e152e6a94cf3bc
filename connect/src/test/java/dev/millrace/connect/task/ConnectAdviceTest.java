package dev.millrace.connect.task;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.internal.advice.SkippedViews;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Failure;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectAdviceTest {
  @ParameterizedTest
  @CsvSource({
    "MR-HISTORY-LOST, DELETE /connectors/NAME/offsets",
    "MR-HISTORY-LOST-AGAIN, POST /connectors/NAME/restart",
    "MR-SOURCE-RESTORED, DELETE /connectors/NAME/offsets",
    "MR-POSITION-FOREIGN, Correct the URI",
    "MR-POSITION-FUTURE, Correct the URI",
    "MR-POSITION-INVALID, DELETE /connectors/NAME/offsets",
    "MR-SOURCE-CREDENTIALS, POST /connectors/NAME/restart",
    "MR-SOURCE-PRIVILEGE, Grant the privilege",
    "MR-SOURCE-STANDALONE, --replSet",
    "MR-SOURCE-IMAGE-MISSING, collMod",
    "MR-SOURCE-EVENT, Report it",
    "MR-SOURCE-BUSY, `scan.limit.*`",
    "MR-SOURCE-SECONDARY-OPLOG, `secondary.reads=snapshots`",
    "MR-OUT-OF-MEMORY, KAFKA_HEAP_OPTS",
    "MR-INTERNAL, POST /connectors/NAME/restart",
  })
  void anErrorAdvisesOnlyWhatConnectHas(String code, String advice) {
    assertThat(ConnectAdvice.explain(Failure.fatal(code, "it failed").failure()))
        .startsWith(code + ": it failed. What to do: ")
        .contains(advice)
        .doesNotContain("`millrace", "`snapshot", "`source.", "--overwrite", "full_document");
  }

  @Test
  void adviceInBracketsTakesNoOtherTextAlong() {
    assertThat(ConnectAdvice.reword("MR-X", "it leaves out a (a series: add --scan), b (a view)"))
        .isEqualTo("it leaves out a (a series), b (a view)");
  }

  @Test
  void anErrorWithoutAdviceForConnectAnnouncesNone() {
    assertThat(ConnectAdvice.explain(Failure.fatal("MR-SOURCE-REMOVED", "it failed").failure()))
        .isEqualTo("MR-SOURCE-REMOVED: it failed.");
  }

  @Test
  void aWarningKeepsItsFact() {
    Warning views = SkippedViews.leftOut("the pipeline", List.of("shop.totals"));
    assertThat(ConnectAdvice.reword(views.code(), views.toString()))
        .isEqualTo("MR-SOURCE-NO-STREAM: the pipeline leaves out the view shop.totals");
  }
}
