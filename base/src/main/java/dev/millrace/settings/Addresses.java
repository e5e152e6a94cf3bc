package dev.millrace.settings;

import java.util.regex.Pattern;

/** Detects passwords and other secrets in addresses. */
public final class Addresses {
  /** Advice to append to the description of an expected address. */
  public static final String ENCODING =
      ", with special characters of a password percent-encoded (/ as %2F)";

  /**
   * Matches an option whose value may contain {@code @}, such as {@code user=ada@example.org}. All
   * such options have names of at least four characters.
   */
  private static final Pattern OPTION = Pattern.compile("[?&;][A-Za-z_]{4,}=[^&]*");

  private static final Pattern AUTHORITY = Pattern.compile("^([a-z+:]+://)?[^/?#]*");

  private static final Pattern SECRET_NAME =
      Pattern.compile(
          "(?i)pass|pwd|secret|token|credential|jaas|header\\.|key(-id)?$|MechanismProperties");

  private static final Pattern OPTION_NAME = Pattern.compile("[?&;]([^?&;=]*)=");

  private Addresses() {}

  /** Whether an address may contain a password or a token, in its login or in an option. */
  public static boolean hasSecret(String address) {
    String afterScheme = address.replaceFirst("^[a-z+:]+://", "");
    int colon = afterScheme.indexOf(':');
    return (colon >= 0 && colon < afterScheme.lastIndexOf('@'))
        || OPTION_NAME.matcher(address).results().anyMatch(it -> isNameOfSecret(it.group(1)));
  }

  /**
   * Whether an option or a property of this name may contain a secret. It decides what to keep out
   * of generated files, so it matches more names than {@link Passwords#isSecretName}.
   */
  public static boolean isNameOfSecret(String name) {
    return SECRET_NAME.matcher(name).find();
  }

  /**
   * Whether a password seems to contain {@code /}, {@code ?} or {@code #}. Each of them ends the
   * host for a parser, which then takes the parts of the password for port, database or options.
   * Those appear in messages, so such an address must be refused without showing it.
   */
  public static boolean hasUnencodedPassword(String address) {
    String afterHost = AUTHORITY.matcher(address).replaceFirst("");
    return OPTION.matcher(afterHost).replaceAll("").contains("@");
  }

  /**
   * As {@link #hasUnencodedPassword}, for an address that must have a database after its host. The
   * name of that database may contain {@code @}.
   */
  public static boolean hasUnencodedPasswordBeforeDatabase(String address) {
    return hasUnencodedPassword(
        address.replaceFirst("^([^/]*//[^/?#]*/\\w+)@(?=\\w+(\\?|$))", "$1"));
  }
}
