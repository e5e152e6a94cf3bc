package dev.millrace.ha.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstanceFolderTest {
  @TempDir Path folder;

  private String id() {
    try (InstanceFolder home = InstanceFolder.lockIn(folder)) {
      return home.id();
    }
  }

  @Test
  void anInstanceFindsItsIdAgain() {
    assertThat(id()).isEqualTo(id());
  }

  @Test
  void refusesAFolderOfANewerFormat() throws IOException {
    id();
    Files.writeString(folder.resolve("1/format"), "2\n");
    assertThatThrownBy(this::id).hasMessageContaining("MR-STATE-NEWER");
  }
}
