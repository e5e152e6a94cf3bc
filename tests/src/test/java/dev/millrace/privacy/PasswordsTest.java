package dev.millrace.privacy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.harness.Relay;
import dev.millrace.harness.RelayFixture;
import dev.millrace.lab.Lab;
import dev.millrace.lab.Ports;
import dev.millrace.testing.GuardsData;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

/**
 * Arbitrary passwords in each place that takes one; most servers refuse them, which makes messages.
 */
@GuardsData
class PasswordsTest extends RelayFixture {
  private static final List<String> WORDS = List.of("Zq8xK", "v3Tn0w", "Kp7eY");
  private static final String SPECIAL = "/?#@:,&=;%+[]$!*' \"\\ä";

  private final Random random = new Random(1);
  private final Map<String, String> environment = new HashMap<>();

  private String password() {
    return WORDS.stream()
            .map(word -> word + SPECIAL.charAt(random.nextInt(SPECIAL.length())))
            .collect(Collectors.joining())
        + "x";
  }

  /** A reference to a new variable with this value. */
  private String variable(String value) {
    String name = "P" + environment.size();
    environment.put(name, value);
    return "${" + name + "}";
  }

  private String encoded() {
    return variable(URLEncoder.encode(password(), StandardCharsets.UTF_8).replace("+", "%20"));
  }

  private String withLogin(String address) {
    return address.replaceFirst(
        "://([^/@]*@)?", Matcher.quoteReplacement("://ada:" + encoded() + "@"));
  }

  @Test
  void reachNoOutput() throws Exception {
    collection("users").insertOne(new BsonDocument());
    String closed = "127.0.0.1:" + Ports.free();
    List<String> sinks =
        List.of(
            "type: stdout",
            "type: mongodb, uri: '%s'".formatted(withLogin(mongo().uri())),
            "type: postgres, url: '%s'".formatted(withLogin(Lab.postgres().uri())),
            "type: postgres, url: 'postgresql://%s/shop?user=ada&password=%s&sslpassword=%s'"
                .formatted(closed, encoded(), encoded()),
            "type: crate, url: '%s'".formatted(withLogin("http://" + closed)),
            "type: nats, stream: %s, url: '%s'".formatted(stream, withLogin(nats().url())),
            "type: nats, stream: b, url: 'nats://%s@%s'".formatted(encoded(), closed),
            // Kafka's parser quotes the word at which it stops.
            "type: kafka, servers: '%s', kafka: {security.protocol: SASL_PLAINTEXT, sasl.mechanism: PLAIN, sasl.jaas.config: '%s'}"
                .formatted(
                    closed,
                    variable(
                        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"ada\" password=\"a\""
                            + password()
                            + "\";")));
    StringBuilder text =
        new StringBuilder(
            "http: {port: %d, token: %s}\nlog: {level: trace}\npipelines:\n"
                .formatted(Ports.free(), WORDS.getFirst()));
    for (int i = 0; i < sinks.size(); i++) {
      String source = mongo().uri(database);
      text.append(
          "  - {name: p%d, source: {uri: '%s'}, sink: {%s}}\n"
              .formatted(i, i == 0 ? withLogin(source) : source, sinks.get(i)));
    }
    String file = Files.writeString(folder.resolve("passwords.yaml"), text).toString();

    Relay running = keep(new Relay(folder, "run", environment, "run", file));
    running.start();
    running.until(
        "each pipeline has tried",
        false,
        () ->
            running.pipelines().stream()
                .noneMatch(it -> it.path("state").asString().equals("starting")));
    List<String> outputs = new ArrayList<>();
    try (HttpClient http = HttpClient.newHttpClient()) {
      for (String path :
          List.of("api/pipelines", "api/instance", "health", "health/ready", "metrics")) {
        outputs.add(
            http.send(
                    HttpRequest.newBuilder(URI.create(running.page() + path)).build(),
                    HttpResponse.BodyHandlers.ofString())
                .body());
      }
    }
    for (String command : List.of("check", "status")) {
      Relay once = keep(new Relay(folder, command, environment, command, file));
      once.start();
      once.awaitExit();
      assertThat(once.stdouts().getFirst()).contains("p7", "MR-");
      outputs.addAll(once.stdouts());
      outputs.addAll(once.stderrs());
    }
    outputs.addAll(running.stderrs());
    assertThat(
            outputs.stream()
                .flatMap(String::lines)
                .filter(line -> WORDS.stream().anyMatch(line::contains)))
        .isEmpty();
  }
}
