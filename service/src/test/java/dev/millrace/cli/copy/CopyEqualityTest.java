package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.mongodb.client.MongoDatabase;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.MillraceConfig;
import dev.millrace.engine.PipelineState;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** After exit code 0 the target is equal, whatever has happened to either side between two runs. */
@GuardsData
@NeedsServers
class CopyEqualityTest extends CopyFixture {
  /** Runs the file as `run` does, until it is up to date. Returns the tables that were refilled. */
  private static String run(Path file) {
    MillraceConfig config = ((ConfigResult.Valid) new ConfigReader(Map.of()).file(file)).config();
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    Logger logger = (Logger) LoggerFactory.getLogger("dev.millrace.engine");
    log.start();
    logger.addAppender(log);
    try (RunningProgram running = RunningProgram.start(config);
        CopyWatch watch =
            new CopyWatch(
                running.supervisors().getFirst(),
                Optional.empty(),
                new PrintStream(OutputStream.nullOutputStream()))) {
      watch.ask(running.supervisors().getFirst()::catchUp);
      watch.awaitSnapshots();
    } finally {
      logger.detachAppender(log);
    }
    return log.list.stream()
        .map(ILoggingEvent::getFormattedMessage)
        .filter(it -> it.startsWith("MR-SINK-EMPTY"))
        .collect(Collectors.joining());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void runFillsEmptiedTablesAndChildTablesAndNoOthers(boolean postgres)
      throws IOException, SQLException {
    if (postgres) {
      usePostgres();
    }
    Path file = init();
    String settings = "    sink:\n      collections: {orders: {child_tables: [cart.items]}}";
    Files.writeString(
        file, Files.readString(file).replace("    sink:", settings) + "http: {port: 0}\n");
    source.createCollection("unused");
    source
        .getCollection("orders")
        .insertOne(Document.parse("{_id: 3, cart: {items: [{n: 1}, {n: 2}]}}"));
    run(file);
    source.getCollection("later").insertOne(document(1, "Ada"));
    assertThat(run(file)).isEmpty();

    for (String table : List.of("users", "later", "orders__cart__items")) {
      sql("DELETE FROM " + table);
    }
    source.getCollection("users").insertOne(document(3, "Grace"));
    source.getCollection("unused").insertOne(document(1, "Ada"));
    assertThat(run(file)).contains("users", "later", "orders").doesNotContain("carts", "unused");
    assertThat(sql("SELECT id FROM users")).hasSize(3);
    assertThat(sql("SELECT id FROM later")).hasSize(1);
    assertThat(sql("SELECT n FROM orders__cart__items")).hasSize(2);

    sql("DELETE FROM orders");
    source.getCollection("orders").deleteOne(new Document("_id", 3));
    source.getCollection("orders").insertOne(Document.parse("{_id: 4, cart: {items: []}}"));
    run(file);
    assertThat(sql("SELECT id FROM orders")).hasSize(3);
    assertThat(sql("SELECT n FROM orders__cart__items")).isEmpty();
    assertThat(run(file)).isEmpty();
  }

  @Test
  void fillsAnEmptiedTableWhileAnotherIsLocked() throws IOException, SQLException {
    usePostgres();
    copied();
    sql("TRUNCATE users");
    try (Connection user = DriverManager.getConnection(jdbc);
        Statement lock = user.createStatement()) {
      user.setAutoCommit(false);
      lock.execute("LOCK TABLE carts");
      Path file = init();
      Files.writeString(file, Files.readString(file) + "http: {port: 0}\n");
      assertThat(run(file)).contains("users").doesNotContain("carts");
    }
    assertVerified();
  }

  @Test
  void fillsAnEmptiedMongoDbCollectionAndOverwritesOnlyWhatMillraceWrote() {
    MongoDatabase other = Lab.mongo().client().getDatabase(Lab.freshName("other"));
    other.getCollection("unrelated").insertOne(document(9, "Barbara"));
    target = Lab.mongo().uri(other.getName());
    copied();
    other.getCollection("users").deleteMany(new Document());
    assertThat(copied()).contains("2 documents");
    assertThat(other.getCollection("users").countDocuments()).isEqualTo(2);

    source.getCollection("carts").drop();
    copied("--pipeline", database + "-2", "--overwrite");
    assertThat(other.getCollection("carts").countDocuments()).isZero();
    assertThat(other.getCollection("unrelated").countDocuments()).isOne();
    other.drop();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void completesAnInterruptedOverwriteWithoutTheFlag(boolean mongoDb) throws IOException {
    if (mongoDb) {
      target = Lab.mongo().uri(database + "_copy");
    }
    copied("--pipeline", database + "-2");
    change(source);
    assertThat(failed(1)).contains(CopyCodes.OCCUPIED);

    Path file = init();
    Files.writeString(file, Files.readString(file) + "http: {port: 0}\n");
    MillraceConfig config = ((ConfigResult.Valid) new ConfigReader(Map.of()).file(file)).config();
    try (RunningProgram interrupted =
        RunningProgram.start(
            CopyCommand.overwriting(config, new CopyCheck(config, List.of()).run(true)))) {
      assertThat(interrupted.supervisors().getFirst().begun().join())
          .isInstanceOf(PipelineState.Running.class);
    }
    copied();
    assertVerified();
    Lab.mongo().client().getDatabase(database + "_copy").drop();
  }

  @Test
  void fillsAnEmptiedTableAfterAVersionThatRecordedNoRowsFromEvents() throws SQLException {
    source.createCollection("unused");
    copied();
    source.getCollection("later").insertOne(document(1, "Ada"));
    copied();
    assertThat(sql("SELECT checkpoint FROM millrace_state").getFirst())
        .contains("landmark", "filled");
    sql(
        "UPDATE millrace_state SET checkpoint = replace(replace(checkpoint, 'landmark', 'x'), 'filled', 'y')");
    sql("DELETE FROM later");
    assertThat(copied()).contains("1 document ").containsOnlyOnce("new or replaced");
    assertVerified();
  }

  @Test
  void overwriteRepairsRowsAndFollowsAWipedSource() throws SQLException {
    copied();
    sql("DELETE FROM users WHERE id = '1'");
    copied("--overwrite");
    assertVerified();

    try (MongoServers fresh = MongoServers.replicaSet()) {
      uri = fresh.uri(database);
      MongoDatabase restored = fresh.client().getDatabase(database);
      restored.getCollection("users").insertOne(document(7, "Grace"));
      assertThat(failed(1)).contains("another MongoDB", "add --overwrite");
      copied("--overwrite");
      assertThat(sql("SELECT name FROM users UNION ALL SELECT name FROM carts"))
          .containsExactly("Grace");
      assertVerified();

      restored.drop();
      assertThat(failed(1)).contains(CopyCodes.NOTHING, "--overwrite");
      copied("--overwrite");
      assertThat(sql("SELECT name FROM sqlite_master WHERE name = 'users'")).isEmpty();
    }
  }

  @Test
  void followsARestoredSourceWithTheRoleReadAndSparesKeptRows() throws IOException, SQLException {
    try (MongoServers guarded = MongoServers.builder().auth().start()) {
      MongoDatabase shop = guarded.client().getDatabase(database);
      fill(shop);
      guarded.runOnPrimary(
          new Document("createUser", "reader")
              .append("pwd", "s3cret")
              .append("roles", List.of(new Document("role", "read").append("db", database))));
      uri = guarded.uri("reader", "s3cret", database);
      copied("--set", "on_drop=keep");
      guarded.backUp(0, folder.resolve("backup"));
      change(shop);
      shop.getCollection("later").insertOne(document(1, "Ada"));
      copied("--set", "on_drop=keep");

      guarded.restore(0, folder.resolve("backup"));
      assertThat(failed(1, "--set", "on_drop=keep")).contains("MR-SOURCE-RESTORED");
      assertThat(copied("--set", "on_drop=keep", "--overwrite")).contains("6 documents");
      assertThat(sql("SELECT name FROM users ORDER BY id")).containsExactly("Ada", "Linus");
      assertThat(sql("SELECT name FROM later")).containsExactly("Ada");
      assertThat(copied("--set", "on_drop=keep")).contains("0 documents");
    }
  }
}
