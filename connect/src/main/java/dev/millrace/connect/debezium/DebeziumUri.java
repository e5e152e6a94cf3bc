package dev.millrace.connect.debezium;

import dev.millrace.connect.changeover.Values;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;

/** Merges Debezium's connection string and its separate connection keys into one URI. */
final class DebeziumUri {
  static final String URI = "mongodb.connection.string";
  static final String USER = "mongodb.user";
  static final String PASSWORD = "mongodb.password";
  static final String AUTH_SOURCE = "mongodb.authsource";
  static final String TLS = "mongodb.ssl.enabled";
  static final String ANY_HOST = "mongodb.ssl.invalid.hostname.allowed";

  /** Maps Debezium's keys to the equivalent options of a connection string. */
  static final Map<String, String> OPTIONS =
      Map.of(
          "mongodb.connect.timeout.ms", "connectTimeoutMS",
          "mongodb.server.selection.timeout.ms", "serverSelectionTimeoutMS",
          "mongodb.socket.timeout.ms", "socketTimeoutMS",
          "mongodb.heartbeat.frequency.ms", "heartbeatFrequencyMS");

  private static final String SCHEME_END = "://";

  private DebeziumUri() {}

  static String of(Values values) {
    String uri = values.uri(URI);
    StringJoiner more = new StringJoiner("&");
    if (!values.secret(USER).isEmpty() && values.connection(URI).getCredential() == null) {
      int hosts = uri.indexOf(SCHEME_END) + SCHEME_END.length();
      String login = encoded(values.secret(USER)) + ":" + encoded(values.secret(PASSWORD)) + "@";
      uri = uri.substring(0, hosts) + login + uri.substring(hosts);
      more.add("authSource=" + encoded(values.text(AUTH_SOURCE)));
    }
    if (values.is(TLS)) {
      more.add("tls=true");
      if (values.is(ANY_HOST)) {
        more.add("tlsAllowInvalidHostnames=true");
      }
    }
    String given = uri.toLowerCase(Locale.ROOT);
    OPTIONS.forEach((key, option) -> {
      if (!values.text(key).isEmpty() && !given.contains(option.toLowerCase(Locale.ROOT))) {
        more.add(option + "=" + values.text(key));
      }
    });
    return more.length() == 0 ? uri : withOptions(uri, more.toString());
  }

  private static String withOptions(String uri, String options) {
    if (uri.contains("?")) {
      return uri + "&" + options;
    }
    boolean hasPath = uri.indexOf('/', uri.indexOf(SCHEME_END) + SCHEME_END.length()) >= 0;
    return uri + (hasPath ? "?" : "/?") + options;
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
