package dev.millrace.ha.raft;

import dev.millrace.config.ClusterConfig;
import dev.millrace.ha.Roster.Group;
import dev.millrace.model.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.security.TlsConf;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes part in the elections of one group at a time. Nothing is replicated but who leads: the log
 * holds elections alone, and to lose it costs a vote.
 */
final class Voter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Voter.class);

  /**
   * A majority's word of a leader is taken for good up to this part of the least patience that any
   * instance can have.
   */
  private static final double ANSWERED_FROM_MEMORY = 0.5;

  /** The rest of it, less what clocks may differ by. */
  private static final Duration CERTAIN = Duration.ofMillis(60);

  private static final Duration HAND_OVER = Duration.ofSeconds(3);

  /** Who lost the lead for want of a majority stands again then: maybe nobody else can win. */
  private static final Duration STANDS_AGAIN = Duration.ofSeconds(1);

  /** An election takes one look or two, on a busy machine more. */
  private static final int MOST_LEADERLESS = 5;

  /** A majority has the first entry at once, on a busy machine within a second or two. */
  private static final Duration READY_WITHIN = Duration.ofSeconds(4);

  /** After so many looks without a working leader, the log itself may be the obstacle. */
  private static final int MOST_STALLED = 15;

  /** How often a leader tries to reach whoever is gone, and how many times. */
  private static final String REACHES_AGAIN = "100ms," + Integer.MAX_VALUE;

  /** Tells where everybody writes of what it found on this machine. Held, or it is forgotten. */
  private static final java.util.logging.Logger CHATTER =
      java.util.logging.Logger.getLogger("org.apache.ratis.thirdparty.io.grpc");

  static {
    CHATTER.setLevel(java.util.logging.Level.SEVERE);
    // Newer JDKs warn of what its network library would do otherwise.
    System.setProperty("org.apache.ratis.thirdparty.io.netty.noUnsafe", "true");
    // Else it ends the process where it cannot listen, and for whatever a thread of ours throws.
    Thread.UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
    ExitUtils.disableSystemExit();
    Thread.setDefaultUncaughtExceptionHandler(before);
  }

  private final Path log;
  private final String host;
  private final RaftProperties properties;
  private final Parameters parameters;
  private final RaftPeerId self;
  private final ClientId asker = ClientId.randomId();
  private final AtomicLong calls = new AtomicLong();
  private final Consumer<Optional<ElectedLead>> told;
  private final ElectionPatience patience = new ElectionPatience();
  private @Nullable ElectedLead lead;
  private volatile @Nullable RaftGroupId group;
  private volatile RaftServer server;

  /** Whether the server has ever heard where others are. */
  private boolean acquainted;

  /** How often no leader was known in a row when it was looked. */
  private int leaderless;

  /** The number of looks in a row at which this instance had applied no entry of its leader. */
  private int stalled;

  /** Whether the server waits longer or shorter than the {@link #patience} is. */
  private boolean waitsOtherwise;

  /** Since when it is elected, but cannot act, as {@link System#nanoTime}. */
  private @Nullable Long unreadySince;

  private Voter(
      InstanceFolder home,
      String host,
      int port,
      Parameters parameters,
      Consumer<Optional<ElectedLead>> told) {
    this.log = home.log();
    this.host = host;
    this.properties = keptIn(properties(), log);
    this.parameters = parameters;
    this.self = RaftPeerId.valueOf(home.id());
    this.told = told;
    this.server = listening(port);
  }

  /**
   * Listens, and goes on in the group that it was in.
   *
   * @param host an address of this machine
   * @param port 0 takes a free one
   * @param told gets each lead that is won, and nothing where it is lost; on the server's threads
   * @throws dev.millrace.model.MillraceException {@code MR-CLUSTER-PORT} where it cannot listen
   */
  static Voter start(
      InstanceFolder home,
      String host,
      int port,
      Optional<ClusterConfig.Tls> tls,
      Consumer<Optional<ElectedLead>> told) {
    Parameters parameters = new Parameters();
    tls.ifPresent(it ->
        GrpcConfigKeys.TLS.setConf(
            parameters,
            // The default is OpenSSL, whose native code the runnable jar does not contain.
            GrpcTlsConfig.newBuilder()
                .setSslProvider(SslProvider.JDK)
                .setPrivateKey(new TlsConf.PrivateKeyConf(it.key().toFile()))
                .setKeyCertificates(new TlsConf.CertificatesConf(it.certificate().toFile()))
                .setTrustCertificates(new TlsConf.CertificatesConf(it.authority().toFile()))
                .setMutualTls(true)
                .build()));
    return new Voter(home, host, port, parameters, told);
  }

  private RaftServer listening(int port) {
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, of(patience.shortest()));
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, of(patience.longest()));
    RaftServerConfigKeys.Read.setLeaderLeaseTimeoutRatio(
        properties, ANSWERED_FROM_MEMORY / patience.factor());
    GrpcConfigKeys.Server.setHost(properties, host);
    GrpcConfigKeys.Server.setPort(properties, port);
    RaftServer next = null;
    try {
      next =
          RaftServer.newBuilder()
              .setServerId(self)
              .setStateMachineRegistry(of -> new Ballot(() -> won(of), this::lost))
              .setProperties(properties)
              .setParameters(parameters)
              .setOption(RaftStorage.StartupOption.RECOVER)
              .build();
      next.start();
      return next;
    } catch (IOException | RuntimeException e) {
      close(next);
      throw Failure.fatal(
          "MR-CLUSTER-PORT",
          "this instance cannot listen for the other instances on %s:%d (%s): set another port with RAFT_PORT or cluster.port (0 selects a free port)"
              .formatted(host, port, cause(e)),
          e);
    }
  }

  private static Throwable cause(Throwable e) {
    Throwable cause = e;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }

  private static RaftProperties properties() {
    RaftProperties properties = new RaftProperties();
    RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    RaftServerConfigKeys.Read.setLeaderLeaseEnabled(properties, true);
    // It closes itself, for good, after a pause longer than this: a laptop sleeps for longer.
    RaftServerConfigKeys.setCloseThreshold(properties, of(Duration.ofDays(3_650)));
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, of(STANDS_AGAIN));
    RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, REACHES_AGAIN);
    // If appends are chained, one failure fails all later ones, until the server restarts.
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
    // A restarted instance then knows of no commit, and so accepts the vote of an empty log.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("1MB"));
    RaftServerConfigKeys.Log.setPreallocatedSize(properties, SizeInBytes.valueOf("16KB"));
    RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf("128KB"));
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf("64KB"));
    return properties;
  }

  private static RaftProperties keptIn(RaftProperties properties, Path log) {
    RaftServerConfigKeys.setStorageDir(properties, List.of(log.toFile()));
    RaftServerConfigKeys.setRemovedGroupsDir(properties, log.resolve("removed").toFile());
    return properties;
  }

  private static TimeDuration of(Duration duration) {
    return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** The port that it listens on. */
  int port() {
    return server.getServerRpc().getInetSocketAddress().getPort();
  }

  /**
   * Elects with these from now on, and with nobody else.
   *
   * @param next nothing where this instance is not one of them
   * @throws IOException where that could not be done; it may be tried again
   */
  void follow(Optional<Group> next) throws IOException {
    Optional<RaftGroupId> wanted = next.map(it -> RaftGroupId.valueOf(it.id()));
    boolean there = false;
    for (RaftGroupId one : server.getGroupIds()) {
      acquainted = true;
      if (wanted.equals(Optional.of(one)) && knowsMembers(one) && !mustDiscardLog(one)) {
        there = true;
      } else {
        lost();
        done(GroupManagementRequest.newRemove(asker, self, call(), one, true, false));
      }
    }
    if (next.isPresent() && !there) {
      if (acquainted) {
        // It would look for each of the others where it first was.
        listenAnew();
      }
      // What a start that was killed left of it, and nobody could read.
      FileUtils.deleteFully(log.resolve(next.get().id().toString()));
      done(GroupManagementRequest.newAdd(asker, self, call(), groupOf(next.get())));
    }
    group = wanted.orElse(null);
    adaptPatience();
    leaderless = standing().leader().isEmpty() ? leaderless + 1 : 0;
    if (leaderless == MOST_LEADERLESS) {
      leaderless = 0;
      next.ifPresent(this::connectAnew);
    }
    repeatStalledElection();
  }

  /** The server reads its waits at its start. A leader keeps the lead while it has it. */
  private void adaptPatience() {
    Standing standing = standing();
    if (standing.equals(Standing.NONE)) {
      patience.forget();
    } else {
      waitsOtherwise |=
          patience.changesAt(standing.term(), standing.leader().isPresent(), System.nanoTime());
    }
    if (waitsOtherwise && !isLeading()) {
      waitsOtherwise = false;
      LOG.info(
          "cluster: this instance waits up to {} ms for the leader from now on, because the instances {}",
          patience.longest().toMillis(),
          patience.factor() > 1 ? "are too slow to elect a lasting leader" : "are fast again");
      listenAnew();
    }
  }

  private synchronized boolean isLeading() {
    return lead != null;
  }

  private void repeatStalledElection() {
    Long since = unreadySince;
    if (!isUnready()) {
      unreadySince = null;
    } else if (since == null) {
      unreadySince = System.nanoTime();
    } else if (System.nanoTime() - since > READY_WITHIN.toNanos()) {
      unreadySince = null;
      LOG.info(
          "cluster: the other instances did not receive the result of the election; repeating it");
      lost();
      listenAnew();
    }
  }

  private void listenAnew() {
    int port = port();
    close(server);
    server = listening(port);
  }

  /**
   * Whether it leads, but cannot act. Seen with Ratis 3.3.0 after a leader was paused on a busy
   * machine: no majority ever confirmed the next one, and nobody else stood for election.
   */
  private boolean isUnready() {
    RaftGroupId in = group;
    if (in == null) {
      return false;
    }
    try {
      DivisionInfo info = server.getDivision(in).getInfo();
      return info.isLeader() && !info.isLeaderReady();
    } catch (IOException | IllegalStateException e) {
      LOG.debug("not in the group in this moment", e);
      return false;
    }
  }

  /**
   * Whoever was gone when asked for its vote is asked again after ever longer pauses, of up to two
   * minutes, be it back or not. A new connection knows of no pauses.
   */
  private void connectAnew(Group to) {
    for (String id : to.members().keySet()) {
      RaftPeerId other = RaftPeerId.valueOf(id);
      if (!other.equals(self)) {
        // Waits for the end of what is being asked.
        Thread.ofVirtual()
            .start(() ->
                server.getServerRpc().handleException(other, new IOException("no leader"), true));
      }
    }
  }

  /** Whoever was killed before it heard of an election comes back without them. */
  private boolean knowsMembers(RaftGroupId in) throws IOException {
    return server.getDivision(in).getRaftConf().getPeer(self) != null;
  }

  /**
   * Counts one look. Ratis ignores the vote of an empty log if the candidate has committed entries,
   * and the empty log cannot win either. So a majority with one lost log elects no leader until the
   * others are empty too. A follower that cannot append to its log recovers in the same way.
   */
  private boolean mustDiscardLog(RaftGroupId in) throws IOException {
    RaftServer.Division division = server.getDivision(in);
    TermIndex applied = division.getStateMachine().getLastAppliedTermIndex();
    boolean isStalled =
        division.getInfo().getLeaderId() == null
            ? division.getRaftLog().getLastEntryTermIndex() != null
            : applied == null || applied.getTerm() != division.getInfo().getCurrentTerm();
    stalled = isStalled ? stalled + 1 : 0;
    if (stalled < MOST_STALLED) {
      return false;
    }
    stalled = 0;
    LOG.info("cluster: no election succeeds; this instance discards its log of elections");
    return true;
  }

  private static RaftGroup groupOf(Group group) {
    return RaftGroup.valueOf(
        RaftGroupId.valueOf(group.id()),
        group.members().entrySet().stream()
            .map(it -> RaftPeer.newBuilder().setId(it.getKey()).setAddress(it.getValue()).build())
            .toList());
  }

  private void done(GroupManagementRequest request) throws IOException {
    RaftClientReply reply = server.groupManagement(request);
    if (!reply.isSuccess()) {
      throw new IOException("the request was rejected: " + request, reply.getException());
    }
  }

  private long call() {
    return calls.incrementAndGet();
  }

  private synchronized void won(RaftGroupId in) {
    ElectedLead next = new ElectedLead(() -> confirmed(in), this::handOver, CERTAIN);
    lead = next;
    told.accept(Optional.of(next));
  }

  private synchronized void lost() {
    ElectedLead last = lead;
    if (last != null) {
      lead = null;
      told.accept(Optional.empty());
      last.lose();
    }
  }

  /** A read that only a leader answers whom a majority still follows. */
  private CompletableFuture<?> confirmed(RaftGroupId in) {
    RaftClientRequest read =
        RaftClientRequest.newBuilder()
            .setClientId(asker)
            .setServerId(self)
            .setGroupId(in)
            .setCallId(call())
            .setMessage(Message.EMPTY)
            .setType(RaftClientRequest.readRequestType())
            .build();
    try {
      return server
          .submitClientRequestAsync(read)
          .thenAccept(reply -> {
            if (!reply.isSuccess()) {
              throw new IllegalStateException("not confirmed", reply.getException());
            }
          });
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * How the elections stand.
   *
   * @param leader empty where none is known
   */
  record Standing(Optional<String> leader, long term, long logPosition) {
    static final Standing NONE = new Standing(Optional.empty(), 0, 0);
  }

  Standing standing() {
    RaftGroupId in = group;
    if (in == null) {
      return Standing.NONE;
    }
    try {
      DivisionInfo info = server.getDivision(in).getInfo();
      RaftPeerId leader = info.getLeaderId();
      return new Standing(
          Optional.ofNullable(leader).map(RaftPeerId::toString),
          info.getCurrentTerm(),
          info.getLastAppliedIndex());
    } catch (IOException | IllegalStateException e) {
      LOG.debug("not in the group in this moment", e);
      return Standing.NONE;
    }
  }

  /**
   * Has another instance lead, where this one does: the next in turn that takes it, so that each
   * comes to lead where none of them can do anything with it.
   */
  void handOver() {
    RaftGroupId in = group;
    if (in == null || !standing().leader().equals(Optional.of(self.toString()))) {
      return;
    }
    try {
      for (RaftPeerId other : inTurn(in)) {
        if (takes(other, in)) {
          LOG.info("cluster: instance {} is the new leader", other);
          return;
        }
      }
    } catch (IOException e) {
      LOG.debug("left the group in this moment", e);
    }
  }

  /** All others, beginning behind this one. */
  private List<RaftPeerId> inTurn(RaftGroupId in) throws IOException {
    List<RaftPeerId> all =
        new ArrayList<>(
            server.getDivision(in).getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .sorted(Comparator.comparing(RaftPeerId::toString))
                .toList());
    Collections.rotate(all, -all.indexOf(self));
    return all.subList(1, all.size());
  }

  private boolean takes(RaftPeerId other, RaftGroupId in) {
    try {
      return server
          .transferLeadership(
              new TransferLeadershipRequest(asker, self, in, call(), other, HAND_OVER.toMillis()))
          .isSuccess();
    } catch (IOException e) {
      LOG.debug("instance {} does not take over the leadership", other, e);
      return false;
    }
  }

  @Override
  public void close() {
    lost();
    close(server);
  }

  private static void close(@Nullable RaftServer server) {
    try {
      if (server != null) {
        server.close();
      }
    } catch (IOException e) {
      LOG.debug("closing the election server", e);
    }
  }
}
