package dev.millrace.targets.postgres.connection;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.model.Nearest;
import dev.millrace.settings.IgnoredSetting;
import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.postgresql.PGProperty;

/**
 * The options of a URL, by libpq's names or the JDBC driver's. The driver ignores a name that it
 * does not know. Here that is an error if the option may be about security, and otherwise a
 * warning: hosting services add options for other programs.
 */
public final class UrlOptions {
  public record Problem(String found, String expected) {}

  private static final String UNKNOWN = "the JDBC driver does not support it";

  /** Maps libpq's option names to the JDBC driver's. */
  static final Map<String, String> RENAMED =
      Map.of(
          "application_name", "ApplicationName",
          "channel_binding", "channelBinding",
          "connect_timeout", "connectTimeout",
          "gssencmode", "gssEncMode",
          "krbsrvname", "kerberosServerName",
          "require_auth", "requireAuth",
          "sslnegotiation", "sslNegotiation");

  /** The options of libpq that the JDBC driver understands under the same names. */
  private static final Set<String> ADDRESS = Set.of("host", "port", "dbname");

  /** Options of libpq, with the values that describe what Millrace does anyway. */
  private static final Map<String, List<String>> FIXED =
      Map.of(
          "sslcompression", List.of("0"),
          "sslsni", List.of("1"),
          "keepalives", List.of("1"),
          "client_encoding", List.of("UTF8", "utf8", "UTF-8", "utf-8"),
          "target_session_attrs", List.of("any"));

  private static final List<String> MODES =
      List.of("disable", "allow", "prefer", "require", "verify-ca", "verify-full");

  /**
   * The options that {@link PostgresSslFactory} reads, with their allowed values; empty for any.
   */
  private static final Map<String, List<String>> OF_TLS =
      Map.ofEntries(
          Map.entry("sslmode", MODES),
          Map.entry("ssl", List.of("true", "false", "")),
          Map.entry("sslrootcert", List.of()),
          Map.entry("sslcert", List.of()),
          Map.entry("sslkey", List.of()),
          Map.entry("sslpassword", List.of()),
          Map.entry(PostgresSslFactory.REVOCATIONS, List.of()),
          Map.entry(PostgresSslFactory.CERTIFICATE_MODE, List.of("allow", "disable")),
          Map.entry(PostgresSslFactory.OLDEST_PROTOCOL, PostgresSslFactory.PROTOCOLS),
          Map.entry(PostgresSslFactory.NEWEST_PROTOCOL, PostgresSslFactory.PROTOCOLS));

  /** The security options, by their {@link #plain} names. */
  private static final Map<String, String> OF_SECURITY =
      Stream.concat(
              OF_TLS.keySet().stream(),
              Stream.of("channel_binding", "gssencmode", "require_auth", "sslnegotiation"))
          .collect(Collectors.toMap(UrlOptions::plain, name -> name));

  private final StringJoiner forDriver = new StringJoiner("&", "?", "").setEmptyValue("");
  private final Properties tls = new Properties();
  private final List<Problem> problems = new ArrayList<>();
  private final List<IgnoredSetting> withoutEffect = new ArrayList<>();
  private final List<String> usedVariables = new ArrayList<>();

  /** Reads the URL alone. It must have valid percent-encoding. */
  public UrlOptions(String url) {
    this(url, Map.of());
  }

  /**
   * @param variables the environment, whose {@code PGSSLMODE} and {@code PGSSLROOTCERT} apply if
   *     the URL has no such option
   */
  UrlOptions(String url, Map<String, String> variables) {
    int question = url.indexOf('?');
    for (String option : question < 0 ? new String[0] : url.substring(question + 1).split("&")) {
      String[] parts = option.split("=", 2);
      if (parts.length == 2
          || plain(option).matches("ssl.*|tls.*")
          || PGProperty.forName(option) != null) {
        read(parts[0], parts.length == 1 ? "" : parts[1]);
      } else if (!option.isEmpty()) {
        // Do not quote the option in the warning: it may be the rest of a password that contains an
        // ampersand.
        withoutEffect.add(
            new IgnoredSetting(
                "an option without a value", UNKNOWN, "Remove it; in a password, write & as %26"));
      }
    }
    readVariables(variables);
    checkTogether();
    needOfAnotherFactory().ifPresent(this::checkOtherFactory);
  }

  /** Returns the query of the JDBC URL, with its question mark; empty without options. */
  String forDriver() {
    return forDriver.toString();
  }

  /**
   * Returns the decoded TLS options. They stay out of the URL, which the driver quotes in errors.
   */
  Properties tls() {
    return tls;
  }

  /** Returns the errors in the options. Their texts contain no values from the URL. */
  public List<Problem> problems() {
    return problems;
  }

  /** Returns the variables that took effect, each as {@code NAME=value}. */
  List<String> usedVariables() {
    return usedVariables;
  }

  List<IgnoredSetting> withoutEffect() {
    return withoutEffect;
  }

  /**
   * Describes the option that rules out {@link PostgresSslFactory}, if any. Only the driver's own
   * factory reads PKCS#12 and supports a password callback.
   */
  Optional<String> needOfAnotherFactory() {
    if (tls.getProperty("sslkey", "").matches("(?i).*\\.(p12|pfx)")) {
      return Optional.of("a key in PKCS#12");
    }
    return Stream.of("sslfactory", "sslpasswordcallback")
        .filter(this::passesOn)
        .findFirst()
        .map("`%s`"::formatted);
  }

  /** Decodes percent-encoding. As in libpq, a plus does not stand for a space. */
  static String decoded(String text) {
    return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
  }

