package dev.millrace.ha.raft;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  @ParameterizedTest
  @ValueSource(strings = {"", "two", "99999999999", "\0\0", "ÿ"})
  void namesADamagedFormatFile(String content) throws IOException {
    id();
    Path file = Files.writeString(folder.resolve("1/format"), content, ISO_8859_1);
    assertThatThrownBy(this::id).hasMessageContainingAll("MR-CLUSTER-LOG", file + " is damaged");
  }

  @Test
  void replacesADamagedId() throws IOException {
    id();
    Files.write(folder.resolve("1/id"), new byte[] {-1, -2});
    assertThat(id()).matches("[0-9a-f]{8}").isEqualTo(id());
  }
}
