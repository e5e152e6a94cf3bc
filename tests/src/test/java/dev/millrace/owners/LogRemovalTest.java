package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoDatabase;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.cli.remove.Removal;
import dev.millrace.cli.remove.UnknownRecords;
import dev.millrace.lab.Lab;
import dev.millrace.lab.NatsClients;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.targets.Target;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import io.nats.client.Connection;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The removal from targets that only pass changes on. */
@NeedsServers
@GuardsData
class LogRemovalTest {
  private final String database = Lab.freshName("removal");
  private final MongoDatabase source = Lab.mongo().client().getDatabase(database);

  @TempDir Path folder;

  @AfterEach
  void dropSource() {
    source.drop();
  }

  private Neighbour pipeline(String name, String sink) throws IOException {
    return new Neighbour(
        folder,
        "{name: %s, source: {uri: '%s'}, sink: {%s}}"
            .formatted(name, Lab.mongo().uri(database), sink));
  }

  private static boolean hasPosition(Neighbour pipeline) {
    try (CheckpointStore store = pipeline.store()) {
      return store.read().orElseThrow().checkpoint().isPresent();
    }
  }

  @Test
  @SuppressWarnings("try") // close() stops the pipeline, which starts again
  void thePositionOfAStreamStaysUntilTheStreamIsDeleted() throws Exception {
    OwnerCases.insert(source, "orders", 0, 2);
    try (Neighbour shop =
            pipeline(
                database,
                "type: nats, url: '%s', stream: %s".formatted(Lab.nats().url(), database));
        Connection nats = NatsClients.connect(Lab.nats().url())) {
      Callable<Boolean> isConsistent =
          () -> {
            byte[] event =
                nats.jetStreamManagement()
                    .getLastMessage(database, database + ".$commit")
                    .getData();
            return Document.parse(new String(event, StandardCharsets.UTF_8))
                .getBoolean("consistent");
          };
      shop.start().awaitConsistent();
      await().ignoreExceptions().until(isConsistent);
      shop.close();

      RemovalCases.remove(shop);
      assertThat(isConsistent.call()).isFalse();
      OwnerCases.insert(source, "orders", 2, 3);
      shop.start();
      await().until(isConsistent);
      shop.close();

      assertThat(RemovalCases.remove(shop)).contains("nats stream rm " + database);
      assertThat(hasPosition(shop)).isTrue();

      nats.jetStreamManagement().deleteStream(database);
      RemovalCases.remove(shop);
      assertThat(hasPosition(shop)).isFalse();

      shop.start().awaitConsistent();
      assertThat(nats.jetStreamManagement().getStreamInfo(database).getStreamState().getMsgCount())
          .isGreaterThanOrEqualTo(2);
    }
  }

  @Test
  void aStoreThatIsSharedLeadsToThePositionButNotToAnotherPipelinesTarget() throws Exception {
    try (Neighbour printing = pipeline(database, "type: stdout");
        Neighbour other = pipeline("other", "type: stdout")) {
      printing.start().close();
      assertThat(hasPosition(printing)).isTrue();

      assertThat(RemovalCases.remove(other, database)).contains("not among those of this file");

      assertThat(hasPosition(printing)).isFalse();
    }
  }

  /** A plugin's target that records the terms with which it is fenced. */
  private record Plugin(List<Term> fences) implements Target {
    @Override
    public String type() {
      return "plugin";
    }

    @Override
    public Sink open(String pipeline) {
      return (Sink)
          Proxy.newProxyInstance(
              Sink.class.getClassLoader(),
              new Class<?>[] {Sink.class},
              (sink, method, arguments) -> {
                if (method.getName().equals("fence")) {
                  fences.add((Term) arguments[0]);
                }
                return Optional.empty();
              });
    }
  }

  @Test
  void aPluginIsFencedAndItsRecordsAreNotClaimedToBeDeleted() throws Exception {
    Plugin plugin = new Plugin(new ArrayList<>());
    try (Neighbour printing = pipeline(database, "type: stdout");
        CheckpointStore store = printing.store()) {
      printing.start().close();
      Removal removal =
          new Removal(
              store,
              new UnknownRecords(plugin, () -> plugin.open(database), store.read()),
              Optional::empty);
      Term term = store.begin(new CheckpointStore.Owner("test", "")).term();

      removal.run(term, true, removal.inventory());

      assertThat(plugin.fences()).containsExactly(term);
      assertThat(hasPosition(printing)).isFalse();
      assertThat(removal.reread().inventory().staying())
          .singleElement()
          .asString()
          .contains("the plugin has stored");
    }
  }
}
