package dev.millrace.settings;

import java.util.List;
import java.util.Optional;

/** A database login that the configuration gives separately from the address. */
public record DatabaseLogin(String user, Secret password) {
  private static final Setting<String> USER =
      Setting.text("user", "with `password`, overrides the login in the address.", "a user name")
          .defaultsTo("the address's");

  private static final Setting<Secret> PASSWORD =
      Setting.secret("password", "see `user`.", text -> Optional.of(new Secret(text)), "a password")
          .defaultsTo("the address's");

  /** The settings that {@link #in} reads. */
  public static final List<Setting<?>> SETTINGS = List.of(USER, PASSWORD);

  /**
   * Stands in for an invalid password. That error is already reported, and later checks must not
   * also report the password as missing.
   */
  private static final Secret PLACEHOLDER = new Secret("invalid");

  /**
   * Reads the login; empty if the configuration has neither {@code user} nor {@code password}. A
   * password without any user is reported as an error, and the result is empty too.
   *
   * @param userOfAddress the user name in the database's address; used if only {@code password} is
   *     set
   */
  public static Optional<DatabaseLogin> in(Settings settings, Optional<String> userOfAddress) {
    Optional<String> configuredUser = settings.find(USER);
    Optional<Secret> password = settings.find(PASSWORD);
    if (!settings.has(PASSWORD)) {
      return configuredUser.map(name -> new DatabaseLogin(name, new Secret("")));
    }
    Optional<String> user = configuredUser.or(() -> userOfAddress);
    if (password.isPresent() && user.isEmpty()) {
      settings.fault(
          PASSWORD, "a password without a user", "both user and password, or both in the url");
    }
    return user.map(name -> new DatabaseLogin(name, password.orElse(PLACEHOLDER)));
  }

  /**
   * Reads the login, and warns if it overrides a different one in {@code address}. The warning
   * names {@code key}, the setting that holds the address.
   */
  public static Optional<DatabaseLogin> in(Settings settings, String key, String address) {
    AddressParts parts = new AddressParts(address);
    Optional<DatabaseLogin> login = in(settings, parts.user());
    login.flatMap(parts::loginReplacedBy).ifPresent(it -> settings.ignored(key, it));
    return login;
  }

  /** Decodes the {@code user:password} before the host of an address. */
  public static DatabaseLogin ofUserInfo(String encoded) {
    String[] parts = encoded.split(":", 2);
    return new DatabaseLogin(
        AddressParts.decoded(parts[0]),
        new Secret(parts.length == 1 ? "" : AddressParts.decoded(parts[1])));
  }
}
