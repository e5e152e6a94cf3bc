package dev.millrace.cli.status;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.api.AuditInfo;
import dev.millrace.api.SnapshotInfo;
import dev.millrace.cli.status.SnapshotTable.Pipeline;
import dev.millrace.model.Reason;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListingTest {
  private final ByteArrayOutputStream text = new ByteArrayOutputStream();
  private final PrintStream out = new PrintStream(text, true, UTF_8);
  private final Listing terminal = new Listing(out, true, false);
  private final List<SnapshotInfo.Collection> collections = new ArrayList<>();

  private void add(int count, String status, long copied, String reason) {
    add(count, status, copied, reason, false);
  }

  private void add(int count, String status, long copied, String reason, boolean suspended) {
    for (int i = 0; i < count; i++) {
      String name = "shop.c" + collections.size();
      collections.add(
          new SnapshotInfo.Collection(
              name,
              status,
              reason,
              copied,
              Optional.of(100L),
              1,
              0,
              0,
              false,
              suspended,
              Optional.empty(),
              Optional.empty()));
    }
  }

  private String printed(Listing listing, Pipeline pipeline) {
    new SnapshotTable(listing, pipeline).print(collections);
    listing.end();
    return text.toString(UTF_8);
  }

  @Test
  void aTerminalShowsWhatNeedsAttentionAndCountsTheRest() {
    add(200, "done", 100, "");
    add(1, "pending", 40, "");
    add(98, "pending", 0, "");
    add(1, "unreadable", 0, "no right");

    assertThat(printed(terminal, Pipeline.RUNNING))
        .isEqualTo(
            """
            COLLECTION  SNAPSHOT    COPIED     AGE  DETAIL
            shop.c299   unreadable  0 (0 %)         no right
            shop.c200   running     40 (40 %)
            298 more collections: 200 done, 98 waiting

            To list everything, run `millrace status --all`.
            """);
  }

  @Test
  void aTableThatOnlyWaitsForItsSnapshotIsNotCalledSuspended() {
    add(1, "pending", 40, "a new snapshot is due: columns of table c0 have new types", true);
    add(1, "pending", 0, "no right", true);

    assertThat(printed(terminal, Pipeline.RUNNING))
        .containsPattern("shop.c0 +running")
        .containsPattern("shop.c1 +suspended");
  }

  @Test
  void problemsThatDoNotFitAreCountedFirst() {
    add(270, "done", 100, "");
    add(30, "unreadable", 0, "no right");

    assertThat(printed(terminal, Pipeline.RUNNING))
        .contains("290 more collections: 20 unreadable, 270 done");
  }

  @ParameterizedTest
  @CsvSource({
    "false, false, 300, RUNNING, pending",
    "false, false, 300, STORED, pending",
    "true, true, 300, RUNNING, running",
    "true, false, 10, NOT_RUNNING, incomplete"
  })
  void listsAllInAPipeOnRequestOrIfTheyAreFew(
      boolean isTerminal, boolean all, int count, Pipeline pipeline, String state) {
    add(count, "pending", 40, "");

    assertThat(printed(new Listing(out, isTerminal, all), pipeline).lines().skip(1))
        .hasSize(count)
        .allMatch(line -> line.contains(state));
  }

  @Test
  void theAuditShowsTheCollectionThatDiffers() {
    List<AuditInfo.Collection> all = new ArrayList<>(Collections.nCopies(299, audited("equal")));
    all.add(audited("different"));

    AuditStatus.print(
        "p", new AuditInfo("", "", "", "different", 1, 0, 0, 0, 0, 0, Optional.of(all)), terminal);

    assertThat(text.toString(UTF_8))
        .contains("shop.different", "299 more collections: 299 equal", "--repair")
        .doesNotContain("shop.equal");
  }

  private static AuditInfo.Collection audited(String verdict) {
    return new AuditInfo.Collection(
        "shop." + verdict,
        verdict,
        "",
        "",
        Optional.empty(),
        0,
        0,
        Optional.empty(),
        Optional.empty());
  }

  @Test
  void aLongListEndsWithACount() {
    terminal.few("name\n".repeat(50).lines().toList()).forEach(terminal.out()::println);

    assertThat(text.toString(UTF_8)).hasLineCount(6).endsWith("name\nand 45 more\n");
  }

  @Test
  void aHeldFilterIsNotCalledUnreadable() {
    add(1, "unreadable", 0, Reason.Kind.FILTER_HELD.with("no match").encoded());

    assertThat(printed(terminal, Pipeline.RUNNING)).contains(" held ").doesNotContain("unreadable");
  }
}
