package dev.millrace.http;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Firefox over WebDriver BiDi. */
final class Firefox implements Browser {
  /** Without names and without a proxy, Firefox cannot call its maker's services. */
  private static final String PREFERENCES =
      """
      user_pref("network.dns.disabled", true);
      user_pref("network.proxy.type", 0);
      """;

  private final BrowserProcess process;
  private final String tab;

  /**
   * The program, if this machine has it. Ubuntu's {@code /usr/bin/firefox} is no candidate: it is a
   * snap, which cannot read a profile in the temporary folder.
   */
  static Optional<Path> program() {
    return Stream.of("/usr/bin/firefox-esr", "/usr/lib/firefox/firefox")
        .map(Path::of)
        .filter(Files::isExecutable)
        .findFirst();
  }

  Firefox(Path profile) throws IOException {
    Files.writeString(profile.resolve("user.js"), PREFERENCES);
    process =
        new BrowserProcess(
            List.of(
                program().orElseThrow().toString(),
                "--headless",
                "--no-remote",
                "--remote-debugging-port=0",
                "--profile",
                profile.toString()),
            "WebDriver BiDi listening on ",
            "/session");
    process.command("session.new", Map.of("capabilities", Map.of()));
    tab =
        process.command("browsingContext.create", Map.of("type", "tab")).get("context").asString();
    process.command(
        "script.addPreloadScript", Map.of("functionDeclaration", "() => {" + WATCH + "}"));
  }

  @Override
  public void open(String url) {
    process.command(
        "browsingContext.navigate", Map.of("context", tab, "url", url, "wait", "interactive"));
  }

  @Override
  public JsonNode run(String script) {
    JsonNode result =
        process.command(
            "script.evaluate",
            Map.of("expression", script, "awaitPromise", true, "target", Map.of("context", tab)));
    if (result.has("exceptionDetails")) {
      throw new AssertionError(result.at("/exceptionDetails/text").asString());
    }
    return plain(result.path("result"));
  }

  /** BiDi wraps each value, also inside a list, in an object with its type. */
  private static JsonNode plain(JsonNode wrapped) {
    JsonNode value = wrapped.path("value");
    return value.isArray()
        ? JsonMapper.shared().valueToTree(value.values().stream().map(Firefox::plain).toList())
        : value;
  }

  @Override
  public void type(String text) {
    List<Map<String, String>> keys =
        text.codePoints()
            .mapToObj(Character::toString)
            .flatMap(key ->
                Stream.of("keyDown", "keyUp").map(move -> Map.of("type", move, "value", key)))
            .toList();
    Map<String, ?> keyboard = Map.of("type", "key", "id", "keyboard", "actions", keys);
    process.command("input.performActions", Map.of("context", tab, "actions", List.of(keyboard)));
  }

  @Override
  public void resize(int width, int height) {
    process.command(
        "browsingContext.setViewport",
        Map.of("context", tab, "viewport", Map.of("width", width, "height", height)));
  }

  @Override
  public void close() {
    process.close();
  }
}
