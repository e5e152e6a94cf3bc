package dev.millrace.settings;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Finds passwords in a value that a user has put in the wrong place, so that a message can quote
 * the rest. The value need not be a valid address; an unclear one is hidden generously.
 */
public final class Passwords {
  private static final String HIDDEN = "***";

  /**
   * Matches a login up to the last {@code @}, because a password may contain one. An address that
   * was treated as a path has only one slash after its scheme.
   */
  private static final Pattern LOGIN = Pattern.compile("(?s)^(?:[^@/]*?:/+)?+[^:]*+(:).+(@)");

  /** A token in place of user and password. */
  private static final Pattern TOKEN = Pattern.compile("(:/{1,2})[^:/@]++(@)");

  /** A token in an address without a scheme. The port tells it from an e-mail address. */
  private static final Pattern BARE_TOKEN = Pattern.compile("(^|,)[^:/@]++(@)[^:/@,]++:\\d");

  private static final String SECRET_NAME =
      "(?:password|passwd|pwd|pass|secret|token|credentials?|[_.-]key|apikey)";

  /**
   * Matches a named secret in a query string, in JSON or in an option. It hides the rest of the
   * text, because the end of the value is uncertain.
   */
  private static final Pattern PROPERTY =
      Pattern.compile("(?is)(" + SECRET_NAME + "[\"']?\\s*+[=:]).+()");

  private static final Pattern ENDS_WITH_SECRET_NAME = Pattern.compile("(?i)" + SECRET_NAME + "$");

  private Passwords() {}

  /** Returns one value, such as an argument, with {@code ***} for each password in it. */
  public static String hidden(String value) {
    boolean[] secret = new boolean[value.length()];
    for (Pattern kind : List.of(LOGIN, TOKEN, BARE_TOKEN, PROPERTY)) {
      kind.matcher(value)
          .results()
          .forEach(it -> Arrays.fill(secret, it.end(1), it.start(2), true));
    }
    StringBuilder shown = new StringBuilder();
    for (int i = 0; i < secret.length; i++) {
      if (!secret[i]) {
        shown.append(value.charAt(i));
      } else if (i == 0 || !secret[i - 1]) {
        shown.append(HIDDEN);
      }
    }
    return shown.toString();
  }

  /** Whether an option or key of this name, such as {@code --password}, has a secret value. */
  public static boolean isSecretName(String name) {
    return ENDS_WITH_SECRET_NAME.matcher(name).find();
  }
}
