package dev.millrace.targets.nats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.millrace.json.JsonMode;
import dev.millrace.lab.Lab;
import dev.millrace.lab.NatsClients;
import dev.millrace.lab.NatsServer;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.Term;
import dev.millrace.settings.Secret;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import dev.millrace.testing.SystemTest;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Users with few rights, and accounts with limits. */
@NeedsServers
@SystemTest
class JetStreamPermissionTest {
  private static final Term FIRST = new Term(1);
  private static final String ACCOUNTS =
      """
      accounts {
        A { jetstream: enabled, users: [
          { user: admin, password: p }
          { user: writer, password: p, permissions: {
              publish: [">"], subscribe: ["_INBOX.>"] } }
          { user: publisher, password: p, permissions: {
              publish: { allow: ["*.>"], deny: ["$JS.API.STREAM.CREATE.>", "$JS.API.STREAM.UPDATE.>"] }
              subscribe: ["_INBOX.>"] } }
          { user: no_info, password: p, permissions: { publish: { deny: "$JS.API.STREAM.INFO.>" } } }
          { user: no_get, password: p, permissions: { publish: { deny: "$JS.API.STREAM.MSG.GET.>" } } }
          { user: no_message, password: p, permissions: { publish: ["$JS.API.>"] } }
          { user: no_inbox, password: p, permissions: { subscribe: { deny: "_INBOX.>" } } } ] }
        B { jetstream { max_mem: 1M, max_file: 100M, max_bytes_required: true }
            users: [ { user: bytes, password: p } ] }
        C { jetstream { max_mem: 1M, max_file: 100M, max_streams: 1 }
            users: [ { user: streams, password: p } ] }
      }
      """;

  private static NatsServer server;

  private final String stream = Lab.freshName("rights");

  @BeforeAll
  static void start() {
    server = NatsServer.builder().settings(ACCOUNTS).start();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private NatsTarget config(String user) {
    return new NatsTarget(
        List.of(new Secret(server.url())),
        stream,
        new NatsLogin.UserPassword(user, new Secret("p")),
        Optional.empty(),
        false,
        JsonMode.RELAXED,
        1);
  }

  private StreamReader reader(String user) throws Exception {
    return new StreamReader(options(user), stream);
  }

  private static Options options(String user) {
    return NatsClients.options().server(server.url()).userInfo(user, "p").build();
  }

  private StreamConfiguration.Builder settings() {
    return StreamConfiguration.builder().subjects(stream + ".>");
  }

  private void delivers(String user) {
    try (JetStreamSink sink = JetStreamSink.open(config(user), "test")) {
      sink.fence(FIRST, Optional.empty());
      Checkpoint one =
          JetStreamFixture.send(sink, Samples.start(FIRST), JetStreamFixture.inserts(1, 3)).await();
      assertThat(one.mark()).contains("\"sequence\": 3");
    }
  }

  private Failure refusal(String user) {
    try (JetStreamSink sink = JetStreamSink.open(config(user), "test")) {
      return JetStreamFixture.failure(() -> {
        sink.fence(FIRST, Optional.empty());
        JetStreamFixture.deliver(sink, Samples.start(FIRST), Samples.insert(1));
      });
    }
  }

  @Test
  void usesAStreamThatTheUserMayNotChange() throws Exception {
    try (StreamReader admin = reader("admin")) {
      admin.make(settings());
      assertThat(JetStreamCheck.check(config("publisher")))
          .extracting(Finding::level, Finding::code)
          .containsExactly(
              tuple(Finding.Level.OK, ""), tuple(Finding.Level.WARNING, "MR-NATS-NOT-ATOMIC"));
      delivers("publisher");
      assertThat(admin.info().getConfiguration().getAllowAtomicPublish()).isFalse();
    }
  }

  @Test
  void saysHowToCreateAStreamThatTheUserMayNotCreate() {
    Failure failure = refusal("publisher");
    assertThat(failure.code()).isEqualTo("MR-NATS-PERMISSION");
    assertThat(failure.message())
        .contains("$JS.API.STREAM.CREATE." + stream, "nats stream add " + stream);
    assertThat(JetStreamCheck.check(config("publisher"))).containsExactly(Finding.fault(failure));
  }

  @ParameterizedTest
  @CsvSource({
    "no_info, publish, $JS.API.STREAM.INFO.%s",
    "no_get, publish, $JS.API.STREAM.MSG.GET.%s",
    "no_message, publish, %s.>",
    "no_inbox, subscribe, _INBOX.>"
  })
  void namesTheMissingRight(String user, String action, String subject) throws Exception {
    try (StreamReader admin = reader("admin")) {
      admin.make(settings());
      admin.publish(stream + ".hello", new Headers(), "");
    }
    Failure failure = refusal(user);
    assertThat(failure).isInstanceOf(Failure.Transient.class);
    assertThat(failure.code()).isEqualTo("MR-NATS-PERMISSION");
    String advice =
        "allow \"%s\" in the user's `%s` permissions".formatted(subject.formatted(stream), action);
    assertThat(failure.message()).endsWith(advice);
    assertThat(JetStreamCheck.check(config(user)))
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.code()).isEqualTo(failure.code());
          assertThat(finding.message()).endsWith(advice);
        });
  }

  @Test
  void checkSendsNothingToAnyone() throws Exception {
    try (StreamReader admin = reader("admin")) {
      Connection other = admin.connection();
      admin.make(settings());
      Subscription all = other.subscribe(stream + ".>");
      other.flush(Patience.LIMIT);
      assertThat(JetStreamCheck.check(config("writer")))
          .extracting(Finding::level)
          .containsExactly(Finding.Level.OK);
      assertThat(admin.last()).isZero();
      assertThat(admin.info().getConfiguration().getAllowAtomicPublish()).isFalse();
      other.publish(stream + ".end", new byte[0]);
      Message first = all.nextMessage(Patience.LIMIT);
      assertThat(first.getSubject()).isEqualTo(stream + ".end");
    }
  }

  @Test
  void saysHowToCreateAStreamInAnAccountThatRequiresASizeLimit() throws Exception {
    assertThat(JetStreamCheck.check(config("bytes")))
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.code()).isEqualTo("MR-NATS-ACCOUNT-LIMIT");
          assertThat(finding.message()).contains("nats stream add " + stream, "--max-bytes");
        });
    assertThat(refusal("bytes").code()).isEqualTo("MR-NATS-ACCOUNT-LIMIT");
    try (StreamReader owner = reader("bytes")) {
      owner.make(settings().maxBytes(1 << 20));
    }
    delivers("bytes");
  }

  @Test
  void reportsAnAccountThatHasAllItsStreams() throws Exception {
    try (StreamReader other = new StreamReader(options("streams"), "other")) {
      other.make(StreamConfiguration.builder().subjects("other"));
    }
    assertThat(JetStreamCheck.check(config("streams")))
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.code()).isEqualTo("MR-NATS-ACCOUNT-LIMIT");
          assertThat(finding.message()).contains("1 of 1 streams");
        });
    assertThat(refusal("streams").code()).isEqualTo("MR-NATS-ACCOUNT-LIMIT");
  }
}
