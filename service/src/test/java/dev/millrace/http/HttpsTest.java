package dev.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.checkpoint.CheckpointStore.Owner;
import dev.millrace.cli.Ran;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.PipelineOwners;
import dev.millrace.client.RunningInstance;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.HttpConfig;
import dev.millrace.config.HttpsConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.Variables;
import dev.millrace.ha.ClusterView;
import dev.millrace.ha.ClusterView.Member;
import dev.millrace.ha.ClusterView.Role;
import dev.millrace.settings.Secret;
import dev.millrace.testing.Authority;
import dev.millrace.testing.Patience;
import dev.millrace.tls.TlsContexts;
import dev.millrace.tls.Trust;
import dev.millrace.wiring.Checks;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** HTTPS for the page and the API, and the commands that call them. */
class HttpsTest {
  private static final String TOKEN = "hunter2-hunter2";

  private final Authority authority = new Authority("company");
  private final List<Server> servers = new ArrayList<>();
  private final List<Member> members = new CopyOnWriteArrayList<>();
  @TempDir Path folder;
  private Path ca;

  /** An instance with nothing behind it. The first one leads. */
  private final class Server {
    private final FakeReload reload = new FakeReload();
    private final Listener listener;
    private final ControlServer server;

    Server(String tls) throws IOException {
      String id = "instance-" + servers.size();
      Role role = servers.isEmpty() ? Role.LEADER : Role.FOLLOWER;
      listener = Listener.bind(config(file(0, tls)).http());
      members.add(new Member(id, "", listener.address(), role));
      server =
          ControlServer.start(
              listener,
              new Instance(
                  id,
                  "1",
                  Instant.EPOCH,
                  listener.address(),
                  () -> Optional.of(view(id)),
                  new FakeConfiguration(() -> folder.resolve("millrace.yaml"))),
              List.of(new FakePipeline("p")),
              Map.of(),
              new ControlOptions(Optional.of(new Secret(TOKEN)), reload, Patience.LIMIT));
      servers.add(this);
    }

    int port() {
      return URI.create(listener.url()).getPort();
    }

    /** Runs a command whose configuration has this instance's port, and these keys. */
    Ran command(String tls, String name) throws IOException {
      return Ran.of(List.of(name), file(port(), tls).toString());
    }
  }

  private ClusterView view(String id) {
    return new ClusterView("c", 3, id, Optional.of("instance-0"), 1, 1, "", List.copyOf(members));
  }

  private Path file(int port, String tls) throws IOException {
    return Files.writeString(
        folder.resolve("millrace.yaml"),
        """
        http: {port: %d, token: %s, %s}
        pipelines:
          - {name: p, source: {uri: "mongodb://127.0.0.1:1/shop"}, sink: {type: stdout}}
        """
            .formatted(port, TOKEN, tls.isEmpty() ? "" : "tls: {" + tls + "}"));
  }

  private static MillraceConfig config(Path file) {
    return ((ConfigResult.Valid) new ConfigReader(Map.of()).file(file)).config();
  }

  /** Writes a certificate with its key, and returns the keys of {@code http.tls} for it. */
  private String issue(Authority by, String file, String... hosts) {
    Path both = Authority.write(folder.resolve(file), by.issue("CN=millrace", hosts).both());
    return "certificate: '%s', ca: '%s'".formatted(both, ca);
  }

  private HttpResponse<String> get(String url) throws Exception {
    try (HttpClient client =
        HttpClient.newBuilder()
            .sslContext(TlsContexts.client(new Trust.Authorities(ca), Optional.empty()))
            .build()) {
      return client.send(
          HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString());
    }
  }

  @BeforeEach
  void writeAuthority() {
    ca = Authority.write(folder.resolve("ca.pem"), authority.certificate());
  }

  @AfterEach
  void stop() {
    for (Server one : servers) {
      one.server.close();
      one.listener.close();
    }
  }

  @Test
  void servesRenewedFilesWithoutARestartAndNothingWithoutTls() throws Exception {
    Authority.Issued first = authority.issue("CN=first", "127.0.0.1");
    Authority.Issued second = authority.issue("CN=second", "127.0.0.1");
    Path certificate = Authority.write(folder.resolve("tls.crt"), first.certificate());
    Path key = Authority.write(folder.resolve("tls.key"), first.key());
    Server one = new Server("certificate: '%s', key: '%s'".formatted(certificate, key));
    assertThat(get(one.listener.url()).body()).contains("<title>Millrace");
    Authority.write(certificate, second.certificate());
    assertThat(subjectOf(one)).as("while the key is the old one").isEqualTo("CN=first");
    Authority.write(key, second.key());
    assertThat(subjectOf(one)).isEqualTo("CN=second");

    HttpResponse<String> plain = get("http://127.0.0.1:%d/api/pipelines".formatted(one.port()));
    assertThat(plain.statusCode()).isEqualTo(400);
    assertThat(plain.body()).contains("MR-HTTP-TLS", "https://").doesNotContain("stdout");
    assertThat(one.command("", "status").err()).contains("MR-HTTP-TLS", "uses HTTPS");
  }

