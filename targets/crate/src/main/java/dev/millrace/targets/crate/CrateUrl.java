package dev.millrace.targets.crate;

import dev.millrace.settings.AddressParts;
import dev.millrace.settings.Addresses;
import dev.millrace.settings.DatabaseLogin;
import dev.millrace.settings.IgnoredSetting;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The address of a CrateDB node: {@code http://user:password@host:4200}, the same with {@code
 * https}, or SQLAlchemy's form {@code crate://host:4200?ssl=true&schema=doc}. In that form a
 * missing host means localhost, and the path can be {@code /schema/table}, as in cratedb-toolkit.
 *
 * @param node the URL without login and parameters
 */
record CrateUrl(
    URI node,
    Optional<DatabaseLogin> login,
    Optional<String> schema,
    Optional<String> table,
    List<IgnoredSetting> ignoredOptions) {
  static final String EXPECTED = "http://host:4200, https://host:4200 or crate://host:4200";

  /** Matches a SQLAlchemy URL without a host, which means localhost. */
  private static final Pattern HOSTLESS = Pattern.compile("crate://([^/?#@]*@)?(?=[/?]|$)");

  private static final int DEFAULT_PORT = 4200;

  /** Returns empty for an invalid address. */
  static Optional<CrateUrl> parse(String text) {
    return parse(text, text.startsWith("crate:"));
  }

  /**
   * As {@link #parse(String)}. In cratedb-toolkit, an HTTP address can name the schema and the
   * table too.
   */
  static Optional<CrateUrl> parseOfToolkit(String text) {
    return parse(text, true);
  }

  private static Optional<CrateUrl> parse(String text, boolean mayHavePath) {
    try {
      URI uri = new URI(HOSTLESS.matcher(text).replaceFirst("crate://$1localhost"));
      boolean isValid =
          uri.getHost() != null
              && uri.getPath().matches(mayHavePath ? "(/[^/{}]+){0,2}/?" : "/?")
              && uri.getRawFragment() == null
              && !Addresses.hasUnencodedPassword(text);
      Optional<String> scheme = scheme(uri);
      if (!isValid || scheme.isEmpty()) {
        return Optional.empty();
      }
      int port = uri.getPort() < 0 ? DEFAULT_PORT : uri.getPort();
      URI node = new URI(scheme.get(), null, uri.getHost(), port, "/", null, null);
      List<String> path =
          Stream.of(uri.getPath().split("/", -1)).filter(it -> !it.isEmpty()).toList();
      Optional<String> schema = path.stream().findFirst().or(() -> parameter(uri, "schema"));
      return Optional.of(
          new CrateUrl(
              node,
              Optional.ofNullable(uri.getRawUserInfo()).map(DatabaseLogin::ofUserInfo),
              schema,
              path.stream().skip(1).findFirst(),
              unusedOptions(new AddressParts(text), scheme.get().equals("https"), schema)));
    } catch (URISyntaxException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the parts of this URL that are unsupported, or overridden by a setting or another URL.
   */
  List<IgnoredSetting> ignoredBy(CrateTarget target) {
    List<IgnoredSetting> ignored = new ArrayList<>(ignoredOptions);
    String used = target.tables().name().template();
    schema
        .filter(it -> !it.equals(target.schema()))
        .ifPresent(it -> ignored.add(replaced("the schema", target.schema())));
    table.filter(it -> !it.equals(used)).ifPresent(it -> ignored.add(replaced("the table", used)));
    login
        .filter(own -> target.login().filter(it -> agrees(own, it)).isEmpty())
        .ifPresent(it -> ignored.add(replaced("the login", "another one")));
    return ignored;
  }

  private static boolean agrees(DatabaseLogin own, DatabaseLogin used) {
    return own.password().reveal().isEmpty() ? own.user().equals(used.user()) : own.equals(used);
  }

  private static IgnoredSetting replaced(String part, String used) {
    return new IgnoredSetting(
        part, "a setting or an earlier address names " + used, "Remove one of them");
  }

  private static List<IgnoredSetting> unusedOptions(
      AddressParts address, boolean isEncrypted, Optional<String> schema) {
    List<IgnoredSetting> ignored = new ArrayList<>();
    for (String name : address.options()) {
      Optional<String> value = address.option(name);
      if (name.equals("schema")) {
        if (!value.equals(schema)) {
          ignored.add(
              address.ignoredOption(
                  name, "it is not the first schema that the address names", "Remove it"));
        }
      } else if (!name.equals("ssl")
          || value.filter(String.valueOf(isEncrypted)::equalsIgnoreCase).isEmpty()) {
        ignored.add(
            address.ignoredOption(
                name,
                "Millrace reads only `schema` and, after crate://, `ssl=true`",
                isEncrypted ? "Remove it" : "Remove it; for TLS, write https://"));
      }
    }
    return ignored;
  }

  private static Optional<String> scheme(URI uri) {
    return switch (uri.getScheme() == null ? "" : uri.getScheme()) {
      case "http", "https" -> Optional.of(uri.getScheme());
      case "crate" ->
          Optional.of(
              parameter(uri, "ssl").filter("true"::equalsIgnoreCase).isPresent()
                  ? "https"
                  : "http");
      default -> Optional.empty();
    };
  }

  private static Optional<String> parameter(URI uri, String name) {
    if (uri.getRawQuery() == null) {
      return Optional.empty();
    }
    for (String pair : uri.getRawQuery().split("&", -1)) {
      if (pair.startsWith(name + "=")) {
        return Optional.of(decoded(pair.substring(name.length() + 1))).filter(t -> !t.isBlank());
      }
    }
    return Optional.empty();
  }

  private static String decoded(String text) {
    // URLDecoder would turn a plus into a space.
    return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
  }
}
