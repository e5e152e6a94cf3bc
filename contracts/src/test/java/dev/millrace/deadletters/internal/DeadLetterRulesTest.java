package dev.millrace.deadletters.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.model.Namespace;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DeadLetterRulesTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");

  @Test
  void countsAgainOnlyIfAnAcceptedDocumentHadADeadLetter() {
    Set<String> stored = new HashSet<>(Set.of("1", "2"));
    CountingRules rules = new CountingRules();
    rules.restore(Map.of(ORDERS, 2L));

    rules.accepted(stored, ORDERS, List.of("3"));
    rules.prepareCommit(stored);
    assertThat(rules.recounts).isZero();

    rules.accepted(stored, ORDERS, List.of("2", "3"));
    rules.prepareCommit(stored);
    rules.committed();
    assertThat(rules.count()).isEqualTo(1);
  }

  private static final class CountingRules extends DeadLetterRules<Set<String>, RuntimeException> {
    private int recounts;

    @Override
    protected Map<Namespace, Long> countStored(Set<String> stored) {
      recounts++;
      return Map.of(ORDERS, (long) stored.size());
    }

    @Override
    protected boolean delete(Set<String> stored, Namespace collection, Collection<String> ids) {
      return stored.removeAll(ids);
    }

    @Override
    protected Set<String> among(Set<String> stored, Namespace collection, Collection<String> ids) {
      return Set.of();
    }

    @Override
    protected void put(Set<String> stored, List<DeadLetter> letters) {}

    @Override
    protected void updateReasons(Set<String> stored, List<DeadLetter> letters) {}

    @Override
    protected void deleteAll(Set<String> stored, Namespace collection) {}

    @Override
    protected void deleteOlder(Set<String> stored, Namespace collection, String version) {}

    @Override
    protected void move(Set<String> stored, Namespace from, Namespace to) {}
  }
}