  private void read(String name, String encoded) {
    String value = decoded(encoded);
    List<String> allowed = OF_TLS.get(name);
    if (plain(value).contains("sslmode") && value.contains("=") && !name.endsWith("password")) {
      problems.add(
          new Problem("`sslmode` inside the value of `%s`".formatted(name), "& between options"));
    } else if (allowed != null) {
      readTls(name, value, allowed);
    } else if (name.equals("target_session_attrs") && value.matches("read-write|primary")) {
      forDriver.add("targetServerType=primary");
    } else if (RENAMED.containsKey(name)) {
      forDriver.add(RENAMED.get(name) + "=" + encoded.replace("+", "%2B"));
    } else if (PGProperty.forName(name) != null || ADDRESS.contains(name)) {
      forDriver.add(name + "=" + encoded);
    } else if (!FIXED.getOrDefault(name, List.of()).contains(value)) {
      unknown(name, value);
    }
  }

  /** The options {@code ssl} and {@code sslrootcert=system} also choose a mode. */
  private void readVariables(Map<String, String> variables) {
    boolean hasMode =
        tls.containsKey("sslmode")
            || tls.containsKey("ssl")
            || PostgresSslFactory.SYSTEM.equals(tls.getProperty("sslrootcert"));
    if (!hasMode) {
      readVariable(variables, "PGSSLMODE", "sslmode");
    }
    // A variable for other servers must not conflict with a URL that turns the checks off.
    if (!tls.containsKey("sslrootcert") && (!hasMode || requiresTls())) {
      readVariable(variables, "PGSSLROOTCERT", "sslrootcert");
    }
  }

  private void readVariable(Map<String, String> variables, String variable, String option) {
    String value = variables.getOrDefault(variable, "");
    if (!value.isEmpty()) {
      usedVariables.add(variable + "=" + value);
      readTls(option, value, OF_TLS.getOrDefault(option, List.of()));
    }
  }

  private String mode() {
    return tls.getProperty(
        "sslmode", tls.getProperty("ssl", "false").equals("false") ? "prefer" : "verify-full");
  }

  private boolean requiresTls() {
    return MODES.indexOf(mode()) >= MODES.indexOf("require");
  }

  private void readTls(String name, String value, List<String> allowed) {
    String valid =
        allowed.isEmpty()
            ? value
            : allowed.stream().filter(value::equalsIgnoreCase).findFirst().orElse(null);
    if (valid == null) {
      problems.add(
          new Problem(
              "`%s` with a value that Millrace cannot use".formatted(name),
              allowed.stream().filter(it -> !it.isEmpty()).collect(Collectors.joining(", "))));
    } else {
      tls.setProperty(name, valid);
    }
  }

  private void unknown(String name, String value) {
    String plain = plain(name);
    Optional<String> meant =
        Nearest.to(plain, OF_SECURITY.keySet())
            // Exclude unrelated names that are merely similar, such as pool_mode.
            .filter(near -> plain.startsWith(near.substring(0, 1)) || MODES.contains(value))
            .map(OF_SECURITY::get)
            .or(() -> Optional.of("sslmode").filter(mode -> plain(value).startsWith("verify")));
    if (meant.isPresent() || plain.matches(".*(ssl|tls).*")) {
      problems.add(
          new Problem(
              "the option `%s`, which Millrace cannot honor".formatted(name),
              meant.map("`%s`"::formatted).orElse("no such option: remove it")));
    } else {
      withoutEffect.add(
          new IgnoredSetting(
              "the option `%s`".formatted(name),
              UNKNOWN,
              plain.matches(".*schema|searchpath") ? IgnoredUrlParts.SET_SCHEMA : "Remove it"));
    }
  }

  private void checkTogether() {
    String authorities = tls.getProperty("sslrootcert", "");
    if (authorities.equals(PostgresSslFactory.SYSTEM)) {
      // Anyone can get a certificate from a public authority, so the host name must be checked.
      tls.putIfAbsent("sslmode", "verify-full");
      if (!"verify-full".equals(tls.getProperty("sslmode"))) {
        problems.add(
            new Problem("`sslrootcert=system` with a weak `sslmode`", "sslmode=verify-full"));
      }
      if (tls.containsKey(PostgresSslFactory.REVOCATIONS)) {
        problems.add(new Problem("`sslcrl` with `sslrootcert=system`", "a file in `sslrootcert`"));
      }
    }
    if (!authorities.isEmpty() && mode().equals("require")) {
      // With a root certificate, libpq treats require as verify-ca. The driver's factory does not.
      tls.setProperty("sslmode", "verify-ca");
    }
    boolean isOfUrl = usedVariables.stream().noneMatch(it -> it.startsWith("PGSSLROOTCERT="));
    if (!authorities.isEmpty() && isOfUrl && !requiresTls()) {
      withoutEffect.add(
          new IgnoredSetting(
              "the option `sslrootcert`",
              "this `sslmode` does not check the server",
              "Add sslmode=verify-full"));
    }
  }

  /**
   * Reports the options that another SSL factory would ignore. The driver's factory also treats
   * "system" as a file name.
   */
  private void checkOtherFactory(String need) {
    List<String> lost = new ArrayList<>(PostgresSslFactory.OWN_OPTIONS);
    lost.removeIf(name -> !tls.containsKey(name));
    if (PostgresSslFactory.SYSTEM.equals(tls.getProperty("sslrootcert"))
        && !passesOn("sslfactory")) {
      lost.add("sslrootcert=system");
    }
    for (String option : lost) {
      problems.add(
          new Problem(
              "`%s` with %s".formatted(option, need),
              "only one of them; PEM files and `sslpassword` work with all options"));
    }
  }

  private boolean passesOn(String name) {
    return forDriver().matches(".*[?&]" + name + "=.*");
  }

  /** Returns only the letters of the name, in lower case. */
  private static String plain(String name) {
    return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", "");
  }
}
