package dev.millrace.config;

import dev.millrace.config.FileValues.Value;
import dev.millrace.settings.Secret;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The files that a pipeline's logins (credentials, such as user names and passwords) come from.
 * These files can be read again without the configuration file, which may have edits that are not
 * meant to apply yet. Immutable.
 */
public final class LoginFiles {
  static final LoginFiles NONE = new LoginFiles(Map.of(), (values, problems) -> Optional.empty());

  /**
   * The values of all settings that came from files, by the setting's key. Includes settings that
   * are not part of a login.
   */
  private final Map<String, Value> values;

  private final Reader reader;

  /**
   * The servers whose logins are reloaded separately, because their passwords are rotated at
   * different times.
   */
  public enum Server {
    SOURCE,
    TARGET
  }

  /**
   * Parses the pipeline's original configuration again, with these values as the contents of its
   * files.
   */
  @FunctionalInterface
  interface Reader {
    Optional<PipelineConfig> read(Map<String, Value> values, Problems problems);
  }

  LoginFiles(Map<String, Value> values, Reader reader) {
    this.values = Map.copyOf(values);
    this.reader = reader;
  }

  /** Whether a part of this server's login comes from a file. */
  public boolean has(Server server) {
    return !keys(server).isEmpty();
  }

  /**
   * Returns the pipeline's configuration with the login that the files now contain for this server.
   * Empty if that login has not changed, or cannot be used.
   *
   * @param unusable receives the reasons why the login cannot be used. They contain no secret
   */
  public Optional<PipelineConfig> readAgain(Server server, Consumer<ConfigProblem> unusable) {
    Problems problems = new Problems();
    Map<String, Value> now = new HashMap<>(values);
    keys(server).forEach(it -> now.computeIfPresent(it, (key, old) -> read(key, old, problems)));
    Optional<PipelineConfig> read =
        now.equals(values) ? Optional.empty() : reader.read(now, problems);
    problems.found().forEach(unusable);
    return read.filter(it -> problems.found().isEmpty())
        .map(it -> it.with(new LoginFiles(now, reader)));
  }

  private static Value read(String key, Value old, Problems problems) {
    Path file = old.file();
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      // A pipe gives its content once, and a second read may block.
      return old;
    }
    BiConsumer<String, String> fault = (found, expected) -> problems.add(key, found, expected);
    String text = SecretFile.read(file, fault).orElse(old.text().reveal());
    if (!LoginKeys.differOnlyInLogin(key, old.text().reveal(), text)) {
      fault.accept(
          "another address or other options in " + file,
          "only another login; `millrace reload` applies other changes");
      return old;
    }
    return new Value(file, new Secret(text));
  }

  private List<String> keys(Server server) {
    return values.keySet().stream().filter(key -> LoginKeys.isLogin(key, server)).sorted().toList();
  }

  /**
   * The path of each file, by the setting's key. {@code equals} compares only these paths. The
   * files' contents are part of the settings of source and target, and are compared there.
   */
  private Map<String, Path> paths() {
    return values.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, it -> it.getValue().file()));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof LoginFiles files && paths().equals(files.paths());
  }

  @Override
  public int hashCode() {
    return paths().hashCode();
  }

  @Override
  public String toString() {
    return paths().toString();
  }
}
