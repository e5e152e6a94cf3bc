package dev.millrace.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Splits an address, to find its parts that have no effect. Unlike {@link java.net.URI}, it accepts
 * any text, such as an address with several hosts.
 */
public final class AddressParts {
  private final String login;
  private final String place;
  private final String path;
  private final Map<String, String> options = new LinkedHashMap<>();

  public AddressParts(String address) {
    String rest = address.replaceFirst("^[a-z+:]+://", "");
    String[] query = rest.split("\\?", 2);
    String[] parts = query[0].split("/", 2);
    int at = parts[0].lastIndexOf('@');
    login = parts[0].substring(0, Math.max(0, at));
    place = address.substring(0, address.length() - rest.length()) + query[0].substring(at + 1);
    path = parts.length == 1 ? "" : decoded(parts[1]);
    for (String option : query.length == 1 ? new String[0] : query[1].split("&", -1)) {
      String[] pair = option.split("=", 2);
      if (!option.isEmpty()) {
        options.put(pair[0], pair.length == 1 ? "" : decoded(pair[1]));
      }
    }
  }

  public boolean hasLogin() {
    return !login.isEmpty();
  }

  /** The user name in the option {@code user}, as JDBC writes it, or else before the host. */
  Optional<String> user() {
    return Optional.of(options.getOrDefault("user", decoded(login.split(":", 2)[0])))
        .filter(name -> !name.isEmpty());
  }

  /** Scheme, hosts and path of a valid address. Quote others with {@link Passwords#hidden}. */
  public String place() {
    return place;
  }

  /** The path, without its leading slash. */
  public String path() {
    return path;
  }

  /** The names of the options. */
  public List<String> options() {
    return List.copyOf(options.keySet());
  }

  /** The value of an option, whatever the letter case of its name. */
  public Optional<String> option(String name) {
    return options.entrySet().stream()
        .filter(it -> it.getKey().equalsIgnoreCase(name))
        .map(Map.Entry::getValue)
        .findFirst();
  }

  /**
   * Describes an ignored option. One without a value is not named: it may be part of a password.
   */
  public IgnoredSetting ignoredOption(String name, String reason, String remedy) {
    return new IgnoredSetting(
        option(name).orElse("").isEmpty()
            ? "an option without a value"
            : "the option `%s`".formatted(name),
        reason,
        remedy);
  }

  /** Reports the address's login as ignored, unless it equals the login that replaces it. */
  public Optional<IgnoredSetting> loginReplacedBy(DatabaseLogin other) {
    String own = decoded(login);
    return !hasLogin()
            || own.equals(other.user())
            || own.equals(other.user() + ":" + other.password().reveal())
        ? Optional.empty()
        : Optional.of(
            new IgnoredSetting(
                "the login", "`user` and `password` replace it", "Remove one of the two logins"));
  }

  static String decoded(String text) {
    try {
      return URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
    } catch (IllegalArgumentException invalid) {
      // Invalid percent-encoding is reported when the setting itself is parsed.
      return text;
    }
  }
}
