package dev.millrace.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.source.CopySource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ReasonTest {
  /** Releases have stored these beginnings. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          MR-TABLE-FOREIGN: the table belongs to pipeline b | FOREIGN | FOREIGN
          MR-SWEEP-REFUSED: Millrace deletes no rows of a.b | SWEEP_REFUSED | SWEEP_REFUSED
          a new snapshot is due: MR-SWEEP-REFUSED: Millrace deletes no rows | SNAPSHOT_DUE | SWEEP_REFUSED
          a new snapshot is due: columns had the only copy of their values, and x | SNAPSHOT_DUE | VALUES_LOST
          a new snapshot is due: its child table MR-SWEEP-REFUSED is new | SNAPSHOT_DUE | OTHER
          table logs rejects the value MR-SWEEP-REFUSED: x | OTHER | OTHER
          MR-FILTER-HELD: the changed filter would DELETE every row | FILTER_HELD | FILTER_HELD
          a view; to copy it, name it in --views | VIEW | VIEW
          a view and no collection: instead, name it | NAMED_VIEW | NAMED_VIEW
          does not exist yet: Millrace replicates it from its first document | ABSENT | ABSENT
          """)
  void readsAndWritesStoredTexts(String stored, Reason.Kind kind, Reason.Kind root) {
    Reason reason = Reason.decode(stored);

    assertThat(reason.kind()).isEqualTo(kind);
    assertThat(reason.root().kind()).isEqualTo(root);
    assertThat(reason.encoded()).isEqualTo(stored);
  }

  @Test
  void keepsTheFirstTagOfViews() {
    String stored = "a view, and MongoDB has no change streams for views";

    assertThat(Reason.decode(stored)).isEqualTo(new Reason(Reason.Kind.VIEW, stored));
  }

  @Test
  void aDueSnapshotStoresTheTagOfItsCauseToo() {
    assertThat(Reason.snapshotDue(Reason.Kind.SWEEP_REFUSED.with("x")).encoded())
        .isEqualTo("a new snapshot is due: MR-SWEEP-REFUSED: x");
  }

  @Test
  void theCodeOfAnErrorCanBeATag() {
    assertThat(Reason.ofError("MR-TABLE-FOREIGN", "x")).isEqualTo(Reason.Kind.FOREIGN.with("x"));
    assertThat(Reason.ofError("MR-TEST", "x")).isEqualTo(Reason.other("MR-TEST: x"));
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "OTHER")
  void noTextChangesTheKind(Reason.Kind kind) {
    for (Reason.Kind imitated : Reason.Kind.values()) {
      Reason reason = kind.with(imitated.with("x").encoded());
      assertThat(Reason.decode(reason.encoded())).isEqualTo(reason);
    }
  }

  @Test
  void theSourcesConstantHasItsTag() {
    assertThat(CopySource.Entry.NotCopyable.ABSENT.reason())
        .isEqualTo(
            Reason.decode("does not exist yet: Millrace replicates it from its first document"));
  }
}
