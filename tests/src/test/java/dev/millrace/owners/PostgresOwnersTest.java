package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.lab.Lab;
import dev.millrace.testing.RepeatsInherited;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The owners of tables in PostgreSQL. */
@RepeatsInherited(
    except = {
      "aCheckpointOfAnEarlierReleaseProtectsItsTables",
      "aJobThatRanBeforeTheUpgradeKeepsNoDropFromTheTable",
      "aLateRenameLeavesTheTableOfTheNewNameToItsOwner",
      "aNewCollectionIsLeftToTheRunningPipelineThatMasksIt",
      "aNewCollectionWaitsForThePipelineThatMasksItWhileThatIsDown",
      "aPipelineWithAFilterGetsNoTableOfAnOwnerThatIsDown",
      "aSuccessorRepeatsTheRenameOfACollectionThatItHasFilledItself",
      "anotherSourceGetsATableOnlyWithOverwrite",
      "neitherTheDropOfAViewNorARepairTouchesItsTable"
    })
class PostgresOwnersTest extends SqlOwnerCases {
  @BeforeEach
  void createDatabase() {
    Lab.postgres().createDatabase(database);
  }

  @Override
  String sink() {
    return "type: postgres, url: '%s'".formatted(Lab.postgres().uri(database));
  }

  @Override
  Connection connect() throws SQLException {
    return DriverManager.getConnection(Lab.postgres().url(database));
  }

  @Test
  void anUpgradedPipelineContinuesIfItMayCreateNoTable() throws Exception {
    insert(production, "orders", 0, 2);
    Neighbour shop = ofProduction("shop", "").start().awaitConsistent();
    shop.close();
    forgetOwners();
    execute(
        "CREATE FUNCTION forbid() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN RAISE insufficient_privilege; END'",
        "CREATE EVENT TRIGGER frozen ON ddl_command_start EXECUTE FUNCTION forbid()");

    insert(production, "orders", 2, 3);

    assertThat(shop.start().awaitRows("orders", 3).command("verify").code()).isZero();
  }
}
