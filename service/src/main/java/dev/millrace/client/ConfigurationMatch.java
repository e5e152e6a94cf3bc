package dev.millrace.client;

import dev.millrace.api.ConfigurationInfo;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineDigest;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a running Millrace process (the instance) has the same configuration as the CLI
 * command that wants to call it. It compares settings instead of file paths, because different
 * paths can lead to one file, and one file can define different pipelines, depending on environment
 * variables.
 */
public final class ConfigurationMatch {
  /** Hashes of the settings of each pipeline in the command's configuration. */
  private final List<PipelineDigest> own;

  /**
   * The instance's hashes: {@code running} for the pipelines that it runs, and {@code saved} for
   * the pipelines now in its file, which a reload would apply.
   */
  private final ConfigurationInfo theirs;

  private final boolean isSameFile;

  public ConfigurationMatch(MillraceConfig config, ConfigurationInfo theirs) {
    this.own = config.digests();
    this.theirs = theirs;
    this.isSameFile =
        !theirs.fileId().isEmpty() && theirs.fileId().equals(config.origin().fileId());
  }

  /**
   * Requests the instance's configuration. The instance reads its configuration file again only if
   * the comparison needs the file's present content.
   *
   * @param appliesFile whether the command makes the instance reload its file
   * @return empty if the instance does not answer, or is too old to report its configuration
   */
  public static Optional<ConfigurationMatch> ask(
      RunningInstance instance, MillraceConfig config, boolean appliesFile) {
    return instance
        .configuration(appliesFile)
        .map(it -> new ConfigurationMatch(config, it))
        .map(first ->
            appliesFile || first.difference(false).isEmpty()
                ? first
                : instance
                    .configuration(true)
                    .map(it -> new ConfigurationMatch(config, it))
                    .orElse(first));
  }

  /**
   * Returns the path of the configuration file as the instance reports it; empty if it has none.
   */
  public String file() {
    return theirs.file();
  }

  /** Whether both processes read the very same file, by whatever path. */
  public boolean isSameFile() {
    return isSameFile;
  }

  /**
   * Describes how the instance's configuration differs from the command's; empty if they match. For
   * a reload, the instance's file must match, if the instance has reported its content. For other
   * commands, it is enough that either the running pipelines or the file match.
   *
   * @param appliesFile as for {@link #ask}
   */
  public Optional<String> difference(boolean appliesFile) {
    Optional<String> fromRunning = differenceFrom(theirs.running());
    if (theirs.saved().isPresent()) {
      return fromRunning.isEmpty() && !appliesFile
          ? fromRunning
          : differenceFrom(theirs.saved().get());
    }
    return fromRunning;
  }

  /**
   * Whether to accept the instance because it has the same file as the command, but cannot load the
   * file's present content. For example, an edit may refer to a variable that is set only for the
   * command. A reload is then harmless: it reports the errors and changes nothing. For other
   * commands, the running pipelines must also have the command's sources and targets.
   */
  public boolean isUnreadableOwnFile(boolean appliesFile) {
    return isSameFile
        && theirs.saved().isEmpty()
        && (appliesFile || own.stream().noneMatch(it -> hasOtherSourceOrTarget(it.name())));
  }

  /** Whether the instance runs a pipeline of this name from another source or to another target. */
  public boolean hasOtherSourceOrTarget(String pipeline) {
    return named(own, pipeline)
        .flatMap(
            mine -> named(theirs.running(), pipeline).flatMap(it -> otherSourceOrTarget(mine, it)))
        .isPresent();
  }

  private Optional<String> differenceFrom(List<PipelineDigest> others) {
    for (PipelineDigest mine : own) {
      Optional<PipelineDigest> other = named(others, mine.name());
      if (other.isEmpty()) {
        return Optional.of("it has no pipeline " + mine.name());
      }
      Optional<String> difference =
          otherSourceOrTarget(mine, other.get()).or(() -> otherSettings(mine, other.get()));
      if (difference.isPresent()) {
        return Optional.of("its pipeline %s has %s".formatted(mine.name(), difference.get()));
      }
    }
    return others.stream()
        .filter(it -> named(own, it.name()).isEmpty())
        .findFirst()
        .map(it -> "it also has a pipeline " + it.name());
  }

  private static Optional<String> otherSourceOrTarget(PipelineDigest mine, PipelineDigest other) {
    if (!mine.source().equals(other.source())) {
      return Optional.of("another source");
    }
    // A pipeline that is configured by environment variables has no hash of its target.
    boolean areTargetsKnown = mine.coversSettings() && other.coversSettings();
    return Optional.of("another target")
        .filter(any -> areTargetsKnown && !mine.target().equals(other.target()));
  }

  private Optional<String> otherSettings(PipelineDigest mine, PipelineDigest other) {
    if (!mine.coversSettings()) {
      // The command is configured by environment variables. A user often sets only those that this
      // command needs, so a matching source must be enough.
      return Optional.empty();
    }
    if (!mine.settings().equals(other.settings())) {
      return Optional.of("other settings");
    }
    // If the files differ, also compare the context: user names, and the folder of a relative
    // target path. Behind a connection pooler, two databases can have the same address, and differ
    // only in the user name.
    return Optional.of("another user, or its target in another folder")
        .filter(any -> !isSameFile && !mine.context().equals(other.context()));
  }

  private static Optional<PipelineDigest> named(List<PipelineDigest> all, String name) {
    return all.stream().filter(it -> it.name().equals(name)).findFirst();
  }
}
