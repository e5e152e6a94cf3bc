package dev.millrace.config;

import dev.millrace.config.LoginFiles.Server;
import dev.millrace.settings.Passwords;
import dev.millrace.settings.Values;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Recognizes the configuration keys that hold a login (credentials), such as {@code
 * source.password}, for the source and all kinds of target. A running pipeline may adopt a changed
 * login by itself. Every other change requires {@code millrace reload}, because another address,
 * schema or {@code hash_key} would change or delete rows.
 */
final class LoginKeys {
  private static final Pattern OF_SOURCE =
      Pattern.compile("source\\.(uri|user|password)|MONGO_URI|MONGODB_URL");
  private static final Pattern ADDRESS = Pattern.compile("(?i).*[._]ur[il]s?(\\[\\d+])?");

  /** Parts of a login that {@link Passwords#isSecretName} does not know. */
  private static final Pattern OTHER_PART =
      Pattern.compile(
          "(?i)(.*\\.)?(user(name)?|access-key-id|client\\.id|jaas\\.config|certificate\\.chain"
              + "|authorization|authSource|authMechanismProperties)");

  private static final Pattern LOGIN_IN_ADDRESS = Pattern.compile("(^|,|://)[^/?@]*@");

  private LoginKeys() {}

  /** Whether this key's value is part of the server's login, or an address that may contain it. */
  static boolean isLogin(String key, Server server) {
    boolean ofSource = OF_SOURCE.matcher(key).matches();
    return switch (server) {
      case SOURCE -> ofSource;
      case TARGET -> !ofSource && (isAddress(key) || (key.startsWith("sink.") && isPart(key)));
    };
  }

  /**
   * Whether two values of a login key are equal apart from the login. This matters for addresses,
   * which also name a server.
   */
  static boolean differOnlyInLogin(String key, String one, String other) {
    return !isAddress(key) || withoutLogin(one).equals(withoutLogin(other));
  }

  static boolean isAddress(String key) {
    return ADDRESS.matcher(key).matches();
  }

  /** Whether a key or URL option names a part of a login, such as the user or the password. */
  static boolean isPart(String name) {
    return Passwords.isSecretName(name) || OTHER_PART.matcher(name).matches();
  }

  /** Splits an address into its base and its options, and removes all parts of the login. */
  private static List<String> withoutLogin(String address) {
    String bare = LOGIN_IN_ADDRESS.matcher(Values.stripped(address)).replaceAll("$1");
    return Arrays.stream(bare.split("[?&]"))
        .filter(it -> !it.contains("=") || !isPart(it.substring(0, it.indexOf('='))))
        .toList();
  }
}
