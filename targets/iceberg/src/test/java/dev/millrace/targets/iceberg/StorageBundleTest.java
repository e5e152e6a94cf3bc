package dev.millrace.targets.iceberg;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.lab.Binaries;
import dev.millrace.lab.MavenJars;
import dev.millrace.targets.iceberg.HttpStub.Answer;
import dev.millrace.targets.iceberg.HttpStub.Request;
import dev.millrace.targets.iceberg.storage.StorageClients;
import dev.millrace.targets.iceberg.storage.TableFileIO;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The real libraries of Google and Azure, against a server that accepts each upload. */
class StorageBundleTest {
  private static final MavenJars BUNDLES =
      new MavenJars(
          "iceberg-bundles",
          List.of(
              "org.apache.iceberg:iceberg-gcp-bundle:1.11.0",
              "org.apache.iceberg:iceberg-azure-bundle:1.10.0"),
          "a05b2f96dfae7340bc750a62a6b810131af74222f2cdc68b657c331b473a42e8");
  private static final String GOOGLE = "gs://lake/file";
  private static final String AZURE = "abfs://lake@127.0.0.1/file";

  @TempDir Path folder;
  @AutoClose private final HttpStub storage = new HttpStub(StorageBundleTest::accept);
  private Instant now = Instant.now();

  private static Answer accept(Request request) {
    int status = request.is("PUT /account/.*") ? 201 : 200;
    return new Answer(
        status,
        "{\"bucket\": \"lake\", \"name\": \"file\", \"size\": \"4\"}",
        Map.of(
            "Location",
            "http://" + request.header("Host") + "/upload?upload_id=1",
            "Content-Type",
            "application/json"));
  }

  private StorageClients clients(Path plugins) {
    return new StorageClients(new TestLake(folder).target("").catalog(), plugins, () -> now);
  }

  /** With a project, a key and a host, the libraries ask no metadata service. */
  private Map<String, String> vended(String key) {
    return Map.ofEntries(
        Map.entry("s3.endpoint", storage.url()),
        Map.entry("gcs.project-id", "test"),
        Map.entry("gcs.service.host", storage.url()),
        Map.entry("gcs.oauth2.token", key),
        Map.entry(
            "gcs.oauth2.token-expires-at",
            Long.toString(now.plus(Duration.ofHours(1)).toEpochMilli())),
        Map.entry("adls.connection-string.127.0.0.1", storage.url() + "/account"),
        Map.entry("adls.sas-token.127.0.0.1", "sig=" + key));
  }

  @ParameterizedTest
  @CsvSource({
    GOOGLE + ", iceberg-gcp-bundle-1.12.0.jar",
    AZURE + ", iceberg-azure-bundle-1.12.0.jar"
  })
  void namesAMissingOrDamagedJarAndSendsNothingToS3(String location, String jar)
      throws IOException {
    try (StorageClients clients = clients(folder)) {
      TableFileIO files = clients.open(vended("first"));
      assertThatThrownBy(() -> files.deleteFile(location))
          .hasMessageContainingAll("MR-ICEBERG-STORAGE", "is missing", jar, folder.toString());
      Files.writeString(folder.resolve(jar), "half a download");
      assertThatThrownBy(() -> files.deleteFile(location))
          .hasMessageContainingAll("cannot be loaded", jar);
    }
    assertThat(storage.seen(".*")).isEmpty();
  }

  @SystemTest
  @NeedsServers
  @ParameterizedTest
  @ValueSource(strings = {GOOGLE, AZURE})
  void uploadsAFileWithTheKeysOfItsEnd(String location) throws IOException {
    try (StorageClients clients = clients(Binaries.system().mavenJars(BUNDLES))) {
      TableFileIO files = clients.open(vended("first"));
      files.renewWith(() -> clients.open(vended("second")));
      try (OutputStream file = files.newOutputFile(location).createOrOverwrite()) {
        file.write("rows".getBytes(UTF_8));
        now = now.plus(Duration.ofMinutes(58));
      }
    }
    assertThat(storage.seen(".*"))
        .allMatch(it -> (it.uri() + it.header("Authorization")).contains("second"))
        .anyMatch(it -> it.body().equals("rows"));
  }
}
