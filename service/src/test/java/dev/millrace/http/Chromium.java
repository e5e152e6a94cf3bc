package dev.millrace.http;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Chromium over its DevTools protocol. For WebDriver BiDi, it would need a second program. */
final class Chromium implements Browser {
  private final BrowserProcess process;
  private final String session;

  /** The program, if this machine has it. */
  static Optional<Path> program() {
    return Stream.of("/usr/bin/chromium", "/usr/bin/google-chrome")
        .map(Path::of)
        .filter(Files::isExecutable)
        .findFirst();
  }

  Chromium(Path profile) throws IOException {
    process =
        new BrowserProcess(
            List.of(
                program().orElseThrow().toString(),
                "--headless=new",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--disable-background-networking",
                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
                "--no-proxy-server",
                "--no-first-run",
                "--hide-scrollbars",
                "--remote-debugging-port=0",
                "--user-data-dir=" + profile,
                "about:blank"),
            "DevTools listening on ",
            "");
    JsonNode tab =
        process.command("Target.createTarget", Map.of("url", "about:blank")).get("targetId");
    session =
        process
            .command("Target.attachToTarget", Map.of("targetId", tab, "flatten", true))
            .get("sessionId")
            .asString();
    command("Page.enable", Map.of());
    command("Page.addScriptToEvaluateOnNewDocument", Map.of("source", WATCH));
  }

  private JsonNode command(String method, Map<String, ?> parameters) {
    return process.command(method, parameters, session);
  }

  @Override
  public void open(String url) {
    command("Page.navigate", Map.of("url", url));
  }

  @Override
  public JsonNode run(String script) {
    JsonNode result =
        command(
            "Runtime.evaluate",
            Map.of("expression", script, "awaitPromise", true, "returnByValue", true));
    if (result.has("exceptionDetails")) {
      throw new AssertionError(result.get("exceptionDetails").toString());
    }
    return result.path("result").path("value");
  }

  @Override
  public void type(String text) {
    command("Input.insertText", Map.of("text", text));
  }

  @Override
  public void resize(int width, int height) {
    command(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  @Override
  public void close() {
    process.close();
  }
}
