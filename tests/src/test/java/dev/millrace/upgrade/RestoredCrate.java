package dev.millrace.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import dev.millrace.targets.crate.LiveCrate;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The CrateDB tables of a fixture, which has the requests that wrote them. A dump would lose the
 * order in which columns were added, which shows who declared them.
 */
final class RestoredCrate {
  private RestoredCrate() {}

  /** Returns the schema, which drops its tables when it is closed. */
  static LiveCrate load(Path requests, String schema) throws IOException, InterruptedException {
    LiveCrate crate = new LiveCrate(schema);
    if (crate.query("SELECT version()").toString().contains("CrateDB 5.")) {
      crate.close();
      abort("needs CrateDB 6 or newer at CRATEDB_URL");
    }
    // A test that was killed may have left its tables.
    crate.tables().forEach(it -> crate.query("DROP TABLE " + crate.quoted(it)));
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      for (String body : Files.readAllLines(requests)) {
        HttpRequest request =
            HttpRequest.newBuilder(LiveCrate.node().resolve("/_sql"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        assertThat(http.send(request, HttpResponse.BodyHandlers.ofString()).body())
            .as(body)
            .contains("\"rowcount\"")
            .doesNotContain("\"error");
      }
    }
    return crate;
  }
}
