package dev.millrace.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.config.HttpConfig;
import dev.millrace.ha.ClusterView;
import dev.millrace.ha.ClusterView.Member;
import dev.millrace.ha.ClusterView.Role;
import dev.millrace.lab.Ports;
import dev.millrace.settings.Secret;
import dev.millrace.testing.Patience;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClusterRoutesTest {
  private final List<AutoCloseable> opened = new ArrayList<>();
  private final HttpClient client = HttpClient.newHttpClient();
  private volatile Optional<ClusterView> cluster = Optional.empty();
  private final Listener own = serve("me");

  private Listener serve(String id) {
    Listener listener = Listener.bind(new HttpConfig("127.0.0.1", 0));
    opened.add(
        ControlServer.start(
            listener,
            new Instance(id, "1", Instant.EPOCH, listener.address(), () -> cluster),
            List.of(),
            Map.of(),
            new ControlOptions(
                Optional.of(new Secret("token")), new FakeReload(), Patience.LIMIT)));
    return listener;
  }

  @AfterEach
  void stop() throws Exception {
    client.close();
    for (AutoCloseable server : opened) {
      server.close();
    }
  }

  private void see(Member... members) {
    Optional<String> leader =
        Stream.of(members).filter(it -> it.role() == Role.LEADER).map(Member::id).findAny();
    cluster = Optional.of(new ClusterView("c", 3, "me", leader, 1, 1, "", List.of(members)));
  }

  private static Member member(String id, Role role) {
    return new Member(id, "", "", role);
  }

  private void follow(String address) {
    see(member("me", Role.FOLLOWER), new Member("other", "", address, Role.LEADER));
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create(own.url() + path));
  }

  private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
    return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private int status(String path) throws Exception {
    return send(request(path)).statusCode();
  }

  @Test
  void anUpdateMayContinueOnlyIfTheClusterCanSpareAnotherInstance() throws Exception {
    assertThat(status("health/joined")).as("alone").isEqualTo(200);
    see();
    assertThat(status("health/joined")).as("not registered").isEqualTo(503);
    see(member("me", Role.WAITING));
    assertThat(status("health/joined")).as("the first of a new cluster").isEqualTo(200);
    see(member("me", Role.WAITING), member("other", Role.FOLLOWER));
    assertThat(status("health/joined")).as("waits for a place").isEqualTo(503);
    see(member("me", Role.FOLLOWER), member("other", Role.FOLLOWER));
    assertThat(status("health/joined")).as("no leader").isEqualTo(503);
    see(member("me", Role.FOLLOWER), member("other", Role.LEADER));
    assertThat(status("health/joined")).as("follower").isEqualTo(200);
  }

  @Test
  void aFollowerServesThePageAndTheApiOfTheLeader() throws Exception {
    assertThat(send(request("leader/api/instance")).body()).contains("\"me\"");
    follow(serve("other").address());

    assertThat(send(request("leader/api/instance")).body()).contains("\"other\"");
    assertThat(send(request("leader")).headers().firstValue("Location")).contains("leader/");
    HttpResponse<String> relayed = send(request("leader/"));
    HttpResponse<String> direct = send(request(""));
    assertThat(relayed.body()).isEqualTo(direct.body());
    for (String header : List.of("Content-Type", "Content-Security-Policy")) {
      assertThat(relayed.headers().allValues(header)).isEqualTo(direct.headers().allValues(header));
    }
    assertThat(status("leader/leader/api/instance")).isEqualTo(404);
  }

  @Test
  void aChangeReachesTheLeaderOnlyWithTheToken() throws Exception {
    follow(serve("other").address());
    HttpRequest.Builder restart =
        request("leader/api/pipelines/absent/restart").POST(HttpRequest.BodyPublishers.noBody());

    assertThat(send(restart).statusCode()).isEqualTo(401);
    assertThat(send(restart.header("Authorization", "Bearer token")).body())
        .contains("no pipeline named absent");
  }

  @Test
  void namesALeaderThatDoesNotAnswer() throws Exception {
    String address = "127.0.0.1:" + Ports.free();
    follow(address);

    HttpResponse<String> response = send(request("leader/api/pipelines"));

    assertThat(response.statusCode()).isEqualTo(502);
    assertThat(response.body()).contains(address).doesNotContain("Exception");
  }

  @Test
  void doesNotOpenAPortOnLoopbackToAnotherHostName() throws Exception {
    URI address = URI.create(own.url());
    try (Socket socket = new Socket(address.getHost(), address.getPort())) {
      socket
          .getOutputStream()
          .write(
              "GET /leader/api/instance?a=b HTTP/1.0\r\nHost: site.example\r\n\r\n"
                  .getBytes(UTF_8));

      assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
          .contains(" 307 ", "Location: " + own.url() + "api/instance?a=b");
    }
  }
}
