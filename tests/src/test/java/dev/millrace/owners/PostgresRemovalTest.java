package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.cli.Ran;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.lab.Lab;
import dev.millrace.testing.RepeatsInherited;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@RepeatsInherited(
    except = {
      "aPrintedDropNamesExactlyItsTableOrIsLeftOut",
      "anInstanceThatCannotBeAskedWritesNothingAfterwards",
      "keptRowsAndPrivateFieldsStayProtectedAgainstAnyName",
      "theLastDropLeavesOnlyTheTermAndFreesTheNames"
    })
class PostgresRemovalTest extends SqlRemovalCases {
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

  @Override
  boolean hasEscapes() {
    return true;
  }

  @Override
  String listing() {
    return "SELECT tablename FROM pg_tables WHERE schemaname = 'public'";
  }

  @Test
  void deadLettersAreDeletedOnlyWithConsentAndAWarning() throws Exception {
    OwnerCases.insert(source, "orders", 0, 1);
    Neighbour shop = pipeline(name, "").start().awaitConsistent();
    execute("ALTER TABLE orders ADD CHECK (n <> 1)");
    OwnerCases.insert(source, "orders", 1, 3);
    shop.awaitRows("orders", 2).close();

    Ran refused = shop.command("remove");
    assertThat(refused.code()).isEqualTo(ExitCode.USAGE);
    assertThat(refused.out()).contains("1 dead letter");
    assertThat(refused.err()).contains("last copy", "--yes");
    assertThat(query("SELECT term FROM millrace_state")).containsExactly("1");
    assertThat(ownTablesWithRows()).contains("millrace_dead_letters");

    remove(shop);
    assertThat(ownTablesWithRows()).doesNotContain("millrace_dead_letters");
  }
}
