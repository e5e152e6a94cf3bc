package dev.millrace.targets.postgres.connection;

import dev.millrace.model.Failure;
import dev.millrace.settings.DatabaseLogin;
import dev.millrace.settings.Secret;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/**
 * Converts a libpq URL to a JDBC URL and properties. The user and password become properties.
 *
 * @param jdbc the URL for the driver
 * @param shown the URL for messages, without the login and the options
 * @param variables the environment variables that complete the URL, each as {@code NAME=value}
 */
public record PostgresUrl(
    String jdbc, String shown, Properties properties, List<String> variables) {

  /** Completes the URL from the environment of this process. */
  public static PostgresUrl of(
      Secret address, Optional<DatabaseLogin> configuredLogin, String pipeline) {
    return of(address, configuredLogin, pipeline, System.getenv());
  }

  public static PostgresUrl of(
      Secret address,
      Optional<DatabaseLogin> configuredLogin,
      String pipeline,
      Map<String, String> environment) {
    String url = address.reveal();
    String rest = url.substring(url.indexOf("://") + 3);
    int path = rest.indexOf('/');
    String authority = path < 0 ? rest : rest.substring(0, path);
    String tail = path < 0 ? "" : rest.substring(path);
    int at = authority.lastIndexOf('@');
    String hosts = authority.substring(at + 1);
    Properties properties = new Properties();
    if (at >= 0) {
      login(authority.substring(0, at), properties);
    }
    configuredLogin.ifPresent(login -> {
      properties.setProperty("user", login.user());
      properties.setProperty("password", login.password().reveal());
    });
    properties.setProperty("ApplicationName", "millrace " + pipeline);
    // Makes the driver send the name with the login. PgBouncer misses a later SET if that session
    // already has the name, and then leaves the client's other sessions without it.
    properties.setProperty("assumeMinServerVersion", "9.0");
    properties.setProperty("tcpKeepAlive", "true");
    properties.setProperty("socketFactory", KeepAliveSockets.class.getName());
    // Otherwise exceptions would contain values of rows.
    properties.setProperty("logServerErrorDetail", "false");
    if (hosts.contains(",")) {
      properties.setProperty("targetServerType", "primary");
    }
    int query = tail.indexOf('?');
    String shown = "postgresql://" + hosts + (query < 0 ? tail : tail.substring(0, query));
    UrlOptions options = new UrlOptions(tail, environment);
    refuseProblems(options, shown);
    properties.putAll(options.tls());
    if (options.needOfAnotherFactory().isEmpty()) {
      properties.setProperty("sslfactory", PostgresSslFactory.class.getName());
    }
    return new PostgresUrl(
        "jdbc:" + shown + options.forDriver(),
        shown,
        properties,
        List.copyOf(options.usedVariables()));
  }

  /** Names the server in errors of TLS, which a forgotten variable can cause. */
  String shownWithVariables() {
    return withVariables(shown, variables);
  }

  private static String withVariables(String shown, List<String> variables) {
    return variables.isEmpty()
        ? shown
        : "%s (with %s from the environment)".formatted(shown, String.join(" and ", variables));
  }

  /** Whether this property of the driver has a value, from the URL's options or from Millrace. */
  boolean sets(String property) {
    return properties.containsKey(property)
        || jdbc.contains("?" + property + "=")
        || jdbc.contains("&" + property + "=");
  }

  private static void refuseProblems(UrlOptions options, String shown) {
    if (!options.problems().isEmpty()) {
      UrlOptions.Problem first = options.problems().getFirst();
      throw Failure.fatal(
          "MR-CONFIG",
          "the URL of %s has %s (expected: %s)"
              .formatted(
                  withVariables(shown, options.usedVariables()), first.found(), first.expected()));
    }
  }

  private static void login(String text, Properties properties) {
    int colon = text.indexOf(':');
    properties.setProperty("user", UrlOptions.decoded(colon < 0 ? text : text.substring(0, colon)));
    if (colon >= 0) {
      properties.setProperty("password", UrlOptions.decoded(text.substring(colon + 1)));
    }
  }
}
