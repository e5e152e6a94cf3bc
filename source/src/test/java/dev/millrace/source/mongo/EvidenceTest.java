package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoNamespace;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.lab.EdgeValues;
import dev.millrace.lab.Lab;
import dev.millrace.lab.Workload;
import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Operation;
import dev.millrace.source.CopySource;
import dev.millrace.source.Source;
import dev.millrace.source.mongo.Replica.Mode;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Events and lookups of a replica set that seem to say that documents do not exist. */
@NeedsServers
@GuardsData
class EvidenceTest {
  private final Reading r = new Reading(Lab.mongo(), Lab.freshName("evidence"));

  @AfterEach
  void drop() {
    r.db().drop();
  }

  private Replica replica(Mode mode) {
    return new Replica(r.servers.uri(), r.db(), mode);
  }

  @ParameterizedTest
  @EnumSource
  void anUpdateBeforeARenameKeepsItsDocument(Mode mode) {
    try (Replica replica = replica(mode)) {
      r.in("a").insertOne(doc("{_id: 1}"));
      r.in("a").updateOne(doc("{_id: 1}"), Updates.set("n", 1));
      r.in("a").renameCollection(new MongoNamespace(r.database, "b"));
      replica.catchUp();
      replica.assertEqualToSource("b", 1);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"{create: 'a'}", "{create: 'a', clusteredIndex: {key: {_id: 1}, unique: true}}"})
  void findsEveryKindOfId(String create) {
    r.db().runCommand(doc(create));
    List<BsonValue> ids = new ArrayList<>(EdgeValues.ids());
    ids.addAll(List.of(doc("{$ref: 'users', $id: 1}"), doc("{pattern: /x/}")));
    try (Replica replica = replica(Mode.FILTER);
        CopySource source = r.copying()) {
      ids.forEach(id -> r.in("a").insertOne(new BsonDocument("_id", id)));
      r.in("a").updateMany(doc("{}"), Updates.set("n", 1));
      replica.catchUp();
      replica.assertEqualToSource("a", ids.size());
      assertThat(
              Copying.keys(
                  source.find(new CopySource.Wanted(r.named("a"), ids, source.now(), true, true))))
          .hasSameSizeAs(ids);
    }
  }

  @Test
  void readsOnlyTheUpdatedDocumentsOfAClusteredCollection() {
    r.db().runCommand(doc("{create: 'a', clusteredIndex: {key: {_id: 1}, unique: true}}"));
    r.in("a")
        .insertMany(IntStream.range(0, 1_000).mapToObj(id -> doc("{_id: " + id + "}")).toList());
    try (Replica replica = replica(Mode.LOOKUP)) {
      r.in("a").updateMany(Filters.in("_id", 0, 999), Updates.set("n", 1));
      r.db().runCommand(doc("{profile: 2}"));
      assertThat(replica.catchUp()).hasSize(2).allMatch(Change.Upsert.class::isInstance);
      assertThat(
              r
                  .db()
                  .getCollection("system.profile")
                  .find(Filters.eq("ns", r.named("a").toString()))
                  .into(new ArrayList<>())
                  .stream()
                  .mapToInt(read -> read.get("docsExamined", Number.class).intValue())
                  .sum())
          .isBetween(2, 20);
    }
  }

  @Test
  void saysWhichNewCollectionsHaveDocumentsThatNoEventReports() {
    try (Replica replica = replica(Mode.LOOKUP)) {
      r.in("logs").insertOne(doc("{_id: 1}"));
      r.db()
          .runCommand(
              doc("{cloneCollectionAsCapped: 'logs', toCollection: 'recent', size: 100000}"));
      r.db().runCommand(doc("{convertToCapped: 'logs', size: 100000}"));
      r.db().createView("view", "logs", List.of());
      r.db().runCommand(doc("{create: 'series', timeseries: {timeField: 'at'}}"));

      assertThat(replica.catchUp())
          .map(change ->
              Reading.brief(change)
                  + (change instanceof Change.Created it ? " " + it.contents() : ""))
          .containsExactly(
              "create logs EMPTY",
              "insert logs 1",
              "create recent UNREPORTED",
              "create logs UNREPORTED",
              "create view NOT_REPLICATED",
              "create series NOT_REPLICATED");
      assertThat(new Preflight(r.options(), Optional.empty()).run())
          .filteredOn(finding -> finding.code().equals("MR-SOURCE-NO-STREAM"))
          .satisfiesExactly(
              views ->
                  assertThat(views.message())
                      .contains("the view " + r.named("view") + ".", "--views"),
              series -> assertThat(series.message()).endsWith(": " + r.named("series")));
    }
  }

  @Test
  void saysSoEvenIfOnlyInsertsAreDelivered() {
    try (Source source = r.only(Operation.INSERT).now()) {
      r.in("logs").insertOne(doc("{_id: 1}"));
      r.db().runCommand(doc("{convertToCapped: 'logs', size: 100000}"));
      assertThat(Reading.take(source, 2))
          .map(Reading::brief)
          .containsExactly("insert logs 1", "create logs");
    }
  }

  @Test
  void aCollectionFromAnotherDatabaseArrivesWithItsDocuments() {
    MongoCollection<Document> elsewhere =
        r.client().getDatabase(r.database + "_other").getCollection("a");
    elsewhere.insertOne(new Document());
    try (Replica replica = replica(Mode.LOOKUP)) {
      elsewhere.renameCollection(new MongoNamespace(r.database, "a"));
      replica.catchUp();
      replica.assertEqualToSource("a", 1);
    }
  }

  @Test
  void aSnapshotWaitsUntilACloneIsFilled() {
    int documents = 5_000;
    Workload.fill(r.in("logs"), documents, 64);
    try (CopySource source = r.copying()) {
      source.now();
      CompletableFuture<?> cloning =
          CompletableFuture.runAsync(() ->
              r.db()
                  .runCommand(
                      doc(
                          "{cloneCollectionAsCapped: 'logs', toCollection: 'recent', size: 10000000}")));
      Awaitility.await()
          .pollInterval(Duration.ofMillis(1))
          .until(() -> source.existing().contains(r.named("recent")));
      assertThat(
              Copying.keys(
                  Copying.of(source, r.named("recent"))
                      .read(Copying.ALL, ClusterTime.NONE, false, 2 * documents)))
          .hasSize(documents);
      cloning.join();
    }
  }
}
