package dev.millrace.ha.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import dev.millrace.config.ClusterConfig;
import dev.millrace.config.ClusterConfig.Registry;
import dev.millrace.ha.ClusterView;
import dev.millrace.ha.ClusterView.Member;
import dev.millrace.ha.ClusterView.Role;
import dev.millrace.ha.Leadership.Lead;
import dev.millrace.ha.roster.MongoRosterStore;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.PemFiles;
import dev.millrace.lab.Ports;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.apache.ratis.util.FileUtils;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three instances in one process, over a real MongoDB and real connections. */
@NeedsServers
@GuardsData
class RaftLeadershipTest {
  private final MongoServers servers = Lab.mongo();

  @TempDir Path folder;
  private final List<RaftLeadership> all = new ArrayList<>();
  private final String cluster = "c" + System.nanoTime();

  /** Of the instances that join next. Long, so that a slow member is not replaced. */
  private Duration replaceAfter = Duration.ofDays(1);

  @AfterEach
  void leave() {
    all.forEach(RaftLeadership::close);
  }

  private RaftLeadership join() {
    return join(folder, "h:" + all.size(), Optional.empty());
  }

  private RaftLeadership join(Path log, String http, Optional<ClusterConfig.Tls> tls) {
    return join(log, http, Ports.free(), tls);
  }

  /** Without a configured port, an instance tries the one that it had. */
  private RaftLeadership rejoin() {
    return join(folder, "h:" + all.size(), 0, Optional.empty());
  }

  private RaftLeadership join(Path log, String http, int port, Optional<ClusterConfig.Tls> tls) {
    Namespace registry = new Namespace("d", "cs_resume_tokens");
    ClusterConfig config =
        new ClusterConfig(
            3,
            cluster,
            log,
            Optional.empty(),
            port,
            replaceAfter,
            tls,
            new Registry(new Secret(servers.uri()), registry));
    RaftLeadership one =
        RaftLeadership.join(config, new MongoRosterStore(servers.uri(), registry, cluster), http);
    all.add(one);
    return one;
  }

  /** One that all follow: who was just elected may lose that again, and never lead. */
  private RaftLeadership leader() {
    return await()
        .until(() -> all.stream().filter(this::isFollowed).findFirst(), Optional::isPresent)
        .orElseThrow();
  }

  private record Leading(RaftLeadership instance, Lead lead) {}

  /** On a busy machine even one that all follow can lose the next election before it leads. */
  private Leading leading() {
    while (true) {
      RaftLeadership leader = leader();
      CompletableFuture<Lead> lead = lead(leader);
      await().until(() -> lead.isDone() || !isFollowed(leader));
      if (lead.isDone()) {
        return new Leading(leader, lead.join());
      }
    }
  }

  private boolean isFollowed(RaftLeadership leader) {
    Optional<String> id = Optional.of(view(leader).self());
    return all.stream().allMatch(one -> view(one).leader().equals(id));
  }

  private static ClusterView view(RaftLeadership one) {
    return one.cluster().orElseThrow();
  }

