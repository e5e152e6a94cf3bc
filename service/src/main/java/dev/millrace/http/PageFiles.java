package dev.millrace.http;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Pattern;

/** The files of the web page. All come from the jar, so the page works without the internet. */
final class PageFiles {
  /** The Content-Security-Policy. It blocks other origins, and scripts in a user's documents. */
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:; connect-src 'self';"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html",
          "js", "text/javascript",
          "css", "text/css",
          "yaml", "application/yaml");

  private static final Pattern MODULE = Pattern.compile("[a-z]+\\.js");

  /** The files of the chart library, by the names that the page uses. */
  private static final Map<String, String> CHARTS =
      Map.of("uplot.js", "uPlot.esm.js", "uplot.css", "uPlot.min.css");

  private PageFiles() {}

  static void addTo(RoutesConfig routes) {
    routes.get("/", context -> send(context, "page.html"));
    routes.get("/page.js", context -> send(context, "page.js"));
    routes.get("/page.css", context -> send(context, "page.css"));
    routes.get("/page/{file}", PageFiles::sendRequestedFile);
    routes.get("/api/openapi.yaml", context -> send(context, "openapi.yaml"));
  }

  private static void sendRequestedFile(Context context) throws IOException {
    String name = context.pathParam("file");
    if (CHARTS.containsKey(name)) {
      send(context, chartFolder() + CHARTS.get(name));
    } else if (MODULE.matcher(name).matches()) {
      send(context, "page/" + name);
    } else {
      context.status(HttpStatus.NOT_FOUND);
    }
  }

  /**
   * Returns the resource folder of the chart library, whose path contains the library's version.
   */
  private static String chartFolder() throws IOException {
    String described = "/META-INF/maven/org.webjars.npm/uplot/pom.properties";
    try (InputStream in = PageFiles.class.getResourceAsStream(described)) {
      Properties library = new Properties();
      library.load(Objects.requireNonNull(in, described));
      return "/META-INF/resources/webjars/uplot/%s/dist/".formatted(library.getProperty("version"));
    }
  }

  private static void send(Context context, String resource) throws IOException {
    try (InputStream in = PageFiles.class.getResourceAsStream(resource)) {
      if (in == null) {
        context.status(HttpStatus.NOT_FOUND);
        return;
      }
      String type = TYPES.get(resource.substring(resource.lastIndexOf('.') + 1));
      context
          .header("Content-Security-Policy", POLICY)
          .header("X-Content-Type-Options", "nosniff")
          .header("Referrer-Policy", "no-referrer")
          .header("Cache-Control", "no-cache")
          .contentType(type + "; charset=utf-8")
          .result(in.readAllBytes());
    }
  }
}
