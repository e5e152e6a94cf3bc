package dev.millrace.source.mongo;

import dev.millrace.settings.Addresses;
import dev.millrace.settings.DatabaseLogin;
import dev.millrace.settings.Settings;
import dev.millrace.source.Secondaries;
import dev.millrace.source.mongo.connection.ConnectionStrings;
import dev.millrace.source.mongo.connection.MongoLogins;
import dev.millrace.source.mongo.connection.UriPreference;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Validates a MongoDB connection string without network access. It never passes on the driver's
 * messages, because they may quote the password.
 */
public final class MongoUri {
  public static final String EXPECTED =
      "mongodb://host:27017/database or mongodb+srv://host/database";
  private static final String PLAIN = "mongodb://";
  private static final String SRV = "mongodb+srv://";

  private static final Pattern HOSTS = Pattern.compile("[^/?@]+");

  private static final String INVALID =
      "an invalid connection string (special characters in user name and password must be percent-encoded)";

  private MongoUri() {}

  /**
   * Reports all problems of the URI, including options that the driver would ignore.
   *
   * @param expected the URI format to suggest if the URI is invalid
   * @param fault receives, for each problem, what was found (without secrets) and what was expected
   * @return whether the syntax is valid, even if options were reported.
   */
  public static boolean check(String uri, String expected, BiConsumer<String, String> fault) {
    MongoUriOptions.check(uri, fault);
    Optional<String> wrong = syntaxFault(uri);
    wrong.ifPresentOrElse(
        found -> fault.accept(found, expected),
        () ->
            ConnectionStrings.problems(uri)
                .forEach(problem -> fault.accept(problem.found(), problem.expected())));
    return wrong.isEmpty();
  }

  /**
   * Returns what an unset {@code secondary_reads} means: with {@code readPreference=secondary},
   * snapshots use a secondary if one is usable.
   *
   * @param tagSets the setting {@code secondary_tags}
   */
  public static Secondaries impliedSecondaries(String uri, List<Map<String, String>> tagSets) {
    return UriPreference.of(uri).filter("secondary"::equalsIgnoreCase).isPresent()
        ? new Secondaries(Secondaries.Reads.SNAPSHOTS, tagSets, true)
        : Secondaries.NONE;
  }

  /**
   * Puts the settings {@code user} and {@code password} into the URI, and reports the problems of
   * the result. The URI cannot be checked earlier, because the driver rejects an incomplete login.
   *
   * @param key the setting that has the URI
   * @param uri empty if the setting is missing
   */
  public static String withLogin(Settings settings, String key, String uri) {
    String complete =
        DatabaseLogin.in(settings, key, uri).map(login -> MongoLogins.with(uri, login)).orElse(uri);
    if (!uri.isEmpty()) {
      check(complete, EXPECTED, (found, expected) -> settings.fault(key, found, expected));
    }
    return complete;
  }

  /** Describes the problem without quoting the URI; empty if the URI is valid. */
  public static Optional<String> fault(String uri) {
    return syntaxFault(uri)
        .or(() ->
            ConnectionStrings.problems(uri).stream()
                .findFirst()
                .map(problem -> "a connection string with " + problem.sentence()));
  }

  private static Optional<String> syntaxFault(String uri) {
    // Replace # before the check: the driver does not treat it as a delimiter, so a password may
    // contain it unencoded.
    if ((uri.startsWith(SRV) || uri.startsWith(PLAIN))
        && Addresses.hasUnencodedPasswordBeforeDatabase(uri.replace('#', '_'))) {
      return Optional.of(INVALID);
    }
    if (uri.startsWith("\"") || uri.startsWith("'")) {
      return Optional.of("a value that contains its quotation marks");
    }
    if (!uri.startsWith(PLAIN) && !uri.startsWith(SRV)) {
      return Optional.of("a value that does not start with mongodb:// or mongodb+srv://");
    }
    try {
      ConnectionStrings.parse(uri);
      return Optional.empty();
    } catch (RuntimeException e) {
      return Optional.of(reason(uri, e));
    }
  }

  private static String reason(String uri, RuntimeException rejection) {
    if (uri.matches("[^/]*//([^/]*@)?([/?].*)?")) {
      return "a connection string without a host";
    }
    if (uri.matches("mongodb\\+srv://([^/]*@)?[^@/?]*(:\\d+|,[^@/?]*)([/?].*)?")) {
      return "a connection string with a port or several hosts, which mongodb+srv:// does not allow";
    }
    if (uri.matches("[^/]*//[^:@/]+@[^@]*")
        && !uri.toLowerCase(Locale.ROOT).contains("authmechanism")) {
      return "a connection string with a user, but no password";
    }
    return String.valueOf(rejection.getMessage()).contains("The port")
        ? "a connection string whose port is not a number from 1 to 65535"
        : INVALID;
  }

  /** The hosts of a valid URI, for display. */
  public static String hosts(String uri) {
    String afterScheme = uri.substring(uri.indexOf("://") + "://".length());
    int login = afterScheme.indexOf('@') + 1;
    Matcher hosts = HOSTS.matcher(afterScheme).region(login, afterScheme.length());
    // A second @, or one among the options, may be part of a password. The text that looks like the
    // hosts could then be secret, so hide it.
    boolean isClear =
        afterScheme.indexOf('@', login) < 0 && !afterScheme.substring(0, login).contains("?");
    return hosts.lookingAt() && isClear ? hosts.group() : "a hidden address";
  }

  /** Returns the database in the URI's path. */
  public static Optional<String> database(String uri) {
    int scheme = uri.indexOf("://");
    int question = uri.indexOf('?');
    String before = question < 0 ? uri : uri.substring(0, question);
    int at = before.lastIndexOf('@');
    int slash = before.indexOf('/', Math.max(scheme + 3, at + 1));
    if (slash < 0 || slash + 1 == before.length()) {
      return Optional.empty();
    }
    String path =
        URLDecoder.decode(before.substring(slash + 1).replace("+", "%2B"), StandardCharsets.UTF_8);
    int dot = path.indexOf('.');
    String database = dot < 0 ? path : path.substring(0, dot);
    return database.isBlank() ? Optional.empty() : Optional.of(database);
  }
}
