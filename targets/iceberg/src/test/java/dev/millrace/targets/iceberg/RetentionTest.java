package dev.millrace.targets.iceberg;

import static org.apache.iceberg.SnapshotRef.MAIN_BRANCH;
import static org.apache.iceberg.TableProperties.MAX_REF_AGE_MS;
import static org.apache.iceberg.TableProperties.MAX_SNAPSHOT_AGE_MS;
import static org.apache.iceberg.TableProperties.MIN_SNAPSHOTS_TO_KEEP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.targets.iceberg.storage.Unchecked;
import dev.millrace.targets.iceberg.table.Cleanup;
import dev.millrace.targets.iceberg.table.Snapshots;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.LoggedWarnings;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.IcebergGenerics;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables on which another engine has set how long snapshots stay. */
@GuardsData
class RetentionTest extends LakeFixture {
  private static final String CODE = "MR-ICEBERG-RETENTION";
  private static final long WEEK = Duration.ofDays(7).toMillis();

  @AutoClose private final LoggedWarnings warnings = new LoggedWarnings();

  private Table orders() {
    return lake.table("orders");
  }

  /** Returns the Iceberg snapshot in which the only row has this value. */
  private long commit(String value) {
    commit(put(ORDERS, 1, value));
    return Snapshots.currentId(orders());
  }

  private List<Object> valuesAt(long snapshot) {
    List<Object> values = new ArrayList<>();
    Unchecked.forEach(
        IcebergGenerics.read(orders()).useSnapshot(snapshot).build(),
        row -> values.add(row.getField("value")));
    return values;
  }

  private void set(String property, Object value) {
    orders().updateProperties().set(property, value.toString()).commit();
  }

  private void askForAge(String place, long millis) {
    if (place.equals("branch")) {
      orders().manageSnapshots().setMaxSnapshotAgeMs(MAIN_BRANCH, millis).commit();
    } else {
      set(MAX_SNAPSHOT_AGE_MS, millis);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"property", "branch"})
  void aLongerAgeLengthensTheDefault(String place) throws Exception {
    start("");
    long morning = commit("a");
    askForAge(place, WEEK);
    commit("b");

    maintainAfter(Duration.ofDays(6));
    assertThat(valuesAt(morning)).containsExactly("a");

    maintainAfter(Duration.ofDays(3));
    assertThat(orders().snapshots()).hasSize(1);
    assertThat(warnings.text()).doesNotContain(CODE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"property", "branch"})
  void aShorterAgeLeavesTheDefault(String place) throws Exception {
    start("");
    long first = commit("a");
    askForAge(place, 1);
    commit("b");

    maintainAfter(Duration.ofHours(1));
    assertThat(valuesAt(first)).containsExactly("a");

    maintainAfter(Duration.ofHours(2));
    assertThat(orders().snapshots()).hasSize(1);
  }

  @Test
  void keepsTheNumberOfSnapshotsThatTheTableAsksFor() throws Exception {
    start("");
    commit("a");
    set(MIN_SNAPSHOTS_TO_KEEP, 2);
    long second = commit("b");
    commit("c");

    maintainAfter(Duration.ofDays(30));

    assertThat(orders().snapshots()).hasSize(2);
    assertThat(valuesAt(second)).containsExactly("b");
  }

  @ParameterizedTest
  @CsvSource({
    "keep_snapshots: 1h, property",
    "keep_snapshots: 1h, branch",
    "erase_within: 12h, property",
    "erase_within: 12h, branch"
  })
  void aSettingWinsWithAWarning(String setting, String place) throws Exception {
    start(setting);
    long first = commit("a");
    askForAge(place, WEEK);
    set(MIN_SNAPSHOTS_TO_KEEP, 100);
    commit("b");
    assertThat(warnings.text())
        .containsOnlyOnce(CODE)
        .contains(setting.replaceFirst(":.*", ""), MIN_SNAPSHOTS_TO_KEEP);

    maintainAfter(Duration.ofHours(3));

    assertThat(orders().snapshot(first)).isNull();
    assertThat(warnings.text()).doesNotContain("MR-ICEBERG-ERASE");
  }

  @ParameterizedTest
  @CsvSource({"7d, true", "9223372036854775807, false"})
  void keepsAllSnapshotsForAnAgeThatIsEndlessOrNoNumber(String age, boolean warns)
      throws Exception {
    start("");
    long first = commit("a");
    set(MAX_SNAPSHOT_AGE_MS, age);
    commit("b");

    maintainAfter(Duration.ofDays(400));

    assertThat(valuesAt(first)).containsExactly("a");
    assertThat(warnings.text().contains(CODE)).isEqualTo(warns);
    assertThat(warnings.text()).doesNotContain("MR-ICEBERG-MAINTENANCE");
  }

  @Test
  void aRollbackReplacesASnapshotAsACommitDoes() {
    start("maintenance: false");
    long first = commit("a");
    long abandoned = commit("b");
    Instant committed = Snapshots.currentTime(orders());
    await().until(() -> Instant.now().isAfter(committed.plusMillis(1)));
    orders().manageSnapshots().rollbackTo(first).commit();
    Duration age = Duration.ofHours(1);

    Cleanup.expireReplaced(orders(), committed.plus(age), age);
    assertThat(valuesAt(abandoned)).containsExactly("b");

    Cleanup.expireReplaced(orders(), committed.plus(Duration.ofDays(1)), age);
    assertThat(orders().snapshot(abandoned)).isNull();
  }

  @Test
  void tagsAndBranchesKeepTheirSnapshotsUntilTheirOwnAge() throws Exception {
    start("keep_snapshots: 1h");
    long tagged = commit("a");
    long parent = commit("b");
    long head = commit("c");
    long untagged = commit("d");
    orders()
        .manageSnapshots()
        .createTag("report", tagged)
        .setMaxRefAgeMs("report", WEEK)
        .createBranch("audit", head)
        .setMinSnapshotsToKeep("audit", 2)
        .commit();
    commit("e");

    maintainAfter(Duration.ofDays(6));
    assertThat(valuesAt(tagged)).containsExactly("a");
    assertThat(valuesAt(parent)).containsExactly("b");
    assertThat(orders().snapshot(untagged)).isNull();

    maintainAfter(Duration.ofDays(2));
    assertThat(orders().refs()).containsOnlyKeys(MAIN_BRANCH, "audit");
    assertThat(orders().snapshot(tagged)).isNull();

    set(MAX_REF_AGE_MS, WEEK);
    maintainAfter(Duration.ofHours(1));
    assertThat(orders().snapshots()).hasSize(1);
    assertThat(lake.values("orders")).containsExactly("1 e");
  }
}
