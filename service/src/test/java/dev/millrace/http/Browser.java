package dev.millrace.http;

import static org.awaitility.Awaitility.await;

import dev.millrace.testing.Patience;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A Chromium without a window, over its DevTools protocol. */
final class Browser implements AutoCloseable {
  private static final List<Path> PLACES =
      List.of(Path.of("/usr/bin/chromium"), Path.of("/usr/bin/google-chrome"));

  /** Notes what goes wrong in a page, and the text on each canvas. */
  private static final String WATCH =
      """
      window.problems = [];
      addEventListener("error", e => problems.push(e.message));
      addEventListener("unhandledrejection", e => problems.push(String(e.reason?.stack ?? e.reason)));
      addEventListener("securitypolicyviolation", e => problems.push(e.violatedDirective + " " + e.blockedURI));
      const { clearRect, fillText } = CanvasRenderingContext2D.prototype;
      Object.assign(CanvasRenderingContext2D.prototype, {
        clearRect(...all) { this.canvas.texts = []; clearRect.apply(this, all); },
        fillText(...all) { this.canvas.texts?.push(all[0]); fillText.apply(this, all); },
      });
      """;

  private final Process process;
  private final WebSocket socket;
  private final BlockingQueue<JsonNode> answers = new LinkedBlockingQueue<>();
  private int last;

  /** The program, if this machine has it. */
  static Optional<Path> program() {
    return PLACES.stream().filter(Files::isExecutable).findFirst();
  }

  Browser(Path folder, int width, int height) throws Exception {
    process =
        new ProcessBuilder(
                program().orElseThrow().toString(),
                "--headless=new",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--disable-background-networking",
                "--no-first-run",
                "--hide-scrollbars",
                "--window-size=%d,%d".formatted(width, height),
                "--remote-debugging-port=0",
                "--user-data-dir=" + folder,
                "about:blank")
            .redirectErrorStream(true)
            .start();
    String address = null;
    BufferedReader said =
        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    while (address == null) {
      String line = said.readLine();
      if (line == null) {
        throw new IOException("the browser ended");
      }
      if (line.startsWith("DevTools listening on ")) {
        address = line.substring("DevTools listening on ".length());
      }
    }
    Thread.ofPlatform().daemon().start(() -> said.lines().forEach(line -> {}));
    HttpClient client = HttpClient.newHttpClient();
    HttpRequest list =
        HttpRequest.newBuilder(
                URI.create("http://" + URI.create(address).getAuthority() + "/json/list"))
            .build();
    // The browser listens before it has opened its first page.
    JsonNode pages =
        await()
            .until(
                () ->
                    JsonMapper.shared()
                        .readTree(client.send(list, HttpResponse.BodyHandlers.ofString()).body()),
                found -> !found.isEmpty());
    String page = pages.get(0).get("webSocketDebuggerUrl").asString();
    socket = client.newWebSocketBuilder().buildAsync(URI.create(page), new Listening()).join();
    command("Page.enable", Map.of());
    command("Page.addScriptToEvaluateOnNewDocument", Map.of("source", WATCH));
  }

  private final class Listening implements WebSocket.Listener {
    private final StringBuilder text = new StringBuilder();

    @Override
    public CompletionStage<?> onText(WebSocket from, CharSequence data, boolean isLast) {
      text.append(data);
      if (isLast) {
        answers.add(JsonMapper.shared().readTree(text.toString()));
        text.setLength(0);
      }
      from.request(1);
      return null;
    }
  }

  private JsonNode command(String method, Map<String, ?> parameters) {
    int id = ++last;
    socket
        .sendText(
            JsonMapper.shared()
                .writeValueAsString(Map.of("id", id, "method", method, "params", parameters)),
            true)
        .join();
    try {
      while (true) {
        JsonNode answer = answers.poll(Patience.SECONDS, TimeUnit.SECONDS);
        if (answer == null) {
          throw new AssertionError(method + " was not answered");
        }
        if (answer.path("id").asInt(0) == id) {
          return answer.path("result");
        }
      }
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  void open(String url) {
    command("Page.navigate", Map.of("url", url));
  }

  /** The value of an expression, or of the promise that it is; a failure in it fails the test. */
  JsonNode run(String script) {
    JsonNode result =
        command(
            "Runtime.evaluate",
            Map.of("expression", script, "awaitPromise", true, "returnByValue", true));
    if (result.has("exceptionDetails")) {
      throw new AssertionError(result.get("exceptionDetails").toString());
    }
    return result.path("result").path("value");
  }

  /** What a person reads on the page. */
  String text() {
    return run("document.body?.innerText ?? ''").asString();
  }

  /** Clicks the first button that is visible and has this text or label. */
  void click(String button) {
    run(
        """
        (() => {
          const all = [...(document.querySelector("dialog[open]") ?? document).querySelectorAll("button, summary, input[type=radio]")].filter(b => b.checkVisibility());
          const one = all.find(b => b.textContent === %1$s || b.ariaLabel === %1$s);
          if (!one) throw new Error("no button " + %1$s + " among " + all.map(b => b.textContent));
          one.focus(); one.click();
        })()
        """
            .formatted(JsonMapper.shared().writeValueAsString(button)));
  }

  /** Writes into the field that has the focus. */
  void type(String text) {
    command("Input.insertText", Map.of("text", text));
  }

  void dark(boolean isDark) {
    command(
        "Emulation.setEmulatedMedia",
        Map.of(
            "features",
            List.of(Map.of("name", "prefers-color-scheme", "value", isDark ? "dark" : "light"))));
  }

  /** The errors of the page's scripts, and what its content security policy has blocked. */
  List<String> problems() {
    return texts("window.problems ?? []");
  }

  /** The value of an expression that is a list of texts. */
  List<String> texts(String script) {
    return run(script).values().stream().map(JsonNode::asString).toList();
  }

  void width(int pixels) {
    command(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", pixels, "height", 800, "deviceScaleFactor", 1, "mobile", false));
  }

  void timeZone(String id) {
    command("Emulation.setTimezoneOverride", Map.of("timezoneId", id));
  }

  @Override
  public void close() {
    socket.abort();
    List<ProcessHandle> helpers = process.descendants().toList();
    process.destroyForcibly();
    helpers.forEach(ProcessHandle::destroyForcibly);
    process.onExit().join();
  }
}
