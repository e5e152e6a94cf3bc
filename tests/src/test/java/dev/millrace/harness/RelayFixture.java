package dev.millrace.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import com.mongodb.WriteConcern;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import dev.millrace.cli.Ran;
import dev.millrace.lab.Comparison;
import dev.millrace.lab.JetStreamImage;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.NatsServer;
import dev.millrace.lab.SinkImage;
import dev.millrace.lab.SqliteImage;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** A database and a stream of its own for each trial, and what is asked of every trial. */
@NeedsServers
public abstract class RelayFixture {
  protected static final String TOKENS = "cs_resume_tokens";

  @TempDir protected Path folder;
  protected final String database = Lab.freshName("relay");
  protected final String stream = database;

  private final List<Relay> relays = new ArrayList<>();
  private final List<AutoCloseable> opened = new ArrayList<>();
  private int marks;

  /** What one command line printed and returned. */
  public record Said(int code, String out, String err) {}

  protected MongoServers mongo() {
    return Lab.mongo();
  }

  protected NatsServer nats() {
    return Lab.nats();
  }

  protected Path table() {
    return folder.resolve("table.db");
  }

  @AfterEach
  void closeAll() throws Exception {
    relays.forEach(Relay::close);
    for (AutoCloseable it : opened.reversed()) {
      it.close();
    }
    relays.forEach(RelayFixture::assertSpeaksInSentences);
  }

  protected <T extends AutoCloseable> T keep(T it) {
    opened.add(it);
    return it;
  }

  /** Whatever happened: one line an event, no stack trace, and a code for each failure. */
  private static void assertSpeaksInSentences(Relay relay) {
    for (String said : relay.stderrs()) {
      assertThat(said.lines())
          .allSatisfy(line ->
              assertThat(line)
                  .matches("\\d{4}-\\d\\d-\\d\\dT\\S+Z (INFO |WARN |ERROR) .+")
                  .doesNotContain("MR-INTERNAL", "\tat ", "Exception", " | ", "null"));
      assertThat(said.lines().filter(line -> line.matches("\\S+ (WARN |ERROR) .*")))
          .allSatisfy(line -> assertThat(line).containsPattern("MR-[A-Z]+|stopped before"));
    }
  }

  /** The variables of the connector that Millrace replaces. */
  protected Map<String, String> variables() {
    Map<String, String> variables = new HashMap<>();
    variables.put("MONGO_URI", mongo().uri(database));
    variables.put("NATS_SERVER_URL", nats().url());
    variables.put("NATS_STREAM_NAME", stream);
    variables.put("HTTP_PORT", "0");
    variables.put("RAFT_CLUSTER_SIZE", "1");
    return variables;
  }

  protected Relay relay() {
    return relay("relay", variables());
  }

  protected Relay relay(String name, Map<String, String> variables, String... arguments) {
    return started("run", name, variables, arguments);
  }

  /** One that is started by another word than {@code run}. */
  protected Relay started(
      String command, String name, Map<String, String> variables, String... arguments) {
    Relay relay = new Relay(folder, name, variables, command, arguments);
    relays.add(relay);
    return relay;
  }

  /** One that has these pipelines, each from the trial's database. */
  protected Relay relay(String name, String... pipelines) {
    return relay(name, Map.of(), file(name, pipelines).toString());
  }

  protected Path file(String name, String... pipelines) {
    Path file = folder.resolve(name + ".yaml");
    try {
      Files.writeString(
          file, "http: {port: 0}\npipelines:\n  - " + String.join("\n  - ", pipelines) + "\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return file;
  }

  protected String intoStream() {
    return intoStream("stream", nats(), stream);
  }

  protected String intoStream(String name, NatsServer server, String into) {
    return pipeline(name, "{type: nats, url: '%s', stream: %s}".formatted(server.url(), into));
  }

  protected String intoTable() {
    return pipeline("table", "{type: sqlite, file: '%s'}".formatted(table()));
  }

  protected String intoStdout() {
    return pipeline("stdout", "{type: stdout}");
  }

  private String pipeline(String name, String sink) {
    return "{name: %s, source: {uri: '%s', database: %s}, %s, sink: %s}"
        .formatted(name, mongo().uri(), database, Patience.YAML, sink);
  }

  /** Runs another command beside, as a person would. */
  protected Said millrace(Map<String, String> variables, String... arguments) {
    Ran ran = Ran.with(variables, List.of(arguments));
    return new Said(ran.code(), ran.out(), ran.err());
  }

  protected MongoCollection<BsonDocument> collection(String name) {
    return mongo()
        .client()
        .getDatabase(database)
        .getCollection(name, BsonDocument.class)
        .withWriteConcern(WriteConcern.MAJORITY);
  }

  /** Inserts documents with these numbers. */
  protected void insert(String collection, int from, int to) {
    List<BsonDocument> documents = new ArrayList<>();
    for (int i = from; i <= to; i++) {
      documents.add(
          new BsonDocument("_id", new BsonInt32(i))
              .append("text", new BsonString("number " + i))
              .append("number", new BsonInt64(i)));
    }
    collection(collection).insertMany(documents);
  }

  /** Inserts one document more, behind all that was written; returns when it was. */
  protected BsonTimestamp mark() {
    try (ClientSession session = mongo().client().startSession()) {
      collection("marks").insertOne(session, new BsonDocument("_id", new BsonInt32(++marks)));
      return Objects.requireNonNull(session.getOperationTime());
    }
  }

  /** Waits until everything that was written until now is delivered. */
  protected void settle(Relay relay) {
    relay.awaitDelivered(mark());
  }

  /** Positions are refused from now on, with a code that passes, until {@link #takePositions}. */
  protected void refusePositions() {
    mongo()
        .failPoint(
            "failCommand",
            new BsonString("alwaysOn"),
            new BsonDocument("failCommands", new BsonArray(List.of(new BsonString("update"))))
                .append("namespace", new BsonString(database + "." + TOKENS))
                .append("errorCode", new BsonInt32(50)));
  }

  protected void takePositions() {
    mongo().failPointOff("failCommand");
  }

  protected SinkImage streamImage(NatsServer server, String name) {
    try {
      return JetStreamImage.read(server.url(), name);
    } catch (Exception e) {
      throw new IllegalStateException("reading stream " + name, e);
    }
  }

  SinkImage tableImage() {
    try {
      return SqliteImage.read(table());
    } catch (Exception e) {
      throw new IllegalStateException("reading " + table(), e);
    }
  }

  protected Comparison compare(SinkImage image) {
    return Comparison.compare(mongo().client(), database, List.of(), List.of(TOKENS), image);
  }

  /** The stream has every change exactly once and in order, and with them every document. */
  protected void assertStreamIsRight() {
    assertStreamIsRight(nats(), stream);
  }

  protected void assertStreamIsRight(NatsServer server, String name) {
    Comparison found = compare(streamImage(server, name));
    assertThat(found.exactlyOnceInOrder()).as("stream %s: %s", name, found).isTrue();
    assertThat(found.documents()).isPositive();
  }

  protected void assertTableIsRight() {
    Comparison found = compare(tableImage());
    assertThat(found.equal()).as("table: %s", found).isTrue();
    assertThat(found.documents()).isPositive();
  }

  protected int size(SinkImage image, String collection) {
    return image.size(new MongoNamespace(database, collection));
  }
}
