package dev.millrace.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NativeLibrariesTest {
  private final Properties system = new Properties();
  @TempDir Path folder;

  @BeforeEach
  void mountTheTemporaryFolderWithNoexec() {
    system.put("java.io.tmpdir", folder.resolve("noexec").toString());
  }

  private void offer(String name) {
    NativeLibraries.fallBackTo(
        folder.resolve(name), system, it -> !it.startsWith(folder.resolve("noexec")));
  }

  @Test
  void changesNothingIfTheTemporaryFolderWorks() {
    system.put("java.io.tmpdir", folder.toString());

    NativeLibraries.fallBackTo(folder, system, NativeLibraries::canRunCode);
    NativeLibraries.redirect("org.sqlite.tmpdir", system);

    assertThat(system).containsOnlyKeys("java.io.tmpdir");
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void takesTheFirstFolderThatCanRunCode() {
    List.of("noexec/cache", "state", "index").forEach(this::offer);

    assertThat(NativeLibraries.FOLDER_PROPERTIES)
        .map(system::getProperty)
        .containsOnly(folder.resolve("state/native").toString());
    assertThat(folder.resolve("index")).doesNotExist();
  }

  @Test
  void keepsTheChoiceOfTheUser() {
    system.put("ZstdTempFolder", "/own");

    offer("cache");
    NativeLibraries.redirect("org.sqlite.tmpdir", system);

    assertThat(system).containsEntry("ZstdTempFolder", "/own").containsKey("org.sqlite.tmpdir");
  }

  @Test
  void removesOnlyOldLibraries() throws IOException {
    Path unpacked = Files.createDirectories(folder.resolve("cache/native"));
    Files.createFile(unpacked.resolve("snappy-new.so"));
    for (String name : List.of("snappy-old.so", "notes.txt")) {
      Files.setLastModifiedTime(Files.createFile(unpacked.resolve(name)), FileTime.fromMillis(0));
    }

    offer("cache");

    assertThat(unpacked.toFile().list()).containsExactlyInAnyOrder("snappy-new.so", "notes.txt");
  }

  @Test
  void recognisesNativeCodeThatCannotLoadButNotAMissingClass() {
    assertThat(
            List.<Throwable>of(
                new UnsatisfiedLinkError(
                    "/tmp/libzstd-jni-1.so: failed to map segment from shared object"),
                new NoClassDefFoundError("Could not initialize class org.xerial.snappy.Snappy")))
        .allMatch(
            it -> NativeLibraries.isCauseOf(new IllegalStateException("a thread failed", it)));
    assertThat(NativeLibraries.isCauseOf(new NoClassDefFoundError("org/sqlite/JDBC"))).isFalse();
  }

  @Test
  void aFolderThatCannotBeWrittenRunsNoCode() {
    assertThat(NativeLibraries.canRunCode(folder.resolve("missing"))).isFalse();
  }
}
