package dev.millrace.wiring;

import dev.millrace.config.ClusterConfig.Registry;
import dev.millrace.config.LoginFiles.Server;
import dev.millrace.config.PipelineConfig;
import dev.millrace.config.RefusedLogins;
import dev.millrace.ha.roster.Roster;
import dev.millrace.ha.roster.RosterStore;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.settings.Secret;
import dev.millrace.source.mongo.connection.TxtRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Wraps the store in which a cluster's instances register, so that it survives password rotations.
 * It reconnects when the pipelines change their login, or when MongoDB refuses the login and the
 * secret file has a new one.
 */
final class RotatingRosterStore implements RosterStore {
  private final Registry registry;
  private final Supplier<List<PipelineConfig>> pipelines;
  private final Function<Secret, RosterStore> opener;
  private Secret uriOfPipelines;
  private volatile Secret openedWith;
  private RosterStore store;
  private boolean closed;
  private volatile boolean hadAccess;

  RotatingRosterStore(
      Registry registry,
      Supplier<List<PipelineConfig>> pipelines,
      Function<Secret, RosterStore> opener) {
    this.registry = registry;
    this.pipelines = pipelines;
    this.opener = opener;
    this.uriOfPipelines = registry.uriIn(pipelines.get());
    this.openedWith = uriOfPipelines;
    this.store = opener.apply(openedWith);
  }

  private synchronized RosterStore current() {
    Secret now = registry.uriIn(pipelines.get());
    if (!now.equals(uriOfPipelines)) {
      use(now);
      uriOfPipelines = now;
    }
    return store;
  }

  private synchronized void use(Secret uri) {
    if (!uri.equals(openedWith)) {
      open(uri);
    }
  }

  private synchronized void open(Secret uri) {
    if (!closed) {
      RosterStore before = store;
      store = opener.apply(uri);
      openedWith = uri;
      before.close();
    }
  }

  /**
   * Makes a login error transient if a password rotation can explain it, and re-reads the login. A
   * fatal error would permanently remove this instance from the cluster.
   */
  private MillraceException retriedDuringRotation(MillraceException e) {
    if (TxtRecord.wasMissingFor(e.getCause())) {
      open(openedWith);
      return e;
    }
    String code = e.failure().code();
    List<PipelineConfig> now = pipelines.get();
    boolean mayRotate = now.stream().anyMatch(it -> RefusedLogins.isRefusalOfFileLogin(code, it));
    if (RefusedLogins.suspects(code).isEmpty() || !(hadAccess || mayRotate)) {
      return e;
    }
    use(
        registry.uriIn(
            now.stream()
                .map(it -> it.logins().readAgain(Server.SOURCE, problem -> {}).orElse(it))
                .toList()));
    return Failure.transientFailure(code, e.failure().message(), e);
  }

  private void write(Consumer<RosterStore> change) {
    try {
      change.accept(current());
      hadAccess = true;
    } catch (MillraceException e) {
      throw retriedDuringRotation(e);
    }
  }

  @Override
  public Optional<Roster> read() {
    try {
      return current().read();
    } catch (MillraceException e) {
      throw retriedDuringRotation(e);
    }
  }

  @Override
  public void seen(String instance, String raft, String http, boolean first) {
    write(it -> it.seen(instance, raft, http, first));
  }

  @Override
  public void form(Roster roster, Map<String, String> members) {
    write(it -> it.form(roster, members));
  }

  @Override
  public void restore(Roster.Group group) {
    write(it -> it.restore(group));
  }

  @Override
  public void forget(String instance) {
    write(it -> it.forget(instance));
  }

  @Override
  public synchronized void close() {
    closed = true;
    store.close();
  }
}
