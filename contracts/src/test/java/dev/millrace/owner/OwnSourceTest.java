package dev.millrace.owner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.checkpoint.internal.scope.RowRules;
import dev.millrace.model.Namespace;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnSourceTest {
  private final Map<String, UUID> uuids = new HashMap<>();

  /**
   * The owner has the hosts "mongo", and the collections a1 and b1. A digit counts the rebuilds.
   */
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          rs0,          rs0,          mongo, a2 b2, false
          rs0,          rs0,          other, a2 b1, true
          rs0,          rs0,          mongo, c1,    true
          rs0,          rs0,          other, c1,    false
          rs0/user:x:1, rs0/user:x:1, mongo, a2 b2, true
          rs0/user:x:1, rs0/user:x:1, other, a2 b2, false
          rs0/user:x:1, rs0/user:x:2, mongo, a2 b1, true
          rs0/user:x:1, rs0/user:x:2, mongo, c1,    false
          admin:1,      admin:2,      mongo, a1 b1, false
          """)
  void theBestEvidenceDecidesForAllCollections(
      String ownersId, String ownId, String hosts, String collections, boolean isSame) {
    OwnSource source = new OwnSource(writer(ownId, hosts), () -> Optional.of(listed(collections)));
    assertThat(source.isReadBy(writer(ownersId, "mongo"), () -> listed("a1 b1"))).isEqualTo(isSame);
  }

  private static Writer writer(String deployment, String hosts) {
    return new Writer("shop", deployment, hosts, RowRules.NONE, false, "");
  }

  private Map<Namespace, UUID> listed(String collections) {
    return Stream.of(collections.split(" "))
        .collect(
            Collectors.toMap(
                it -> new Namespace("shop", it.substring(0, 1)),
                it -> uuids.computeIfAbsent(it, any -> UUID.randomUUID())));
  }
}
