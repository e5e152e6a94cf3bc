package dev.millrace.http;

import dev.millrace.testing.Patience;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The process of a browser, and the WebSocket that controls it. Chromium's DevTools protocol and
 * WebDriver BiDi have the same form of commands and answers.
 */
final class BrowserProcess implements AutoCloseable {
  private final Process process;
  private final WebSocket socket;
  private final BlockingQueue<JsonNode> answers = new LinkedBlockingQueue<>();
  private int last;

  /**
   * @param announcement what the browser prints before the address of its WebSocket
   * @param path is added to that address
   */
  BrowserProcess(List<String> command, String announcement, String path) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("TZ", Browser.TIME_ZONE);
    process = builder.start();
    BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
    String line;
    do {
      line = output.readLine();
      if (line == null) {
        throw new IOException("the browser ended");
      }
    } while (!line.startsWith(announcement));
    Thread.ofPlatform().daemon().start(() -> output.lines().forEach(any -> {}));
    URI address = URI.create(line.substring(announcement.length()) + path);
    socket =
        HttpClient.newHttpClient().newWebSocketBuilder().buildAsync(address, new Answers()).join();
  }

  private final class Answers implements WebSocket.Listener {
    private final StringBuilder text = new StringBuilder();

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence data, boolean isLast) {
      text.append(data);
      if (isLast) {
        answers.add(JsonMapper.shared().readTree(text.toString()));
        text.setLength(0);
      }
      from.request(1);
      return null;
    }
  }

  JsonNode command(String method, Map<String, ?> parameters) {
    return command(method, parameters, "");
  }

  /**
   * Returns the result of a command. An error fails the test.
   *
   * @param session the DevTools session of a tab; empty for a command to the browser itself
   */
  JsonNode command(String method, Map<String, ?> parameters, String session) {
    int id = ++last;
    Map<String, ?> message =
        session.isEmpty()
            ? Map.of("id", id, "method", method, "params", parameters)
            : Map.of("id", id, "method", method, "params", parameters, "sessionId", session);
    socket.sendText(JsonMapper.shared().writeValueAsString(message), true).join();
    try {
      while (true) {
        JsonNode answer = answers.poll(Patience.SECONDS, TimeUnit.SECONDS);
        if (answer == null) {
          throw new AssertionError(method + " was not answered");
        }
        if (answer.path("id").asInt(0) == id) {
          if (answer.has("error")) {
            throw new AssertionError(method + " failed: " + answer);
          }
          return answer.path("result");
        }
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    socket.abort();
    List<ProcessHandle> children = process.descendants().toList();
    process.destroyForcibly();
    children.forEach(ProcessHandle::destroyForcibly);
    process.onExit().join();
  }
}
