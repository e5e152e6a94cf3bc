package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.MongoNamespace;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.RenameCollectionOptions;
import com.mongodb.client.model.Updates;
import dev.millrace.cli.Ran;
import dev.millrace.cli.run.RunningProgram;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.lab.Lab;
import dev.millrace.lab.Ports;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What renames, {@code $out} and short-lived documents do to a target that keeps rows. */
@NeedsServers
@GuardsData
class ArchiveTest extends CopyFixture {
  private static final String WRITES = "operations: [insert, update, replace]";
  private static final String ALL_BUT_DELETE =
      "operations: [insert, update, replace, create, drop, rename, dropDatabase]";

  private final MongoCollection<Document> users = source.getCollection("users");
  private Path file;
  private int markers;

  private void configure(String sinkSetting, String... sourceSettings) throws IOException {
    file = init();
    String settings =
        "      %s\n    sink:\n      %s"
            .formatted(String.join("\n      ", sourceSettings), sinkSetting);
    Files.writeString(
        file,
        Files.readString(file).replace("    sink:", settings)
            + "http: {port: %d}\n".formatted(Ports.free()));
    catchUp();
  }

  /** Runs the pipeline until the target has all changes so far, and all snapshots are complete. */
  private void catchUp() {
    String marker = "marker " + ++markers;
    source.getCollection("carts").insertOne(document(100 + markers, marker));
    RunningProgram running =
        RunningProgram.start(((ConfigResult.Valid) new ConfigReader(Map.of()).file(file)).config());
    try (running) {
      await().ignoreExceptions().until(() -> sql("SELECT name FROM carts").contains(marker));
      await().until(() -> sql("SELECT consistent FROM millrace_commits").contains("1"));
    }
  }

  private void rename(String from, String to) {
    source
        .getCollection(from)
        .renameCollection(
            new MongoNamespace(database, to), new RenameCollectionOptions().dropTarget(true));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "per_collection: {users: {projection: {secret: 0}}}",
        "per_collection: {users_old: {projection: {secret: 0}}}",
        "exclude: [users_old]"
      })
  void aRenameThatCannotMoveTheRowsLeavesThem(String setting) throws Exception {
    configure("", ALL_BUT_DELETE, setting);
    users.deleteOne(Filters.eq(2));
    rename("users", "users_old");
    source.getCollection("orders").drop();
    catchUp();

    assertThat(sql("SELECT name FROM users")).containsExactlyInAnyOrder("Ada", "Linus");
    assertThat(sql("SELECT name FROM sqlite_master")).doesNotContain("orders");
    Ran verify = Ran.of(List.of("verify"), file.toString());
    assertThat(verify.code()).as(verify.toString()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {ALL_BUT_DELETE, "operations: [insert, update, replace, delete, rename]"})
  void aRenameOntoAnArchiveAddsItsRows(String operations) throws Exception {
    configure("", operations);
    source.getCollection("next").insertOne(document(3, "Grace"));
    rename("next", "users");
    catchUp();

    assertThat(sql("SELECT name FROM users")).containsExactlyInAnyOrder("Ada", "Linus", "Grace");
    assertThat(sql("SELECT name FROM sqlite_master")).doesNotContain("next");
  }

  @ParameterizedTest
  @ValueSource(strings = {WRITES, ALL_BUT_DELETE})
  void outLeavesNoTableAndRemovesNoRow(String operations) throws Exception {
    configure("", operations);
    users
        .aggregate(
            List.of(
                Document.parse("{$match: {_id: 1}}"),
                Document.parse("{$set: {name: 'Edsger'}}"),
                Document.parse("{$out: 'users'}")))
        .toCollection();
    catchUp();

    assertThat(sql("SELECT name FROM users")).containsExactlyInAnyOrder("Edsger", "Linus");
    assertThat(sql("SELECT name FROM sqlite_master WHERE name LIKE 'tmp%'")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'' | " + WRITES,
        "soft_deletes: true | ''",
        "soft_deletes: true | filter: {name: {$ne: Linus}}"
      })
  void theRowOfADeletedDocumentHasItsLastState(String sinkSetting, String sourceSetting)
      throws Exception {
    configure(sinkSetting, sourceSetting);
    users.updateOne(Filters.eq(1), Updates.set("name", "Grace"));
    users.updateOne(Filters.eq(1), Updates.set("name", "Edsger"));
    users.deleteOne(Filters.eq(1));
    catchUp();

    assertThat(sql("SELECT name FROM users WHERE _id = 1")).containsExactly("Edsger");
  }

  @Test
  void postImagesGiveAStateThatOnlyATransactionHasSeen() throws Exception {
    source.runCommand(
        Document.parse("{collMod: 'users', changeStreamPreAndPostImages: {enabled: true}}"));
    configure("soft_deletes: true");
    try (ClientSession session = Lab.mongo().client().startSession()) {
      session.withTransaction(() -> {
        users.updateOne(session, Filters.eq(1), Updates.set("name", "Edsger"));
        return users.deleteOne(session, Filters.eq(1));
      });
    }
    catchUp();

    assertThat(sql("SELECT name FROM users WHERE deleted_at IS NOT NULL"))
        .containsExactly("Edsger");
  }

  @Test
  void anUpdateBeforeADropDeletesNoKeptRow() throws Exception {
    configure("on_drop: keep");
    users.updateOne(Filters.eq(1), Updates.set("name", "Edsger"));
    users.drop();
    catchUp();

    assertThat(sql("SELECT id FROM users")).containsExactlyInAnyOrder("1", "2");
  }
}
