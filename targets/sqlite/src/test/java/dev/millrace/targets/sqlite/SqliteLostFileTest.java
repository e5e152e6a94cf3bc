package dev.millrace.targets.sqlite;

import static dev.millrace.sql.ColumnSetup.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.sql.ColumnFixture;
import dev.millrace.sql.Reading;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SqliteLostFileTest extends ColumnFixture {
  @TempDir Path folder;

  @Override
  protected SqliteFolder place() {
    return new SqliteFolder(folder);
  }

  @TempDir Path elsewhere;

  private void begin() {
    open(settings("{}"));
    deliver(order("{_id: 1}"));
    assertThat(sink.needsParcel()).isFalse();
  }

  private void assertStops() {
    assertThat(sink.needsParcel()).isTrue();
    assertThatThrownBy(() -> deliver(order("{_id: 2}")))
        .hasMessageContaining("MR-SQLITE-FILE-GONE");
    sink.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"sink.db", "sink.db-wal", "sink.db-shm"})
  void stopsIfAFileIsDeleted(String name) throws IOException {
    begin();
    Files.delete(folder.resolve(name));
    assertStops();
  }

  @Test
  void stopsIfTheFolderIsRemoved() throws IOException {
    begin();
    Files.move(folder, elsewhere.resolve("moved"));
    assertStops();
  }

  @Test
  void completesAMovedFileAndLeavesItsReplacementAlone() throws IOException {
    SqliteFolder other = new SqliteFolder(elsewhere);
    new Reading(other).execute("CREATE TABLE mine (n)");
    begin();
    Path moved = Files.move(place().file(), elsewhere.resolve("moved"));
    Files.move(other.file(), place().file());
    assertStops();
    Files.move(moved, other.file());
    assertThat(place().tables()).containsExactly("mine");
    assertThat(new Reading(other).lines("SELECT id FROM orders")).containsExactly("1");
  }
}