  private String subjectOf(Server one) throws Exception {
    return get(one.listener.url()).sslSession().orElseThrow().getPeerPrincipal().getName();
  }

  @Test
  void commandsAcceptTheCertificateOfTheirConfigurationAtAnyAddress() throws Exception {
    String tls = issue(new Authority("unknown"), "own.pem", "millrace.example.com");
    Server one = new Server(tls);
    assertThat(one.command(tls, "status").out()).contains("running");
    assertThat(one.command(tls, "restart").code()).isZero();
    assertThat(one.reload.restarts).containsExactly("p");
    MillraceConfig config = config(file(one.port(), tls));
    assertThat(new Checks(config).http().toString()).contains("already running");
    Owner owner = new Owner("instance-0", one.listener.address());
    assertThat(new PipelineOwners(config.http()).isOver(owner, "p")).isFalse();
    assertThatThrownBy(() -> new PipelineOwners(new HttpConfig("127.0.0.1", 0)).isOver(owner, "p"))
        .as("an owner that cannot be verified is not absent")
        .hasMessageContaining("unknown authority");
  }

  @Test
  void commandsSendNothingToAServerOfAnotherAuthorityOrName() throws Exception {
    String own = issue(authority, "own.pem", "millrace.example.com");
    Server one = new Server(issue(new Authority("other"), "other.pem", "millrace.example.com"));
    Ran unknown = one.command(own, "restart");
    assertThat(unknown.code()).isEqualTo(ExitCode.USAGE);
    assertThat(unknown.err()).contains("MR-HTTP-TLS", "unknown authority", "http.tls.ca");
    issue(authority, "other.pem", "wiki.example.com", "millrace.example.com");
    assertThat(one.command(own, "restart").err()).contains("another host name", "server_name");
    assertThat(one.reload.restarts).isEmpty();

    issue(authority, "other.pem", "millrace.example.com");
    assertThat(one.command(own, "restart").code()).as("renewed on one machine first").isZero();
    issue(authority, "other.pem", "127.0.0.1");
    assertThat(one.command("certificate: absent.pem, ca: '%s'".formatted(ca), "restart").code())
        .as("on a machine that has only the authority")
        .isZero();
  }

  @Test
  void aCommandFindsTheLeaderByItsNameAndSendsNoTokenInClearText() throws Exception {
    Server leader = new Server(issue(authority, "a.pem", "localhost") + ", server_name: localhost");
    String tls = issue(authority, "b.pem", "b.example.com");
    Server follower = new Server(tls);
    Server plain = new Server("");
    assertThat(RunningInstance.of(config(file(follower.port(), tls)).http()).leading().address())
        .isEqualTo("https://localhost:" + leader.port());
    Ran reload = follower.command(tls, "reload");
    assertThat(reload.code()).isEqualTo(ExitCode.FAILED);
    assertThat(reload.out()).contains("follower https://127.0.0.1:" + follower.port() + ": ");
    assertThat(reload.err()).contains(plain.port() + " does not use HTTPS");
    assertThat(leader.reload.reloads).hasSize(1);
    assertThat(plain.reload.reloads).isEmpty();
    assertThat(plain.command(tls, "status").err()).contains("MR-HTTP-TLS", "does not use HTTPS");
  }

  @Test
  void wrongFilesAndSettingsAreRefusedInWords() throws Exception {
    MillraceConfig absent = config(file(0, "certificate: absent.pem"));
    assertThatThrownBy(() -> Listener.bind(absent.http()))
        .hasMessageContainingAll("MR-HTTP-TLS", "absent.pem does not exist");
    assertThat(new Checks(absent).http().toString()).contains("absent.pem does not exist");
    Path pasted = file(0, "key: '-----BEGIN PRIVATE KEY----- c2VjcmV0', server_name: 'a:1'");
    assertThat(Ran.of(List.of("status"), pasted.toString()).err())
        .contains("http.tls.certificate", "http.tls.key", "http.tls.server_name")
        .doesNotContain("c2VjcmV0");
    assertThat(
            new Variables(Map.of("HTTP_TLS_CERTIFICATE", "a.pem"))
                .http()
                .tls()
                .map(HttpsConfig::key))
        .contains(Path.of("a.pem"));
  }
}
