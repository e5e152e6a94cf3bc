package dev.millrace.source.mongo.connection;

import dev.millrace.settings.DatabaseLogin;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Replaces the login of a connection string, so that all clients that use the string have it. */
public final class MongoLogins {
  private static final Pattern SCHEME_AND_LOGIN = Pattern.compile("^([^:/]*://)(?:[^/?]*@)?");

  private MongoLogins() {}

  /** User and password may have any characters. Logins such as X.509 have no password. */
  public static String with(String uri, DatabaseLogin login) {
    String password = login.password().reveal();
    return replaced(
        uri, encoded(login.user()) + (password.isEmpty() ? "" : ":" + encoded(password)) + "@");
  }

  public static String without(String uri) {
    return replaced(uri, "");
  }

  private static String replaced(String uri, String login) {
    Matcher start = SCHEME_AND_LOGIN.matcher(uri);
    return start.find() ? start.group(1) + login + uri.substring(start.end()) : uri;
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
