package dev.millrace.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Which program is taken, with scripts in the place of servers and of the tools that fetch them.
 */
class ChoiceOfServersTest {
  private static final String MAC = "Mac OS X on aarch64";

  @TempDir private Path folder;
  private final Map<String, String> variables = new HashMap<>();

  @Test
  void saysInOneSentenceWhatToInstallOnAnotherPlatform() {
    assertThatThrownBy(() -> on(MAC).mongod(""))
        .hasMessage(
            "MR-LAB-01 Install MongoDB 6.0.0 or newer and put mongod on PATH or set MONGOD to its path, because Millrace cannot download it (there is no package for Mac OS X on aarch64).");
    assertThatThrownBy(() -> on(MAC).natsServer(""))
        .hasMessageContainingAll("Install nats-server 2.12.1 or newer", MAC);
  }

  @Test
  void takesAnInstalledMongodOnAnotherPlatform() throws IOException {
    Path mongod = program("mongod", "echo db version v7.0.2");
    assertThat(on(MAC).mongod("")).isEqualTo(mongod);
    assertThatThrownBy(() -> Binaries.mongosBeside(mongod)).hasMessageContaining("Install mongos");
  }

  @Test
  void fetchesThePreferredVersionUnlessTheUserHasChosenAProgram() throws IOException {
    assertThatThrownBy(() -> on(Host.PINNED_PLATFORM).mongod("", "9.9"))
        .hasMessageContaining("it has packages of");

    Path mongod = program("mongod", "echo db version v6.0.2");
    variables.put("MONGOD", mongod.toString());
    assertThat(on(Host.PINNED_PLATFORM).mongod("", "8.0")).isEqualTo(mongod);
  }

  /** The download needs Python, which is not on this PATH. */
  @Test
  void takesACachedVersionIfItCannotDownloadThePreferredOne() throws IOException {
    String home = "millrace/mongodb-7.0.34-he2e579a_0";
    Files.createDirectories(folder.resolve(home).resolve("bin"));
    Files.createFile(folder.resolve(home).resolve(CacheFolder.READY));
    Path cached = program(home + "/bin/mongod", "echo db version v7.0.34");

    assertThat(on(Host.PINNED_PLATFORM).mongod("", "8.0")).isEqualTo(cached);
    assertThatThrownBy(() -> on(Host.PINNED_PLATFORM).mongod("8.0"))
        .hasMessageContaining("Install MongoDB 8.0 and");
  }

  @Test
  void neverTakesAnotherVersionThanTheChosenOne() throws IOException {
    Path mongod = program("mongod", "echo db version v7.0.2");
    variables.put("MONGOD", mongod.toString());
    assertThat(on(MAC).mongod("7.0")).isEqualTo(mongod);
    assertThatThrownBy(() -> on(MAC).mongod("8.0")).hasMessageContaining("Install MongoDB 8.0 and");
    assertThatThrownBy(() -> on(Host.PINNED_PLATFORM).mongod("7.0.3"))
        .hasMessageContaining("6.0.16, 7.0.34, 8.0.23, 8.3.7");
  }

  @Test
  void prefersAnInstalledNatsServerAndBuildsAnotherVersion() throws IOException {
    Path installed = program("nats-server", "echo nats-server: v2.12.4");
    goThatEndsWith(0);
    assertThat(on(MAC).natsServer("")).isEqualTo(installed);
    assertThat(Binaries.version(on(MAC).natsServer("2.14.1"))).isEqualTo(new Version(2, 14, 1));
  }

  @Test
  void keepsAFinishedInstallationButNotAnInterruptedOne() throws IOException {
    goThatEndsWith(1);
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> on(MAC).natsServer("2.14.1"))
          .hasMessageContaining("go install failed");
    }
    goThatEndsWith(0);
    Path built = on(MAC).natsServer("2.14.1");
    goThatEndsWith(1);
    assertThat(on(MAC).natsServer("2.14.1")).isEqualTo(built);
  }

  @Test
  void natsMustBeCompiledOnlyIfGoIsThereAndNoServerIs() throws IOException {
    assertThat(on(MAC).mustCompileNatsServer()).as("without Go").isFalse();
    goThatEndsWith(0);
    assertThat(on(MAC).mustCompileNatsServer()).isTrue();

    Path installed = program("nats-server", "echo 2.14.0");
    assertThat(on(MAC).mustCompileNatsServer()).as("with one on the path").isFalse();
    Files.delete(installed);

    on(MAC).natsServer("");
    assertThat(on(MAC).mustCompileNatsServer()).as("with one in the cache").isFalse();
  }

  @Test
  void buildsNatsWithCondaForgesGoIfTheInstalledOneIsMissingOrFails() throws IOException {
    Path cached =
        Files.createDirectories(
            folder.resolve(
                "millrace/go-%s-%s/bin"
                    .formatted(CondaPackage.GO.version(), CondaPackage.GO.build())));
    goThatEndsWith(0);
    Files.move(folder.resolve("go"), cached.resolve("go"));
    Files.createFile(cached.resolveSibling("millrace-ready"));
    Binaries linux = on(Host.PINNED_PLATFORM);

    assertThat(linux.mustCompileNatsServer()).isTrue();
    assertThat(Binaries.version(linux.natsServer("2.14.1"))).isEqualTo(new Version(2, 14, 1));
    goThatEndsWith(1);
    assertThat(Binaries.version(linux.natsServer("2.14.2"))).isEqualTo(new Version(2, 14, 2));
  }

  @Test
  void namesTheVariableIfTheCacheCannotBeUsed() throws IOException {
    Files.createFile(folder.resolve("millrace"));

    assertThatThrownBy(() -> on(Host.PINNED_PLATFORM).mongod(""))
        .hasMessageContainingAll("is not writable", "XDG_CACHE_HOME");
  }

  @Test
  void installsTheCondaInstallerOnlyOnce() throws IOException {
    // The script of the installer gets the package's folder as its fourth argument.
    program(
        "python3",
        """
        if [ "$2" = pip ]; then echo pip >>"$0.log"; exit; fi
        mkdir "$4/bin"
        cp "$0" "$4/bin/postgres"
        cp "$0" "$4/bin/mongod"
        """);
    Binaries linux = on(Host.PINNED_PLATFORM);

    assertThat(List.of(linux.mongod(""), linux.postgres(), linux.postgres18().orElseThrow()))
        .doesNotHaveDuplicates()
        .allSatisfy(it -> assertThat(it).startsWith(folder).isExecutable());
    assertThat(folder.resolve("python3.log")).hasContent("pip");
  }

  private void goThatEndsWith(int status) throws IOException {
    program(
        "go",
        """
        printf '#!/bin/sh\\necho %s\\n' "${2#*@}" >"$GOBIN/nats-server"
        chmod +x "$GOBIN/nats-server"
        """
            + "exit "
            + status);
  }

  private Binaries on(String platform) {
    variables.put("PATH", folder.toString());
    variables.put("XDG_CACHE_HOME", folder.toString());
    return new Binaries(new Host(variables, platform, line -> {}));
  }

  private Path program(String name, String script) throws IOException {
    Path file = Files.writeString(folder.resolve(name), "#!/bin/sh\n" + script + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
    return file;
  }
}