  private static CompletableFuture<Lead> lead(RaftLeadership one) {
    CompletableFuture<Lead> lead = new CompletableFuture<>();
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try {
            lead.complete(one.await());
          } catch (InterruptedException | RuntimeException e) {
            lead.completeExceptionally(e);
          }
        });
    return lead;
  }

  @Test
  void anotherInstanceLeadsAfterTheLeaderHasLeft() {
    RaftLeadership first = join();
    await().until(() -> first.waitingFor().startsWith("1 of 3 instances"));
    join();
    join();
    Leading leading = await().until(this::leading, this::isUndisputed);
    RaftLeadership leader = leading.instance();
    Lead lead = leading.lead();
    all.remove(leader);
    leader.close();
    assertThat(lead.held()).isFalse();
    await().until(() -> leading().lead().prevails());
  }

  /** False if an election came in between, as it can at any time on a busy machine. */
  private boolean isUndisputed(Leading leading) {
    try {
      leading.lead().confirm();
    } catch (MillraceException e) {
      assertThat(leading.lead().held()).as(e.getMessage()).isFalse();
    }
    return all.stream()
            .filter(one -> one != leading.instance())
            .allMatch(one ->
                view(one).role() == Role.FOLLOWER
                    && one.waitingFor().contains("is the leader, at http://h:")
                    && !lead(one).isDone())
        && leading.lead().held();
  }

  @Test
  void restartedInstanceKeepsItsIdAndANewInstanceWaits() {
    join();
    join();
    join();
    RaftLeadership leader = leader();
    RaftLeadership other = all.stream().filter(one -> one != leader).findFirst().orElseThrow();
    String id = view(other).self();
    all.remove(other);
    other.close();
    RaftLeadership back = rejoin();
    assertThat(view(back).self()).isEqualTo(id);
    // It may also be elected: on a busy machine the lead changes at any time.
    await().until(() -> view(back).role() != Role.WAITING);
    RaftLeadership fourth = join();
    await().until(() -> fourth.waitingFor().contains("already has 3 instances"));
  }

  @Test
  void restartedInstanceIsReachedAtItsNewAddress() throws Exception {
    join();
    join();
    join();
    RaftLeadership leader = leader();
    RaftLeadership moving = all.stream().filter(one -> one != leader).findFirst().orElseThrow();
    String id = view(moving).self();
    int port = port(moving);
    all.remove(moving);
    moving.close();
    try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      RaftLeadership moved = rejoin();
      // It knows where the others are. Do they? On a busy machine it may be elected more than once.
      await()
          .until(() -> {
            boolean follows = leader() != moved;
            if (!follows) {
              lead(moved).thenAccept(Lead::leave);
            }
            return follows;
          });
      assertThat(view(moved).self()).isEqualTo(id);
      assertThat(port(moved)).isNotEqualTo(taken.getLocalPort());
    }
  }

  @Test
  void twoOfThreeInstancesHaveALeaderAfterTheirDatabaseWasDroppedAgainAndAgain() {
    join();
    join();
    join();
    leader();
    all.removeLast().close();
    MongoCollection<Document> registry =
        servers.client().getDatabase("d").getCollection("cs_resume_tokens");
    Document roster = new Document("_id", new Document("cluster", cluster));
    Object group = registry.find(roster).first().get("group");

    // Other tests share the database, so only the document goes. Each round waits for a heartbeat,
    // and so deletes the document while an instance is about to read it.
    for (int round = 0; round < 4; round++) {
      await().pollInterval(Duration.ofMillis(1)).until(() -> isDeleted(registry, roster));
    }

    await()
        .ignoreExceptions()
        .until(() -> group.equals(registry.find(roster).first().get("group")));
    await().until(() -> leading().lead().prevails());
  }

  private static boolean isDeleted(MongoCollection<Document> registry, Document roster) {
    return registry.deleteOne(roster).getDeletedCount() == 1;
  }

  @Test
  void anInstanceThatCannotReadTheRosterLeavesTheElections() {
    join();
    join();
    join();
    Lead lead = leading().lead();

    servers
        .client()
        .getDatabase("d")
        .getCollection("cs_resume_tokens")
        .updateOne(
            new Document("_id", new Document("cluster", cluster)),
            new Document("$set", new Document("format", 2)));

    // Each instance reads the roster at its own time, and can be elected until it has.
    for (RaftLeadership one : all) {
      await()
          .untilAsserted(
              () -> assertThatThrownBy(one::await).hasMessageContaining("MR-STATE-NEWER"));
    }
    await().until(() -> !lead.held() && all.stream().allMatch(it -> view(it).leader().isEmpty()));
  }

  @Test
  void reportsAPortThatIsInUse() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      RaftLeadership one = join(folder, "h:0", taken.getLocalPort(), Optional.empty());
      assertThatThrownBy(one::await)
          .isInstanceOf(MillraceException.class)
          .hasMessageContaining("MR-CLUSTER-PORT");
    }
  }

  private static int port(RaftLeadership one) {
    ClusterView view = view(one);
    String address =
        view.members().stream()
            .filter(member -> member.id().equals(view.self()))
            .findFirst()
            .orElseThrow()
            .address();
    return Integer.parseInt(address.substring(address.indexOf(':') + 1));
  }

  @Test
  void newInstanceReplacesALostMember() {
    join();
    join();
    join();
    RaftLeadership gone = leader();
    all.remove(gone);
    gone.close();
    RaftLeadership leader = leader();
    // In another place it is another instance.
    Path elsewhere = folder.resolve("elsewhere");
    RaftLeadership waiting = join(elsewhere, "h:new", Optional.empty());
    await()
        .until(() -> waiting.waitingFor().contains("does not respond; this instance replaces it"));
    all.remove(waiting);
    waiting.close();
    replaceAfter = Duration.ofSeconds(6);
    RaftLeadership newcomer = join(elsewhere, "h:new", Optional.empty());
    await()
        .until(() ->
            view(newcomer).role() != Role.WAITING
                && view(newcomer).members().stream().noneMatch(m -> m.role() == Role.WAITING));
    await()
        .until(() ->
            view(leader).members().stream().map(Member::id).anyMatch(view(newcomer).self()::equals)
                && view(leader).members().size() == 3);
    await().until(() -> leading().lead().prevails());
  }

  @Test
  void tlsRejectsInstancesWithoutACertificate() throws Exception {
    PemFiles pem = PemFiles.make(folder, "instance", "ip:127.0.0.1");
    Optional<ClusterConfig.Tls> tls =
        Optional.of(new ClusterConfig.Tls(pem.certificate(), pem.key(), pem.certificate()));
    for (int i = 0; i < 3; i++) {
      join(folder, "h:" + i, tls);
    }
    int port = port(leader());
    try (SSLSocket stranger =
        (SSLSocket)
            trusting(pem.certificate()).getSocketFactory().createSocket("127.0.0.1", port)) {
      SSLParameters http2 = stranger.getSSLParameters();
      http2.setApplicationProtocols(new String[] {"h2"});
      stranger.setSSLParameters(http2);
      assertThatThrownBy(() -> stranger.getInputStream().read()).isInstanceOf(SSLException.class);
    }
  }

  /** A client that knows whom it talks to, and has nothing to show itself. */
  private static SSLContext trusting(Path certificate) throws Exception {
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null);
    try (InputStream in = Files.newInputStream(certificate)) {
      trusted.setCertificateEntry(
          "it", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    TrustManagerFactory managers =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    managers.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, managers.getTrustManagers(), null);
    return context;
  }

  /** Ratis counts no vote of an empty log for a candidate that knows of a committed entry. */
  @Test
  void twoInstancesElectALeaderAlthoughOneHasLostItsLog() throws Exception {
    List<Path> homes = Stream.of("a", "b", "c").map(folder::resolve).toList();
    homes.forEach(home -> join(home, "h:0", Optional.empty()));
    await()
        .until(() -> {
          leading().lead().leave();
          return view(all.getFirst()).logPosition() > 0;
        });
    all.removeLast().close();
    all.removeLast().close();
    await().until(() -> view(all.getFirst()).leader().isEmpty());
    try (InstanceFolder home = InstanceFolder.lockIn(homes.get(1).resolve(cluster))) {
      FileUtils.deleteFully(home.log());
    }

    join(homes.get(1), "h:1", 0, Optional.empty());

    await().until(() -> leading().lead().prevails());
  }
}
