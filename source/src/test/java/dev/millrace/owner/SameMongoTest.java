package dev.millrace.owner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.checkpoint.internal.scope.RowRules;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.source.mongo.scan.ScannedServer;
import dev.millrace.testing.Changes;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.bson.BsonTimestamp;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What each caller concludes from a stored id of a deployment and the present one. ID1 and ID2
 * stand for ObjectIds.
 */
class SameMongoTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");

  /**
   * @param position whether a pipeline accepts the resume position in a stream or a topic
   * @param namesake what decides whether a pipeline with the same name reads the same source
   * @param neighbour what decides that for the owner of a table
   * @param dormant when a pipeline of 1.0 counts as one of the same source
   */
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # stored,     present,      position, namesake, neighbour,     dormant
          ID1,          ID1,          true,     same,     same,          always
          ID1,          ID2,          false,    other,    other,         never
          ID1,          rs0,          true,     hosts,    uuid or hosts, never
          rs0,          ID1,          true,     hosts,    uuid or hosts, never
          ID1,          '',           true,     hosts,    uuid or hosts, never
          '',           ID1,          true,     hosts,    uuid or hosts, always
          '',           '',           true,     hosts,    uuid or hosts, always
          rs0,          rs0,          true,     hosts,    uuid or hosts, if stopped
          rs0,          rs1,          true,     hosts,    uuid or hosts, never
          rs,           rs0,          true,     hosts,    uuid or hosts, never
          rs0,          rs0/user:a:1, true,     hosts,    uuid or hosts, if stopped
          rs0/user:a:1, rs0,          true,     hosts,    uuid or hosts, never
          rs0/user:a:1, rs0/user:a:1, true,     same,     uuid or hosts, always
          rs0/user:a:1, rs0/user:a:2, false,    other,    uuid,          never
          rs0/user:a:1, rs0/user:b:2, true,     hosts,    uuid or hosts, never
          rs0/user:a:1, rs1/user:a:2, true,     hosts,    uuid or hosts, never
          /user:a:1,    /user:a:2,    false,    other,    uuid,          never
          /user:a:1,    user:a:1,     true,     hosts,    uuid or hosts, never
          user:a:1,     user:a:1,     true,     same,     uuid or hosts, always
          user:a:1,     user:a:2,     false,    other,    uuid,          never
          user:a:1,     user:b:2,     true,     hosts,    uuid or hosts, never
          admin:1,      admin:1,      true,     same,     same,          always
          admin:1,      admin:2,      false,    other,    other,         never
          admin:1,      user:a:1,     true,     hosts,    uuid or hosts, never
          admin:1,      ID1,          true,     hosts,    uuid or hosts, never
          """)
  void ownersUseOtherEvidenceIfTheIdsProveNothing(
      String storedId,
      String presentId,
      boolean position,
      String namesake,
      String neighbour,
      String dormant) {
    String stored = expand(storedId);
    String present = expand(presentId);

    assertThat(PipelineIdentity.haveSameWriter(checkpoint(stored), checkpoint(present)))
        .isEqualTo(position);
    assertThat(answerOfNamesakes(stored, present)).isEqualTo(namesake);
    assertThat(answerOfOwnSource(stored, present)).isEqualTo(neighbour);
    assertThat(answerOfOwners(stored, present)).isEqualTo(dormant);
  }

  /**
   * A set name that is empty stands for a mongos. The answer of a scan is missing if it depends on
   * a request to the server; {@code ScanningOpenerTest} has those.
   */
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # stored,     set name, present, stream refuses, scan
          ID1,          rs0,      ID1,     false,          SAME
          ID1,          rs0,      ID2,     true,           OTHER
          ID1,          rs0,      rs0,     false,          UNKNOWN
          ID1,          '',       ID1,     false,          SAME
          ID1,          '',       ID2,     true,           OTHER
          ID1,          '',       '',      false,          UNKNOWN
          '',           rs0,      ID1,     false,          UNKNOWN
          '',           '',       '',      false,          UNKNOWN
          rs0,          rs0,      rs0,     false,          UNKNOWN
          rs0,          rs0,      ID1,     false,          UNKNOWN
          rs0,          rs1,      rs1,     true,           OTHER
          rs0,          rs1,      ID1,     true,           OTHER
          rs0,          '',       ID1,     true,           OTHER
          rs0,          '',       '',      true,           OTHER
          rs0/user:a:1, rs1,      rs1,     true,           OTHER
          rs0/user:a:1, '',       ID1,     true,           OTHER
          rs0/user:a:1, rs0,      rs0,     true,
          admin:1,      rs0,      ID1,     true,
          """)
  void aSourceAlsoTakesAnotherSetNameAsProof(
      String stored, String setName, String present, boolean refuses, String scan) {
    ServerFacts facts =
        new ServerFacts(
            "8.0.0", false, setName, expand(present), Duration.ZERO, new BsonTimestamp());
    ScannedServer scanned = new ScannedServer(facts, Optional.empty(), expand(present), 0);

    assertThat(facts.isAnotherThan(expand(stored))).isEqualTo(refuses);
    if (scan != null) {
      assertThat(scanned.comparedWith(expand(stored), null)).hasToString(scan);
    }
  }

  private static String answerOfNamesakes(String stored, String present) {
    Writer known = writer(stored, "mongo", "");
    if (Namesakes.hasOtherSource(known, present, "mongo")) {
      return "other";
    }
    return Namesakes.hasOtherSource(known, present, "elsewhere") ? "hosts" : "same";
  }

  private static String answerOfOwnSource(String stored, String present) {
    if (isReadBy(stored, present, "elsewhere", false)) {
      return "same";
    }
    if (!isReadBy(stored, present, "elsewhere", true)) {
      return "other";
    }
    return isReadBy(stored, present, "mongo", false) ? "uuid or hosts" : "uuid";
  }

  private static boolean isReadBy(String stored, String present, String hosts, boolean sharesUuid) {
    Map<Namespace, UUID> listed = Map.of(ORDERS, UUID.randomUUID());
    return new OwnSource(writer(present, hosts, ""), () -> Optional.of(listed))
        .isReadBy(writer(stored, "mongo", ""), () -> sharesUuid ? listed : Map.of());
  }

  private static String answerOfOwners(String stored, String present) {
    Writer active = writer(present, "", Run.UNKNOWN);
    if (Owners.hasRowsBeyond(writer(stored, "", ""), active, ORDERS)) {
      return "never";
    }
    return Owners.hasRowsBeyond(writer(stored, "", Run.UNKNOWN), active, ORDERS)
        ? "if stopped"
        : "always";
  }

  private static Writer writer(String deployment, String hosts, String run) {
    return new Writer("shop", deployment, hosts, RowRules.NONE, false, run);
  }

  private static Checkpoint checkpoint(String deployment) {
    return Checkpoint.initial(new Changes().highWater(), Term.NONE, deployment, "shop/*");
  }

  private static String expand(String id) {
    return id.replace("ID", "0123456789abcdef0123456");
  }
}
