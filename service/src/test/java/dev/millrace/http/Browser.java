package dev.millrace.http;

import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A browser without a window, which has one tab. */
interface Browser extends AutoCloseable {
  /** Half an hour off most others, so that a time in the wrong zone shows. */
  String TIME_ZONE = "Asia/Kolkata";

  /** Runs before each page. It notes what goes wrong there, and the text on each canvas. */
  String WATCH =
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

  /** Returns when the new page has replaced the old one. */
  void open(String url);

  /**
   * The value of an expression, or of the promise that it is; a failure in it fails the test. The
   * value must be a text, a number, a boolean or a list of these.
   */
  JsonNode run(String script);

  /** Writes into the field that has the focus. */
  void type(String text);

  /** Sets the size of the page's visible part, in pixels. */
  void resize(int width, int height);

  @Override
  void close();

  /** What a person reads on the page. */
  default String text() {
    return run("document.body?.innerText ?? ''").asString();
  }

  /** Clicks the first button that is visible and has this text or label. */
  default void click(String button) {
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

  /** The errors of the page's scripts, and what its content security policy has blocked. */
  default List<String> problems() {
    return texts("window.problems ?? []");
  }

  /** The value of an expression that is a list of texts. */
  default List<String> texts(String script) {
    return run(script).values().stream().map(JsonNode::asString).toList();
  }
}
