package dev.millrace.targets.crate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Change;
import dev.millrace.model.CommitPoint;
import dev.millrace.sink.Sink;
import dev.millrace.table.TableUpgrade;
import dev.millrace.testing.CopyStates;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which format the tables of a pipeline get without the setting {@code native}. */
class CrateFormatTest extends ColumnsFixture {
  private static final String ORDER = "{_id: 1, at: {$date: 1}}";

  /** The commit point shows that the pipeline has run, which a test's sink does not register. */
  private void run(boolean isNative) {
    Sink sink = fenced(config(isNative));
    write(sink, ORDER);
    deliverCopy(
        sink,
        CopyStates.copied(ORDERS),
        new Change.Committed(new CommitPoint(source.time(), true, "", List.of())));
  }

  private void dropAndWriteWithoutTheSetting() {
    deliver(fenced(crate.config()), source.drop(ORDERS));
    assertThat(types()).isEmpty();
    write(fenced(crate.config()), ORDER);
  }

  private int upgrade(CrateTarget config) {
    try (TableUpgrade upgrade = config.parts().upgrades().orElseThrow().open("orders", Map.of())) {
      List<TableUpgrade.Part> parts = upgrade.left();
      parts.forEach(part ->
          assertThat(
                  LongStream.generate(() -> upgrade.step(FIRST, part))
                      .takeWhile(it -> it > 0)
                      .sum())
              .isOne());
      return parts.size();
    }
  }

  @Test
  void aNewPipelineIsNative() {
    write(fenced(crate.config()), ORDER);

    assertThat(types()).containsEntry("at", "timestamp");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aPipelineWithoutAStoredFormatKeepsThatOfItsTables(boolean isNative) {
    run(isNative);
    assertThat(
            crate
                .run(
                    "DELETE FROM %s WHERE id = 'format orders'"
                        .formatted(crate.quoted("millrace_owners")))
                .rowCount())
        .isOne();

    assertThat(upgrade(crate.config())).isZero();
    dropAndWriteWithoutTheSetting();

    assertThat(types()).containsEntry("at", isNative ? "timestamp" : "object");
  }

  @Test
  void aConversionOutlastsADrop() {
    run(false);

    assertThat(upgrade(config(true))).isOne();
    dropAndWriteWithoutTheSetting();

    assertThat(types()).containsEntry("at", "timestamp");
  }
}
