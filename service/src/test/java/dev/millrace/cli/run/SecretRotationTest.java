package dev.millrace.cli.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import dev.millrace.cli.Ran;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.Ports;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsServers
@SystemTest
class SecretRotationTest {
  private static final String FIRST = "hunter2 @:/?#%+";
  private static final String SECOND = "hunter3 ü&=$[]";

  @TempDir Path folder;

  /** As Kubernetes updates a volume: it fills a new folder, and replaces one link. */
  private void mount(String version, String password) throws IOException {
    Path files = Files.createDirectory(folder.resolve(version));
    Files.writeString(files.resolve("password"), password + "\n");
    Files.writeString(files.resolve("token"), "token-" + version + "\n");
    Path link = Files.createSymbolicLink(folder.resolve("..data_tmp"), files);
    Files.move(link, folder.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
  }

  @Test
  void aReloadAppliesRotatedFilesToSourceStoreTargetAndHttp() throws Exception {
    try (MongoServers mongo = MongoServers.builder().auth().start()) {
      mongo.runOnPrimary(
          new Document("createUser", "app").append("pwd", FIRST).append("roles", List.of("root")));
      mount("one", FIRST);
      String login =
          "uri: 'mongodb://127.0.0.1:%d/shop?replicaSet=lab&authSource=admin', user: app, password: {file: %s/..data/password}"
              .formatted(mongo.port(0), folder);
      Path file =
          Files.writeString(
              folder.resolve("millrace.yaml"),
              """
              http: {port: %d, token: {file: %s/..data/token}}
              pipelines:
                - name: p
                  source: {%s}
                  sink: {type: mongodb, %s, namespaces: {shop: copy}}
                  checkpoint: source
              """
                  .formatted(Ports.free(), folder, login, login));
      MongoCollection<Document> orders = mongo.client().getDatabase("shop").getCollection("orders");
      MongoCollection<Document> copy = mongo.client().getDatabase("copy").getCollection("orders");
      orders.insertOne(new Document("_id", 1));
      Supplier<ConfigResult> reader = () -> new ConfigReader(Map.of()).file(file);

      try (RunningProgram running =
          RunningProgram.start(((ConfigResult.Valid) reader.get()).config(), reader)) {
        await().until(() -> copy.countDocuments() == 1);
        mongo.runOnPrimary(new Document("updateUser", "app").append("pwd", SECOND));
        mount("two", SECOND);
        Ran reload = Ran.of(List.of("reload"), file.toString());
        assertThat(reload.code()).as(reload.err()).isZero();

        await().until(() -> running.supervisors().getFirst().metrics().restarts() > 0);
        orders.insertOne(new Document("_id", 2));
        await().until(() -> copy.countDocuments() == 2);
        assertThat(reload + " " + Ran.of(List.of("status"), file.toString()) + reader.get())
            .doesNotContain("hunter", "token-two");
      }
    }
  }
}
