package dev.millrace.targets.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.SQLiteJDBCLoader;
import org.sqlite.util.LibraryLoaderUtil;

class SqliteLibraryTest {
  private static final String NAME = LibraryLoaderUtil.getNativeLibName();

  @TempDir Path cache;

  @Test
  void unpacksTheLibraryOfThisVersionAndNothingElse() throws IOException {
    Path folder = SqliteLibrary.unpacked(cache);
    assertThat(folder).hasParentRaw(cache);
    assertThat(folder.getFileName().toString()).contains(SQLiteJDBCLoader.getVersion());
    assertThat(folder.toFile().list()).containsExactly(NAME);
    try (InputStream packed =
        SQLiteJDBCLoader.class.getResourceAsStream(
            LibraryLoaderUtil.getNativeLibResourcePath() + "/" + NAME)) {
      assertThat(folder.resolve(NAME)).hasBinaryContent(packed.readAllBytes());
    }
  }

  @Test
  void rejectsALibraryThatMayNotBeRun() throws IOException {
    SqliteLibrary.unpacked(cache).resolve(NAME).toFile().setExecutable(false, false);
    assertThatThrownBy(() -> SqliteLibrary.unpacked(cache))
        .isInstanceOf(AccessDeniedException.class);
  }

  @Test
  void unpacksItOnce() throws IOException {
    Path library = SqliteLibrary.unpacked(cache).resolve(NAME);
    Files.setLastModifiedTime(library, FileTime.fromMillis(0));
    SqliteLibrary.unpacked(cache);
    assertThat(Files.getLastModifiedTime(library).toMillis()).isZero();
  }
}
