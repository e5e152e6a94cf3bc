package dev.millrace.config;

import dev.millrace.settings.IgnoredSetting;
import dev.millrace.settings.Passwords;
import dev.millrace.settings.Secret;
import dev.millrace.settings.Values;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.CopyPlan.Snapshot;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Reads environment variables and collects their errors. An empty variable counts as unset. Not
 * thread-safe.
 */
public final class Variables {
  public static final String POSITIONS = "MONGO_RESUME_TOKENS_COLLECTION";
  static final String DEFAULT_POSITIONS = "cs_resume_tokens";
  private static final String OF_FILE = "_FILE";

  private final Map<String, String> environment;
  private final Problems problems;
  private final FileValues files = new FileValues();

  public Variables(Map<String, String> environment) {
    this(environment, new Problems());
  }

  Variables(Map<String, String> environment, Problems problems) {
    this.environment = environment;
    this.problems = problems;
  }

  public Optional<String> text(String key) {
    return Optional.ofNullable(environment.get(key))
        .map(Values::stripped)
        .filter(t -> !t.isEmpty());
  }

  /** As {@link #text}; if the variable is unset, the content of the file that KEY_FILE names. */
  public Optional<String> secret(String key) {
    if (text(key).isPresent() && text(key + OF_FILE).isPresent()) {
      ignored(key + OF_FILE, IgnoredSetting.because(key + " is set too", "Unset one of them"));
    }
    return text(key)
        .or(() ->
            fileOf(key)
                .flatMap(file ->
                    files.read(key, file, (found, fix) -> problems.add(key + OF_FILE, found, fix)))
                .map(Values::stripped)
                .filter(text -> !text.isEmpty()));
  }

  /** Whether the variable or KEY_FILE is set. */
  public boolean hasSecret(String key) {
    return text(key).isPresent() || fileOf(key).isPresent();
  }

  /** The file that {@link #secret} reads. */
  Optional<Path> fileOf(String key) {
    return text(key).isPresent() ? Optional.empty() : text(key + OF_FILE).flatMap(Values::path);
  }

  public <T> Optional<T> value(String key, Function<String, Optional<T>> parser, String expected) {
    Optional<String> text = text(key);
    if (text.isEmpty()) {
      return Optional.empty();
    }
    Optional<T> value = parser.apply(text.get());
    if (value.isEmpty()) {
      problems.add(key, quoted(text.get()), expected);
    }
    return value;
  }

  /** Reads addresses that are separated by commas, as {@link #secret}; empty if none is set. */
  public <T> List<T> addresses(String key, Function<String, Optional<T>> parser, String expected) {
    BiConsumer<String, String> fault = (found, fix) -> fault(key, found, fix);
    return secret(key)
        .map(it -> AddressMistakes.parseList(it, true, false, parser, expected, fault))
        .orElse(List.of());
  }

  public void fault(String key, String found, String expected) {
    problems.add(key, found, expected);
  }

  /** Warns in {@code check} and in the log that this variable has no effect. */
  public void ignored(String key, IgnoredSetting why) {
    problems.warn(why.at(key));
  }

  /** Reads the name of the collection that stores resume positions. */
  public String positions() {
    return text(POSITIONS).orElse(DEFAULT_POSITIONS);
  }

  /**
   * Reads the HTTP settings. The server listens on all interfaces, because a process that is
   * configured by variables usually runs in a container.
   */
  public HttpConfig http() {
    int port = value("HTTP_PORT", Values.ports(), Values.PORT).orElse(HttpConfig.DEFAULT_PORT);
    return new HttpConfig(
        HttpConfig.ALL_INTERFACES,
        port,
        token(),
        HttpsConfig.read(this),
        fileOf(HttpConfig.TOKEN_VARIABLE));
  }

  Optional<Secret> token() {
    Optional<String> text = secret(HttpConfig.TOKEN_VARIABLE);
    Optional<Secret> token = text.flatMap(Values::token);
    if (text.isPresent() && token.isEmpty()) {
      problems.add(HttpConfig.TOKEN_VARIABLE, Problems.NOT_SHOWN, Values.TOKEN);
    }
    return token;
  }

  /** Reads the cluster settings; empty if this instance runs alone. */
  public Optional<ClusterConfig> cluster(
      int defaultSize, String defaultName, PipelineConfig pipeline) {
    return ClusterReader.read(this, defaultSize, defaultName, pipeline);
  }

  /** Returns a snapshot plan with the same defaults as in a configuration file. */
  public static CopyPlan copy(Snapshot snapshot, boolean commitPoints) {
    return CopyReader.withDefaults(snapshot, commitPoints);
  }

  /** All errors so far. */
  public List<ConfigProblem> faults() {
    return problems.found();
  }

  /** Returns this configuration, or the errors if there were any. */
  public ConfigResult reading(MillraceConfig config) {
    return problems.reading(config);
  }

  /**
   * As {@link #reading(MillraceConfig)}, for one pipeline whose logins are read again when their
   * files change.
   *
   * @param reader reads the same configuration from other variables
   */
  public ConfigResult reading(
      MillraceConfig config, Function<Map<String, String>, ConfigResult> reader) {
    LoginFiles logins =
        new LoginFiles(
            files.all(),
            (values, found) ->
                switch (reader.apply(environmentWith(values))) {
                  case ConfigResult.Valid valid ->
                      Optional.of(valid.config().pipelines().getFirst());
                  case ConfigResult.Faulty faulty -> {
                    faulty.problems().forEach(it -> found.add(it.key(), it.found(), it.expected()));
                    yield Optional.empty();
                  }
                });
    return reading(config.with(List.of(config.pipelines().getFirst().with(logins))));
  }

  /**
   * Returns the environment with these file contents as variables, which take precedence over
   * KEY_FILE.
   */
  private Map<String, String> environmentWith(Map<String, FileValues.Value> values) {
    Map<String, String> all = new HashMap<>(environment);
    values.forEach((key, value) -> all.put(key, value.text().reveal()));
    return all;
  }

  public static String quoted(String text) {
    return '"' + Passwords.hidden(text) + '"';
  }
}
