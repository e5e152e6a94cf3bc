package dev.millrace.ha.raft;

import dev.millrace.client.RunningInstance;
import dev.millrace.config.ClusterConfig;
import dev.millrace.ha.ClusterView;
import dev.millrace.ha.ClusterView.Member;
import dev.millrace.ha.ClusterView.Role;
import dev.millrace.ha.Leadership;
import dev.millrace.ha.roster.Roster;
import dev.millrace.ha.roster.RosterStore;
import dev.millrace.internal.log.CodedLog;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Elects a leader among several instances with Raft. The instances find each other in the
 * checkpoint database. Members read the list of registered instances there (the roster) once a
 * second. After registering, they write to it only while an instance is waiting to join, or to form
 * a new group.
 */
public final class RaftLeadership implements Leadership {
  private static final Logger LOG = LoggerFactory.getLogger(RaftLeadership.class);
  private static final long POLL_MILLIS = 1_000;
  private static final long JOINING_POLL_MILLIS = 200;

  private final ClusterConfig config;
  private final String http;
  private final GroupFormation formation;
  private final InstanceFolder folder;
  private final RosterStore store;
  private final Thread thread;
  private final Object monitor = new Object();

  /** Guarded by {@code monitor}, as are {@code failure} and {@code closing}. */
  private @Nullable ElectedLead lead;

  private @Nullable Failure failure;
  private boolean closing;
  private volatile String waiting = "connecting to the checkpoint database";
  private volatile Optional<Roster> roster = Optional.empty();
  private volatile @Nullable RaftNode node;

  /** The address that this instance advertises to the others. */
  private String address = "";

  private boolean registered;
  private boolean isStoreUnavailable;
  private @Nullable Instant steadySince;

  private RaftLeadership(
      ClusterConfig config, String http, InstanceFolder folder, RosterStore store) {
    this.config = config;
    this.http = http;
    this.formation = new GroupFormation(config.size(), config.replaceAfter());
    this.folder = folder;
    this.store = store;
    this.thread = Thread.ofPlatform().daemon().name("millrace-cluster").unstarted(this::run);
  }

  /**
   * Starts to join the cluster in the background, and returns without network access.
   *
   * @param store where the instances register; closed with the leadership
   * @param http the HTTP address of this instance, as {@code host:port}
   * @throws MillraceException if the folder for the Raft log cannot be written
   */
  public static RaftLeadership join(ClusterConfig config, RosterStore store, String http) {
    InstanceFolder folder = InstanceFolder.lockIn(config.log().resolve(config.name()));
    RaftLeadership leadership = new RaftLeadership(config, http, folder, store);
    leadership.thread.start();
    return leadership;
  }

  private void run() {
    try {
      while (!isClosing()) {
        boolean settled = pollRoster();
        synchronized (monitor) {
          if (!closing) {
            monitor.wait(settled ? POLL_MILLIS : JOINING_POLL_MILLIS);
          }
        }
      }
    } catch (InterruptedException e) {
      LOG.debug("stopping", e);
    } catch (MillraceException e) {
      if (!isClosing()) {
        fail(e.failure());
      }
    } catch (RuntimeException | Error e) {
      CodedLog.error(LOG, "MR-INTERNAL", "internal error in Millrace", e);
      fail(Failure.fault(e).failure());
    }
  }

  private boolean isClosing() {
    synchronized (monitor) {
      return closing;
    }
  }

  private void fail(Failure why) {
    CodedLog.error(LOG, why.code(), "cluster {}: {}: {}", config.name(), why.code(), why.message());
    synchronized (monitor) {
      failure = why;
      monitor.notifyAll();
    }
    // Without this thread nothing tracks the group, so this instance must not be the leader.
    leaveElections();
  }

  /**
   * Reads the roster, and forms or joins a Raft group if necessary.
   *
   * @return false if this instance is waiting to join, and should read again soon
   */
  private boolean pollRoster() {
    try {
      Optional<Roster> found = store.read();
      RaftNode current = node(found);
      if (needsHeartbeat(found)) {
        store.seen(folder.id(), address, http, !registered);
        registered = true;
        found = store.read();
      }
      Optional<Roster.Group> known = roster.flatMap(Roster::group);
      if (known.isPresent() && found.flatMap(Roster::group).isEmpty()) {
        // The database was dropped. With the same group, the leader stays, and a member that is
        // absent at present does not keep the others from electing one.
        store.restore(known.get());
        found = store.read();
        if (found.flatMap(Roster::group).isEmpty()) {
          return false;
        }
      }
      if (found.isEmpty()) {
        return false;
      }
      Roster now = found.get();
      Instant since = steadySince == null ? now.now() : steadySince;
      steadySince = since;
      GroupFormation.Next next = formation.next(now, since);
      if (next instanceof GroupFormation.Next.Form form) {
        store.form(now, form.members());
        now = store.read().filter(it -> it.group().isPresent()).orElse(now);
      }
      roster = Optional.of(now);
      current.follow(now.group().filter(it -> it.members().containsKey(folder.id())));
      setWaitingReason(
          next instanceof GroupFormation.Next.Wait wait && !now.isMember(folder.id())
              ? wait.reason()
              : "");
      if (isStoreUnavailable) {
        LOG.info("cluster {}: the checkpoint database responds again", config.name());
        isStoreUnavailable = false;
      }
      return now.isMember(folder.id());
    } catch (MillraceException e) {
      if (!(e.failure() instanceof Failure.Transient)) {
        throw e;
      }
      noteStoreUnavailable(e);
    } catch (IOException | IllegalStateException | CompletionException e) {
      // Ratis throws the latter two while a server or a group is starting or closing.
      noteStoreUnavailable(e);
    }
    return true;
  }

