package dev.millrace.settings;

import java.util.List;
import java.util.Optional;

/** A user of a database, as a configuration names it beside the address. */
public record DatabaseLogin(String user, Secret password) {
  private static final Setting<String> USER =
      Setting.text("user", "with `password`, overrides the login in the address.", "a user name")
          .defaultsTo("the address's");

  private static final Setting<Secret> PASSWORD =
      Setting.secret("password", "see `user`.", text -> Optional.of(new Secret(text)), "a password")
          .defaultsTo("the address's");

  /** Those that {@link #in} reads. */
  public static final List<Setting<?>> SETTINGS = List.of(USER, PASSWORD);

  /** Empty if the configuration has none. */
  public static Optional<DatabaseLogin> in(Settings settings) {
    Optional<String> user = settings.find(USER);
    Optional<Secret> password = settings.find(PASSWORD);
    if (password.isPresent() && user.isEmpty()) {
      settings.fault(
          PASSWORD, "a password without a user", "both user and password, or both in the url");
    }
    return user.map(name -> new DatabaseLogin(name, password.orElse(new Secret(""))));
  }

  /**
   * As {@link #in(Settings)}, and warns if it replaces another login in the address under this key.
   */
  public static Optional<DatabaseLogin> in(Settings settings, String key, String address) {
    Optional<DatabaseLogin> login = in(settings);
    login
        .flatMap(new AddressParts(address)::loginReplacedBy)
        .ifPresent(it -> settings.ignored(key, it));
    return login;
  }
}
