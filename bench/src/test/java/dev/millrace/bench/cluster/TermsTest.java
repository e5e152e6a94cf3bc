package dev.millrace.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TermsTest {
  @Test
  void batchOfAnOldLeaderAfterANewerOneIsLate() throws Exception {
    Terms terms = new Terms();
    terms.note(1, 10);
    terms.note(1, 20);
    terms.note(3, 30);
    terms.note(3, 40);
    assertThat(terms.late()).isZero();
    terms.note(1, 50);
    assertThat(terms.late()).isEqualTo(1);
    assertThat(terms.latest()).isEqualTo(3);
    assertThat(terms.count()).isEqualTo(2);
    assertThat(terms.beganAfter(1)).isEqualTo(30);
  }
}
