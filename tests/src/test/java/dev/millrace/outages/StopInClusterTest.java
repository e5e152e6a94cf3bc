package dev.millrace.outages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.model.ReplaceOptions;
import dev.millrace.cli.Ran;
import dev.millrace.harness.Relay;
import dev.millrace.harness.RelayFixture;
import dev.millrace.lab.Lab;
import dev.millrace.lab.Ports;
import dev.millrace.sql.database.Queries;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.bson.Document;
import org.junit.jupiter.api.Test;

/** The stop of one pipeline outlasts its leader, and the other pipeline does not notice it. */
@GuardsData
class StopInClusterTest extends RelayFixture {
  private static final List<String> TEAMS = List.of("crm", "sales");

  private final Map<Relay, Path> files = new LinkedHashMap<>();

  private void startInstance(String name) throws IOException {
    String pipelines =
        TEAMS.stream()
            .map(it ->
                "{name: %1$s, source: {uri: '%2$s', collections: [%1$s]}, %3$s, sink: {type: postgres, url: '%4$s', schema: %1$s}}"
                    .formatted(
                        it, mongo().uri(database), Patience.YAML, Lab.postgres().uri(database)))
            .collect(Collectors.joining(", "));
    Path file =
        Files.writeString(
            folder.resolve(name + ".yaml"),
            "{http: {port: %d, token: t}, cluster: {size: 3, log: '%s'}, pipelines: [%s]}"
                .formatted(Ports.free(), folder.resolve("raft-" + name), pipelines));
    Relay relay = relay(name, Map.of(), file.toString());
    files.put(relay, file);
    relay.start();
  }

  /** Repeats the command, because the leader can change at any time on a busy machine. */
  private String succeeded(String... words) {
    Path file = files.values().iterator().next();
    return await()
        .until(
            () -> Ran.of(List.of(words), file.toString()),
            it -> it.code() == 0 && !it.out().contains("could not be stored"))
        .out();
  }

  private Relay awaitLeaderWithStop() {
    return await()
        .until(
            () ->
                files.keySet().stream()
                    .filter(it -> it.pipeline(0).path("stop").path("stored").asBoolean(false))
                    .filter(it -> it.pipeline(1).path("state").asString("").equals("running"))
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  private List<String> query(String sql) throws SQLException {
    try (Connection target = DriverManager.getConnection(Lab.postgres().url(database))) {
      return Queries.texts(target, sql);
    }
  }

  private List<String> rows(String team) throws SQLException {
    return query("SELECT id || ' ' || zip FROM %1$s.%1$s".formatted(team));
  }

  private void awaitMoreSales() throws SQLException {
    List<String> before = rows("sales");
    await().until(() -> !before.containsAll(rows("sales")));
  }

  private void write(String team, int id, Object zip) {
    mongo()
        .client()
        .getDatabase(database)
        .getCollection(team)
        .replaceOne(
            new Document("_id", id), new Document("zip", zip), new ReplaceOptions().upsert(true));
  }

  @Test
  void aColumnIsRetypedWhileTheOtherPipelineRunsAndTheLeaderIsKilled() throws Exception {
    Lab.postgres().createDatabase(database);
    TEAMS.forEach(it -> write(it, 0, 0));
    for (String name : List.of("first", "second", "third")) {
      startInstance(name);
    }
    AtomicBoolean isWriting = new AtomicBoolean(true);
    keep(() -> isWriting.set(false));
    CompletableFuture<Void> writes =
        CompletableFuture.runAsync(() -> {
          for (int i = 1; isWriting.get(); i++) {

            for (String team : TEAMS) {
              write(team, i % 200, i);
            }
          }
        });
    await().ignoreExceptions().until(() -> rows("crm").size() > 10 && rows("sales").size() > 10);

    assertThat(succeeded("stop", "crm")).contains("The stop is stored");
    List<String> atStop = rows("crm");
    write("crm", 1_000, "EC1A");
    awaitMoreSales();
    Relay leader = awaitLeaderWithStop();
    leader.kill();
    files.remove(leader);
    awaitLeaderWithStop();
    awaitMoreSales();
    assertThat(rows("crm")).containsExactlyInAnyOrderElementsOf(atStop);

    succeeded("tables", "upgrade", "-p", "crm", "--retype", "crm.zip=text");
    assertThat(succeeded("start", "crm"))
        .containsPattern("follower \\S+: applied the configuration");
    await().until(() -> rows("crm").contains("1000 EC1A"));
    isWriting.set(false);
    writes.join();

    for (String team : TEAMS) {
      List<String> documents =
          mongo()
              .client()
              .getDatabase(database)
              .getCollection(team)
              .find()
              .map(it -> it.get("_id") + " " + it.get("zip"))
              .into(new ArrayList<>());
      await()
          .untilAsserted(
              () -> assertThat(rows(team)).containsExactlyInAnyOrderElementsOf(documents));
      succeeded("verify", team);
    }
  }
}
