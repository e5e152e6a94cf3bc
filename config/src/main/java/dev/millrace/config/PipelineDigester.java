package dev.millrace.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.settings.Passwords;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Computes a {@link PipelineDigest}: hashes of a pipeline's settings, without secrets. A command
 * compares its digest with that of a running Millrace process, to learn whether both have the same
 * pipeline. That process may run another release, so every release must compute the same digest for
 * the same configuration file.
 */
final class PipelineDigester {
  private static final int DIGEST_BYTES = 8;

  /** The keys that say where a target is, for all targets alike. */
  private static final Pattern TARGET_LOCATION =
      Pattern.compile(
          "sink\\.(type|ur[il]s?|servers|file|warehouse|catalog\\.uri|schema|namespaces?|database"
              + "|prefix|stream|topic|table)([.\\[].*)?");

  private static final Pattern PATH = Pattern.compile("sink\\.(file|warehouse)");
  private static final Pattern USER = Pattern.compile("(source|sink)\\.user");

  /**
   * The keys that tune a process or name its local files. Their values are hashed as written,
   * without resolving environment variables, because the shell in which a user runs a command often
   * lacks the variables of the running process.
   */
  private static final Pattern PROCESS_SETTING =
      Pattern.compile("(limits|copy|audit|source\\.scan_limit|sink\\.tls)\\b.*|.*_(file|folder)");

  /** Matches a login up to its last {@code @}, because a password may contain one. */
  private static final Pattern LOGIN = Pattern.compile("(^|://)([^/?]*)@");

  /** The options of an address that select data. The others are logins, files and timeouts. */
  private static final Pattern LOCATION_OPTION =
      Pattern.compile("(?i)(host|hostaddr|port|dbname|currentSchema|options)=.*");

  private final List<String> target = new ArrayList<>();
  private final List<String> settings = new ArrayList<>();

  /**
   * The values that can differ between two processes that read the same file: user names, and the
   * working directory if the target has a relative path.
   */
  private final List<String> context = new ArrayList<>();

  /**
   * One scalar value of a pipeline in the configuration file.
   *
   * @param key its path in the pipeline, such as {@code sink.urls[0]}
   * @param resolved the value after its references to variables and files were resolved
   * @param isSecret whether the value is a secret, which messages must not show
   */
  record Value(String key, String written, String resolved, boolean isSecret) {}

  private PipelineDigester() {}

  /** Hashes only the source, for a pipeline that has no configuration file. */
  static PipelineDigest ofSource(PipelineConfig pipeline) {
    return new PipelineDigest(pipeline.name(), source(pipeline.source()), "", "", "");
  }

  static PipelineDigest of(PipelineConfig pipeline, List<Value> values) {
    PipelineDigester digester = new PipelineDigester();
    values.forEach(digester::add);
    return new PipelineDigest(
        pipeline.name(),
        source(pipeline.source()),
        hash(digester.target),
        hash(digester.settings),
        hash(digester.context));
  }

  private static String source(SourceConfig source) {
    String servers = withoutLogin(source.uri().reveal()).replaceFirst("(://[^/]*)/.*", "$1");
    return hash(List.of("servers=" + servers, "database=" + source.database().orElse("")));
  }

  private void add(Value value) {
    String key = value.key();
    String text = value.resolved();
    List<String> part = TARGET_LOCATION.matcher(key).matches() ? target : settings;
    if (USER.matcher(key).matches()) {
      context.add(key + "=" + text);
    } else if (LoginKeys.isAddress(key)) {
      users(text).forEach(user -> context.add(key + "=" + user));
      if (!key.equals("source.uri")) {
        part.add(key + "=" + withoutLogin(text));
      }
    } else if (!value.isSecret() && !LoginKeys.isPart(key) && !key.equals("source.database")) {
      boolean isProcessSetting = PROCESS_SETTING.matcher(key).matches();
      part.add(key + "=" + Passwords.hidden(isProcessSetting ? value.written() : text));
    }
    if (PATH.matcher(key).matches() && !text.startsWith("/") && !text.contains(":")) {
      context.add(key + "=" + Path.of("").toAbsolutePath());
    }
  }

  /**
   * Returns the user name of each {@code user:password@} in an address. Skips a login without a
   * colon, because it may be a secret token.
   */
  private static List<String> users(String address) {
    return LOGIN
        .matcher(address)
        .results()
        .map(it -> it.group(2))
        .filter(login -> login.contains(":"))
        .map(login -> login.substring(0, login.indexOf(':')))
        .toList();
  }

  private static String withoutLogin(String address) {
    List<String> parts = List.of(LOGIN.matcher(address).replaceAll("$1").split("[?&]", -1));
    List<String> kept = new ArrayList<>(List.of(parts.getFirst().replaceFirst("/$", "")));
    parts.stream().skip(1).filter(LOCATION_OPTION.asMatchPredicate()).sorted().forEach(kept::add);
    return String.join("&", kept);
  }

  /** Returns a hash of the lines that does not depend on their order. */
  static String hash(List<String> lines) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      lines.stream().sorted().forEach(line -> digest.update((line + "\0").getBytes(UTF_8)));
      return HexFormat.of().formatHex(digest.digest(), 0, DIGEST_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java runtime has SHA-256", e);
    }
  }
}
