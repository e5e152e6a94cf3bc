package dev.millrace.bench.connectors;

import dev.millrace.lab.ConnectServer;
import dev.millrace.lab.Poll;
import java.time.Duration;
import org.bson.BsonDocument;

/** Controls the connectors of a Kafka Connect worker. Each method fails if the worker refuses. */
public record WorkerApi(ConnectServer server) {
  public void create(String connector, String json) {
    put(connector + "/config", json);
  }

  /** Returns when the connector has no task left. */
  public void stop(String connector) {
    put(connector + "/stop", "");
    Poll.until(
        Duration.ofMinutes(1),
        () -> get("/" + connector + "/status").contains("\"tasks\":[]"),
        () -> new IllegalStateException(status()));
  }

  public void resume(String connector) {
    put(connector + "/resume", "");
  }

  /** Returns when the connector has this many running tasks. */
  public void awaitTasks(String connector, int tasks) {
    Poll.until(
        Duration.ofMinutes(1),
        () ->
            BsonDocument.parse(get("/" + connector + "/status")).getArray("tasks").stream()
                    .filter(it -> it.asDocument().getString("state").getValue().equals("RUNNING"))
                    .count()
                == tasks,
        () -> new IllegalStateException(status()));
  }

  public boolean hasFailed() {
    return status().contains("FAILED");
  }

  /** The states of all connectors and tasks as JSON, with their errors. */
  public String status() {
    return get("?expand=status");
  }

  private String get(String path) {
    return server.request("GET", "/connectors" + path, "").body();
  }

  private void put(String path, String json) {
    ConnectServer.Answer answer = server.request("PUT", "/connectors/" + path, json);
    if (answer.status() >= 300) {
      throw new IllegalStateException(path + ": " + answer.body());
    }
  }
}
