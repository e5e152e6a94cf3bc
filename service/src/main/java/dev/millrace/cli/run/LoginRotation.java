package dev.millrace.cli.run;

import dev.millrace.config.ConfigProblem;
import dev.millrace.config.LoginFiles.Server;
import dev.millrace.config.PipelineConfig;
import dev.millrace.config.RefusedLogins;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.MillraceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Switches a pipeline to a new login (its credentials for the source or the target) from its secret
 * files, when the server refuses the login in use. It does not switch as soon as a file changes,
 * because the server may not accept the new password yet. Thread-safe.
 */
final class LoginRotation implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LoginRotation.class);
  private static final long SHORTEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(20);

  /** The pause between checks of the logins, as a multiple of the last check's duration. */
  private static final int PAUSE_FACTOR = 5;

  private final Rotated pipeline;
  private final Thread watcher =
      Thread.ofPlatform().daemon().name("millrace-logins").unstarted(this::watch);

  /** The problems of the last read of each server's files, so that they are logged only once. */
  private final Map<Server, List<ConfigProblem>> loggedProblems = new ConcurrentHashMap<>();

  private volatile boolean closed;

  /** The pipeline whose logins are rotated. In a cluster, followers rotate their logins too. */
  interface Rotated {
    /** Returns the pipeline's current settings, which include its logins. */
    PipelineConfig inUse();

    /**
     * Reconnects with {@code after}. Returns false instead if {@code before} is no longer in use.
     */
    boolean replace(PipelineConfig before, PipelineConfig after);

    /** The codes of the errors that the pipeline and its audit have at present. */
    List<String> errors();

    /** Whether the server answers a new connection with these settings. */
    boolean answers(PipelineConfig settings, Server server);
  }

  LoginRotation(Rotated pipeline) {
    this.pipeline = pipeline;
  }

  /** Starts the periodic checks, if any login comes from a file. */
  void start() {
    if (Stream.of(Server.values()).anyMatch(pipeline.inUse().logins()::has)) {
      watcher.start();
    }
  }

  /** Re-reads the files if the error can mean a refused login. Returns whether a login changed. */
  boolean rotateAfterError(String code) {
    boolean changed = false;
    for (Server server : RefusedLogins.suspects(code)) {
      PipelineConfig old = pipeline.inUse();
      changed |=
          readChangedLogin(old, server).filter(next -> switchLogin(old, next, server)).isPresent();
    }
    return changed;
  }

  /**
   * Calls {@code opener}, which connects with the pipeline's settings. If the server refuses the
   * login and the files have a new one, switches to it and calls {@code opener} once more.
   */
  <T> T open(Function<PipelineConfig, T> opener) {
    try {
      return opener.apply(pipeline.inUse());
    } catch (MillraceException e) {
      if (RefusedLogins.isRefusal(e.failure().code()) && rotateAfterError(e.failure().code())) {
        return opener.apply(pipeline.inUse());
      }
      throw e;
    }
  }

  /**
   * Switches to a changed login if the server refuses the old one. Open connections survive a
   * password change, so the pipeline may keep working while health checks and background work fail.
   * This method connects only if a file differs from the login in use.
   */
  void checkLogins() {
    for (Server server : Server.values()) {
      PipelineConfig old = pipeline.inUse();
      readChangedLogin(old, server)
          .filter(next -> isRefusedBy(server) || acceptsOnlyNewLogin(next, old, server))
          .ifPresent(next -> switchLogin(old, next, server));
    }
  }

  private boolean isRefusedBy(Server server) {
    return pipeline.errors().stream()
        .filter(RefusedLogins::isRefusal)
        .anyMatch(code -> RefusedLogins.suspects(code).contains(server));
  }

  private boolean acceptsOnlyNewLogin(PipelineConfig next, PipelineConfig old, Server server) {
    if (pipeline.answers(old, server)) {
      return false;
    }
    // If the new login works, try the old login once more, because its first failure may have been
    // an outage that has just ended. Some connection tests do not log in, and so would then
    // succeed even with a wrong new password.
    return pipeline.answers(next, server) && !pipeline.answers(old, server);
  }

  /** Returns the settings with the login now in the files; empty if it is unchanged or invalid. */
  private Optional<PipelineConfig> readChangedLogin(PipelineConfig old, Server server) {
    List<ConfigProblem> problems = new ArrayList<>();
    Optional<PipelineConfig> next = old.logins().readAgain(server, problems::add);
    if (!problems.equals(loggedProblems.put(server, problems))) {
      problems.forEach(it ->
          Warning.of("MR-LOGIN-KEPT", "pipeline {}: keeps its login: {}", old.name(), it)
              .ofPipeline(old.name())
              .log(LoginRotation.class));
    }
    return next;
  }

  private boolean switchLogin(PipelineConfig old, PipelineConfig next, Server server) {
    boolean replaced = !closed && pipeline.replace(old, next);
    if (replaced) {
      LOG.info(
          "pipeline {}: the {} refuses the old login, so Millrace uses the new one from its file",
          old.name(),
          server.name().toLowerCase(Locale.ROOT));
    }
    return replaced;
  }

  private void watch() {
    long took = 0;
    while (!closed) {
      try {
        TimeUnit.NANOSECONDS.sleep(
            Math.clamp(PAUSE_FACTOR * took, SHORTEST_PAUSE_NANOS, LONGEST_PAUSE_NANOS));
        long began = System.nanoTime();
        checkLogins();
        took = System.nanoTime() - began;
      } catch (InterruptedException e) {
        return;
      } catch (RuntimeException e) {
        // Log only at debug level, because the pipeline itself reports problems with its servers.
        LOG.debug("pipeline {}: trying its logins", pipeline.inUse().name(), e);
      }
    }
  }

  @Override
  public void close() {
    closed = true;
    watcher.interrupt();
  }
}
