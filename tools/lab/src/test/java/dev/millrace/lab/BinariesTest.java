package dev.millrace.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BinariesTest {
  @TempDir private Path folder;

  @Test
  void theServersOfThisMachineAreFoundAndNewEnough() {
    assumeFalse(Lab.serversSkipped(), "servers=skip");
    assertThat(Binaries.version(Binaries.system().mongod()))
        .isGreaterThanOrEqualTo(Binaries.OLDEST_MONGOD);
    assertThat(Binaries.version(Binaries.system().postgres()))
        .isGreaterThanOrEqualTo(Binaries.OLDEST_POSTGRES);
  }

  @Test
  void usesTheEnvironmentFirstAndReportsAWrongValue() throws IOException {
    Path mongod = script("mongod", "db version v9.0.0");
    assertThat(binaries(Map.of("MONGOD", mongod.toString())).mongod("")).isEqualTo(mongod);
    assertThatThrownBy(() -> binaries(Map.of("MONGOD", "/nowhere")).mongod())
        .isInstanceOf(ServerUnavailable.class)
        .hasMessageStartingWith("MR-LAB-01")
        .hasMessageContaining("/nowhere");
  }

  @Test
  void postgresNeedsItsInitdbBesideIt() throws IOException {
    Files.createDirectory(folder.resolve("bin"));
    Path postgres = script("bin/postgres", "postgres (PostgreSQL) 18.6");
    Binaries binaries = binaries(Map.of("POSTGRES_BIN", folder.resolve("bin").toString()));
    assertThatThrownBy(binaries::postgres)
        .isInstanceOf(ServerUnavailable.class)
        .hasMessageStartingWith("MR-LAB-01")
        .hasMessageContaining("initdb");
    script("bin/initdb", "");
    assertThat(binaries.postgres()).isEqualTo(postgres);
    assertThat(Binaries.version(postgres)).isEqualTo(new Version(18, 6, 0));
  }

  @Test
  void postgresOnThePathIsTakenWhenNoneCanBeFetched() throws IOException {
    Files.createDirectory(folder.resolve("bin"));
    Path postgres = script("bin/postgres", "postgres (PostgreSQL) 14.1");
    script("bin/initdb", "");
    executable("bin/python3", "#!/bin/sh\nexit 1\n");
    assertThat(binaries(Map.of("PATH", folder.resolve("bin").toString())).postgres())
        .isEqualTo(postgres);
  }

  @Test
  void aServerOnThePathMustBeNewEnough() throws IOException {
    Path path = Files.createDirectory(folder.resolve("bin"));
    Path server = script("bin/nats-server", "nats-server: v2.12.1");
    Binaries binaries = binaries(Map.of("PATH", path.toString()));
    assertThat(binaries.natsServer("")).isEqualTo(server);
    script("bin/nats-server", "nats-server: v2.12.0");
    assertThatThrownBy(() -> binaries.natsServer(""))
        .hasMessageContaining("NATS_SERVER")
        .hasMessageContaining("2.12.1");
    assertThat(binaries.natsServerOld()).contains(server);
  }

  @Test
  void aZipIsFetchedOnceAndUnpackedExecutable() throws IOException {
    MavenZip pinned = new MavenZip("g.h", "thing", "1.0", Downloads.sha256(zipInMaven()));
    List<String> progress = new ArrayList<>();

    Path binary = pinned.server(host(progress));

    assertThat(Binaries.version(binary)).isEqualTo(new Version(1, 2, 3));
    assertThat(pinned.server(host(progress))).isEqualTo(binary);
    assertThat(progress).hasSize(2);
  }

  @Test
  void deletesAZipWithAnotherChecksum() throws IOException {
    zipInMaven();
    MavenZip pinned = new MavenZip("g.h", "thing", "1.0", "00".repeat(32));

    assertThatThrownBy(() -> pinned.server(host(new ArrayList<>())))
        .isInstanceOfSatisfying(
            ServerUnavailable.class,
            e -> assertThat(e.code()).isEqualTo(ServerUnavailable.WRONG_CHECKSUM));
    assertThat(folder.resolve("millrace/thing-1.0")).isEmptyDirectory();
  }

  /** Writes a zip with a server, and a script in the place of Maven that delivers it. */
  private Path zipInMaven() throws IOException {
    Path file = folder.resolve("thing-1.0.zip");
    try (OutputStream out = Files.newOutputStream(file);
        ZipOutputStream zip = new ZipOutputStream(out)) {
      zip.putNextEntry(new ZipEntry("thing-1.0/bin/thing"));
      zip.write("#!/bin/sh\necho v1.2.3\n".getBytes(StandardCharsets.UTF_8));
    }
    executable("mvn", "#!/bin/sh\ncp '" + file + "' \"${5#*=}\"\n");
    return file;
  }

  private Host host(List<String> progress) {
    return new Host(
        Map.of("PATH", folder.toString(), "XDG_CACHE_HOME", folder.toString()),
        Host.PINNED_PLATFORM,
        progress::add);
  }

  private Binaries binaries(Map<String, String> more) {
    Map<String, String> environment =
        new java.util.HashMap<>(Map.of("XDG_CACHE_HOME", folder.resolve("none").toString()));
    environment.putAll(more);
    return new Binaries(environment, line -> {});
  }

  private Path script(String name, String output) throws IOException {
    return executable(name, "#!/bin/sh\necho '" + output + "'\n");
  }

  private Path executable(String name, String text) throws IOException {
    Path file = Files.writeString(folder.resolve(name), text);
    assertThat(file.toFile().setExecutable(true)).isTrue();
    return file;
  }
}
