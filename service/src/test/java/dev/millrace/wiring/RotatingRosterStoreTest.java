package dev.millrace.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.mongodb.MongoCredential;
import com.mongodb.MongoSecurityException;
import dev.millrace.config.ClusterConfig.Registry;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.MillraceConfig;
import dev.millrace.ha.roster.MongoRosterStore;
import dev.millrace.ha.roster.RosterStore;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsServers
@SystemTest
class RotatingRosterStoreTest {
  private static RosterStore open(String variable, String value) {
    return open(variable, value, UnaryOperator.identity());
  }

  private static RosterStore open(
      String variable, String value, UnaryOperator<RosterStore> opened) {
    MillraceConfig config =
        ((ConfigResult.Valid) new ConfigReader(Map.of(variable, value)).variables()).config();
    Registry registry = config.cluster().orElseThrow().registry();
    return new RotatingRosterStore(
        registry,
        config::pipelines,
        uri -> opened.apply(new MongoRosterStore(uri.reveal(), registry.namespace(), "c")));
  }

  private static Failure refusal(RosterStore store) {
    return catchThrowableOfType(MillraceException.class, store::read).failure();
  }

  @Test
  void connectsAgainIfTheLoginLackedItsTxtRecord() {
    MongoCredential login =
        MongoCredential.createCredential("app", "shop", new char[0])
            .withMechanismProperty("MILLRACE_WITHOUT_TXT_RECORD", true);
    AtomicBoolean isFirst = new AtomicBoolean(true);
    UnaryOperator<RosterStore> firstIsRejected =
        real -> {
          if (!isFirst.getAndSet(false)) {
            return real;
          }
          InvocationHandler rejecting =
              (proxy, method, arguments) -> {
                if (method.getName().equals("close")) {
                  return method.invoke(real);
                }
                throw MongoFailures.of(new MongoSecurityException(login, "rejected"), "testing");
              };
          return (RosterStore)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(), new Class<?>[] {RosterStore.class}, rejecting);
        };
    try (RosterStore store =
        open("MONGO_URI", Lab.mongo().uri(Lab.freshName("roster")), firstIsRejected)) {
      assertThat(refusal(store)).isInstanceOf(Failure.Transient.class);
      assertThat(store.read()).isEmpty();
    }
  }

  @Test
  void aRefusedLoginPassesIfItComesFromAFile(@TempDir Path folder) throws IOException {
    try (MongoServers mongo = MongoServers.builder().auth().start()) {
      String address =
          "@127.0.0.1:%d/shop?replicaSet=lab&authSource=admin".formatted(mongo.port(0));
      Path file = Files.writeString(folder.resolve("uri"), "mongodb://app:first" + address);
      mongo.runOnPrimary(
          new Document("createUser", "app")
              .append("pwd", "second")
              .append("roles", List.of("root")));
      try (RosterStore fixed = open("MONGO_URI", Files.readString(file));
          RosterStore rotating = open("MONGO_URI_FILE", file.toString())) {
        assertThat(refusal(fixed)).isInstanceOf(Failure.Fatal.class);
        assertThat(refusal(rotating)).isInstanceOf(Failure.Transient.class);

        Files.writeString(file, "mongodb://app:second" + address);
        assertThat(refusal(rotating)).isInstanceOf(Failure.Transient.class);
        rotating.seen("me", "h:1", "h:2", true);
        assertThat(rotating.read().orElseThrow().instances()).containsOnlyKeys("me");
      }
    }
  }
}