  /**
   * Records that the database is unavailable or a Raft operation has failed, and warns once per
   * outage. The leader keeps its role while the database is unavailable.
   */
  private void noteStoreUnavailable(Exception e) {
    steadySince = null;
    if (!isStoreUnavailable) {
      Warning.of("MR-CLUSTER-STORE", "cluster {}: {}", config.name(), e.getMessage())
          .log(RaftLeadership.class);
      isStoreUnavailable = true;
    }
  }

  private void setWaitingReason(String reason) {
    if (!reason.isEmpty() && !reason.equals(waiting)) {
      LOG.info("cluster {}: this instance waits: {}", config.name(), reason);
    }
    waiting = reason;
  }

  /**
   * Whether this instance must register or write a heartbeat. Heartbeats are needed only while an
   * instance is waiting to join.
   */
  private boolean needsHeartbeat(Optional<Roster> found) {
    if (!registered || found.isEmpty()) {
      return true;
    }
    Roster.Instance known = found.get().instances().get(folder.id());
    boolean isAnyJoining = found.get().group().isEmpty() || !found.get().waiting().isEmpty();
    boolean stale =
        known != null && known.seen().plusMillis(POLL_MILLIS).isBefore(found.get().now());
    return known == null || (stale && (isAnyJoining || !found.get().isMember(folder.id())));
  }

  /** Starts the Raft server at the first call, if possible on the port that the others know. */
  private RaftNode node(Optional<Roster> found) {
    RaftNode started = node;
    if (started != null) {
      return started;
    }
    AdvertisedAddress advertised = AdvertisedAddress.of(config);
    int port = config.port() > 0 ? config.port() : advertised.portBefore(found, folder.id());
    String host = advertised.listenOn();
    RaftNode next;
    try {
      next = RaftNode.start(folder, host, port, config.tls(), this::onLeadershipChange);
    } catch (MillraceException e) {
      if (port == config.port()) {
        throw e;
      }
      next = RaftNode.start(folder, host, 0, config.tls(), this::onLeadershipChange);
    }
    node = next;
    address = advertised.hostAndPort(next.port());
    LOG.info(
        "cluster {}: this instance is {}, at {}, {}; it listens on {}",
        config.name(),
        folder.id(),
        address,
        config.tls().isPresent() ? "with TLS" : "without TLS",
        host);
    return next;
  }

  /** Called on Raft's threads when this instance wins or loses the leadership. */
  private void onLeadershipChange(Optional<ElectedLead> won) {
    LOG.info(
        "cluster {}: this instance is {} the leader",
        config.name(),
        won.isPresent() ? "now" : "no longer");
    synchronized (monitor) {
      lead = won.orElse(null);
      monitor.notifyAll();
    }
  }

  @Override
  public Lead await() throws InterruptedException {
    synchronized (monitor) {
      while (true) {
        ElectedLead won = lead;
        if (won != null && won.held()) {
          return won;
        }
        Failure why = failure;
        if (why != null) {
          throw new MillraceException(why, null);
        }
        monitor.wait();
      }
    }
  }

  @Override
  public String waitingFor() {
    String reason = waiting;
    if (!reason.isEmpty()) {
      return reason;
    }
    return view()
        .leading()
        .map(leader ->
            leader.id().equals(folder.id())
                ? "this instance is the new leader"
                : "instance %s is the leader, at %s/"
                    .formatted(leader.id(), RunningInstance.url(leader.http())))
        .orElse("an election is in progress");
  }

  @Override
  public Optional<ClusterView> cluster() {
    return Optional.of(view());
  }

  private ClusterView view() {
    RaftNode current = node;
    RaftNode.ElectionState electionState =
        current == null ? RaftNode.ElectionState.NONE : current.electionState();
    List<Member> members = new ArrayList<>();
    roster.ifPresent(now -> {
      Map<String, String> electing = now.group().map(Roster.Group::members).orElse(Map.of());
      electing.forEach((id, at) -> {
        Roster.Instance known = now.instances().get(id);
        boolean leads = electionState.leader().equals(Optional.of(id));
        members.add(
            new Member(
                id, at, known == null ? "" : known.http(), leads ? Role.LEADER : Role.FOLLOWER));
      });
      now.waiting()
          .forEach(one -> members.add(new Member(one.id(), one.raft(), one.http(), Role.WAITING)));
    });
    return new ClusterView(
        config.name(),
        config.size(),
        folder.id(),
        electionState.leader(),
        electionState.term(),
        electionState.logPosition(),
        waiting,
        members);
  }

  @Override
  public void close() {
    synchronized (monitor) {
      closing = true;
      monitor.notifyAll();
    }
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    leaveElections();
    store.close();
    folder.close();
  }

  private void leaveElections() {
    RaftNode current = node;
    if (current != null) {
      node = null;
      current.handOver();
      current.close();
    }
  }
}
