package dev.millrace.targets.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.JsonMode;
import dev.millrace.model.MillraceException;
import dev.millrace.plugins.Plugins;
import dev.millrace.settings.Secret;
import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.targets.kafka.settings.Compression;
import dev.millrace.targets.kafka.settings.HeaderForm;
import dev.millrace.targets.kafka.settings.TopicNames;
import dev.millrace.targets.kafka.settings.ValueForm;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cloud's login is a jar in the folder of plugins, which a JVM reads once. */
@SystemTest
class LoginJarTest {
  private static final String USUAL_HANDLER =
      "org.apache.kafka.common.security.authenticator.SaslClientCallbackHandler";
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  @TempDir Path folder;

  /** Returns the error of a client whose broker does not run. */
  private static String connect(String handler) throws IOException {
    try (Socket notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      return connect(handler, notListening.getLocalPort());
    }
  }

  private static String connect(String handler, int port) {
    KafkaTarget config =
        new KafkaTarget(
            List.of("127.0.0.1:" + port),
            new TopicNames("topic", false),
            "state",
            ValueForm.EVENT,
            JsonMode.RELAXED,
            HeaderForm.PLAIN,
            true,
            Compression.LZ4,
            0,
            0,
            MisfitPolicy.STOP,
            Map.of(
                "security.protocol", new Secret("SASL_PLAINTEXT"),
                "sasl.mechanism", new Secret("CLOUD"),
                "sasl.jaas.config", new Secret("cloud.LoginModule required key=\"made-up\";"),
                "sasl.client.callback.handler.class", new Secret(handler)));
    try {
      new Clients(config, "test").admin().close();
      return "connected";
    } catch (MillraceException e) {
      return e.failure().code() + ": " + e.failure().message();
    }
  }

  public static void main(String[] args) throws IOException {
    System.out.println(connect("cloud.Handler"));
  }

  @ParameterizedTest
  @CsvSource({"cloud.Handler, cloud.Handler", USUAL_HANDLER + ", cloud.LoginModule"})
  void namesTheMissingClass(String handler, String missing) throws IOException {
    assertThat(connect(handler))
        .contains("MR-KAFKA-PROPERTIES: the class " + missing + ",", "Put its jar")
        .doesNotContain("made-up");
  }

  private void compile(String name, String parent) throws Exception {
    Path source =
        Files.writeString(
            folder.resolve(name + ".java"),
            "package cloud; public class %s extends %s {}".formatted(name, parent));
    run("javac", "-proc:none", "-cp", CLASS_PATH, "-d", folder.toString(), source.toString());
  }

  private static void run(String tool, String... arguments) {
    assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments))
        .isZero();
  }

  @Test
  void loadsTheClassesFromTheFolderOfPlugins() throws Exception {
    compile("LoginModule", "org.apache.kafka.common.security.plain.PlainLoginModule");
    compile("Handler", USUAL_HANDLER);
    Path plugins = Files.createDirectory(folder.resolve("plugins"));
    run("jar", "cf", plugins.resolve("cloud.jar").toString(), "-C", folder.toString(), "cloud");

    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    ProcessBuilder child = new ProcessBuilder(java, "-cp", CLASS_PATH, getClass().getName());
    child.environment().put(Plugins.VARIABLE, plugins.toString());
    byte[] output = child.redirectErrorStream(true).start().getInputStream().readAllBytes();

    assertThat(new String(output, UTF_8))
        .contains("MR-KAFKA-UNREACHABLE")
        .doesNotContain("MR-PLUGIN");
  }
}
