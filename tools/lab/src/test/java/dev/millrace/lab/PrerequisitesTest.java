package dev.millrace.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrerequisitesTest {
  @TempDir private Path folder;

  @Test
  void needsPipOnlyForServers() throws IOException {
    program("python3", "echo No module named pip; exit 1");

    assertThat(problemsOn(Host.PINNED_PLATFORM, true)).contains("python3-pip");
    assertThat(problemsOn(Host.PINNED_PLATFORM, false)).doesNotContain("pip");
  }

  @Test
  void needsNoPythonIfTheServersAreInstalled() throws IOException {
    program("mongod", "echo db version v7.0.2");
    program("postgres", "echo postgres 14.1");
    program("initdb", "");

    assertThat(problemsOn(Host.PINNED_PLATFORM, true)).doesNotContain("pip");
  }

  @Test
  void namesTheVariablesOnAPlatformWithoutPackages() {
    assertThat(problemsOn("Linux on aarch64", true)).contains("MONGOD", "aarch64");
  }

  private String problemsOn(String platform, boolean withServers) {
    Map<String, String> variables =
        Map.of("PATH", folder.toString(), "XDG_CACHE_HOME", folder.toString());
    Host host = new Host(variables, platform, line -> {});
    return String.join("\n", new Prerequisites(host).missingTools(withServers));
  }

  private void program(String name, String script) throws IOException {
    Path file = Files.writeString(folder.resolve(name), "#!/bin/sh\n" + script + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }
}
