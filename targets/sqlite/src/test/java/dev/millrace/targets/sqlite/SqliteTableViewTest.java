package dev.millrace.targets.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.TableViewCases;
import dev.millrace.table.TableOptions;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SqliteTableViewTest extends TableViewCases {
  @TempDir Path folder;

  @Override
  protected FreshDatabase place() {
    return new SqliteFolder(folder);
  }

  @Test
  void createsNoFile() {
    assertThatThrownBy(() -> place().view(TableOptions.USUAL, "p"))
        .hasMessageStartingWith("MR-VERIFY-NOTHING: ");
    assertThat(place().exists()).isFalse();
  }
}
