package dev.millrace.wiring;

import dev.millrace.ha.Roster;
import dev.millrace.ha.RosterStore;
import dev.millrace.settings.Secret;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** A cluster's registry that connects again when a reload has changed its login. */
final class RotatingRosterStore implements RosterStore {
  private final Supplier<Secret> uri;
  private final Function<Secret, RosterStore> opener;
  private Secret openedWith;
  private RosterStore store;
  private boolean closed;

  RotatingRosterStore(Supplier<Secret> uri, Function<Secret, RosterStore> opener) {
    this.uri = uri;
    this.opener = opener;
    this.openedWith = uri.get();
    this.store = opener.apply(openedWith);
  }

  private synchronized RosterStore current() {
    Secret now = uri.get();
    if (!closed && !now.equals(openedWith)) {
      RosterStore before = store;
      store = opener.apply(now);
      openedWith = now;
      before.close();
    }
    return store;
  }

  @Override
  public Optional<Roster> read() {
    return current().read();
  }

  @Override
  public void seen(String instance, String raft, String http, boolean first) {
    current().seen(instance, raft, http, first);
  }

  @Override
  public void form(Roster roster, Map<String, String> members) {
    current().form(roster, members);
  }

  @Override
  public void forget(String instance) {
    current().forget(instance);
  }

  @Override
  public synchronized void close() {
    closed = true;
    store.close();
  }
}
