package dev.millrace.source.mongo;

import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.ConnectionString;
import com.mongodb.client.model.CreateCollectionOptions;
import com.mongodb.client.model.TimeSeriesOptions;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Finding;
import dev.millrace.model.Finding.Level;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.Members.Condition;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.bson.Document;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What `check` says of a source, in front of real servers in every condition. */
@NeedsServers
@SystemTest
class PreflightTest {
  private static MongoSourceOptions options(String uri, String database, String... collections) {
    return new MongoSourceOptions(
        uri,
        new Scope(database, List.of(collections), Set.of()),
        Subset.ALL,
        EnumSet.allOf(Operation.class),
        FullDocument.LOOKUP,
        PreImage.OFF,
        0);
  }

  private static List<Finding> check(MongoSourceOptions options) {
    return new Preflight(options, Optional.of(new Namespace("shop", "cs_resume_tokens"))).run();
  }

  private static Finding only(List<Finding> findings, Level level) {
    List<Finding> those = findings.stream().filter(f -> f.level() == level).toList();
    assertThat(those).as(findings.toString()).hasSize(1);
    return those.get(0);
  }

  @ParameterizedTest
  @CsvSource({
    "replicaSet=tilt&directConnection=true, remove directConnection=true",
    "appName=a, add replicaSet=tilt to the URI",
    "directConnection=true, add replicaSet=tilt to the URI and remove directConnection=true"
  })
  void advisesOnlyTheEditsThatTheUriNeeds(String options, String advice) {
    ServerFacts member =
        new ServerFacts("8.0.23", false, "tilt", "tilt", Duration.ZERO, new BsonTimestamp());

    assertThat(
            Preflight.ofSingleServer(member, new ConnectionString("mongodb://host/?" + options))
                .message())
        .endsWith("only: " + advice);
  }

  @Test
  void advisesNoReplicaSetInTheUriOfAMongos() {
    ServerFacts mongos =
        new ServerFacts("8.0.23", false, "", "", Duration.ZERO, new BsonTimestamp());

    assertThat(Preflight.ofSingleServer(mongos, new ConnectionString("mongodb://host")).message())
        .contains("several mongos")
        .doesNotContain("replicaSet");
  }

  @Test
  void reportsNoProblemForAHealthyServer() {
    Reading r = new Reading(Lab.mongo(), Lab.freshName("check"));
    r.in("plain").insertOne(doc("{_id: 1}"));
    List<Finding> findings = check(options(r.servers.uri(), r.database));
    assertThat(findings).extracting(Finding::level).containsOnly(Level.OK);
    assertThat(findings.toString()).contains("the oplog covers the last", "change stream");
  }

  @Test
  void printsTheCommandForAStandalone() {
    try (MongoServers servers = MongoServers.builder().kind(MongoServers.Kind.STANDALONE).start()) {
      Finding fault = only(check(options(servers.uri(), "shop")), Level.FAULT);
      assertThat(fault.code()).isEqualTo("MR-SOURCE-STANDALONE");
      assertThat(fault.message()).contains("--replSet", "rs.initiate()", "40573");
    }
  }

  @Test
  void initiatesOnlyAnUninitiatedMember() {
    try (MongoServers servers =
        MongoServers.builder().kind(MongoServers.Kind.UNINITIATED).start()) {
      for (String uri : List.of(servers.uri(), servers.directUri(0))) {
        Finding fault = only(check(options(uri, "shop")), Level.FAULT);
        assertThat(fault.code()).isEqualTo("MR-SOURCE-UNINITIATED");
        assertThat(fault.message())
            .contains("Failed to refresh key cache", "rs.initiate({_id: \"lab\"", "127.0.0.1:");
      }
      Members.Member member = Members.ask(servers.directUri(0)).get(0);
      Members.initiate(member);
      servers.awaitPrimary();
      assertThat(Members.ask(servers.uri()).get(0).condition()).isEqualTo(Condition.HEALTHY);
      assertThatThrownBy(() -> Members.initiate(Members.ask(servers.uri()).get(0)))
          .hasMessageContaining("did not initiate");
    }
  }

  @Test
  void printsTheCommandForAConfigurationWithoutItsHost(@TempDir Path folder) {
    try (MongoServers first = MongoServers.builder().folder(folder).start()) {
      assertThat(first.primaryIndex()).isZero();
    }
    // The same data on another port: the stored configuration names the old one.
    try (MongoServers moved =
        MongoServers.builder().folder(folder).kind(MongoServers.Kind.UNINITIATED).start()) {
      Finding fault = only(check(options(moved.directUri(0), "shop")), Level.FAULT);
      assertThat(fault.code()).as(fault.message()).isEqualTo("MR-SOURCE-REMOVED");
      assertThat(fault.message())
          .contains("rs.reconfig(cfg, {force: true})", "Failed to refresh key cache");
    }
  }

  @Test
  void advisesNoCommandThatAtlasForbids() {
    try (MongoServers servers = MongoServers.builder().auth().start()) {
      servers.runOnPrimary(doc("{createUser: 'poor', pwd: 'p', roles: []}"));
      BsonDocument config =
          servers.runOnPrimary(doc("{replSetGetConfig: 1}")).getDocument("config");
      config
          .getArray("members")
          .get(0)
          .asDocument()
          .put("tags", doc("{workloadType: 'OPERATIONAL'}"));
      servers.runOnPrimary(
          doc("{replSetReconfig: 1, force: true}").append("replSetReconfig", config));
      servers.awaitPrimary();

      assertThat(check(options(servers.uri("poor", "p", "shop"), "shop")).toString())
          .contains("in Atlas", "`read` on shop and `readWrite` on shop.cs_resume_tokens")
          .doesNotContain("createRole", "grantRolesToUser");
    }
  }

  @Test
  void printsTheMissingPrivilegesAndTheSmallestRole() {
    try (MongoServers servers = MongoServers.builder().auth().start()) {
      servers.runOnPrimary(
          doc("{createUser: 'poor', pwd: 'p', roles: [{role: 'read', db: 'other'}]}"));
      servers.runOnPrimary(
          doc(
              "{createRole: 'mr', roles: [], privileges: ["
                  + "{resource: {db: 'shop', collection: ''}, actions: ['find', 'changeStream', 'listCollections', 'collStats']},"
                  + "{resource: {db: 'shop', collection: 'cs_resume_tokens'}, actions: ['find', 'insert', 'update', 'createCollection']}]}"));
      servers.runOnPrimary(doc("{createUser: 'enough', pwd: 'p', roles: ['mr']}"));
      Finding fault =
          check(options(servers.uri("poor", "p", "shop"), "shop")).stream()
              .filter(f -> f.level() == Level.FAULT)
              .findFirst()
              .orElseThrow();
      assertThat(fault.code()).isEqualTo("MR-SOURCE-PRIVILEGE");
      assertThat(fault.message())
          .contains(
              "changeStream, find on all collections of shop",
              "createRole",
              "grantRolesToUser(\"poor\"");
      servers
          .client()
          .getDatabase("shop")
          .runCommand(doc("{createUser: 'clerk', pwd: 'p', roles: []}"));
      String inShop =
          servers.uri("clerk", "p", "shop").replace("authSource=admin", "authSource=shop");
      String grant =
          "db.getSiblingDB(\"shop\").grantRolesToUser(\"clerk\", [{role: \"millrace\", db: \"admin\"}])";
      assertThat(check(options(inShop, "shop"))).anyMatch(it -> it.message().endsWith(grant));
      String withoutLogin = "mongodb://127.0.0.1:" + servers.port(0);
      assertThat(only(check(options(withoutLogin, "shop")), Level.FAULT).message())
          .contains("requires a login");
      List<Finding> enough = check(options(servers.uri("enough", "p", "shop"), "shop"));
      assertThat(enough).extracting(Finding::level).doesNotContain(Level.FAULT);
      assertThat(
              only(check(options(servers.uri("enough", "wrong", "shop"), "shop")), Level.FAULT)
                  .code())
          .isEqualTo("MR-SOURCE-CREDENTIALS");
    }
  }

  @Test
  void reportsViewsTimeSeriesAndMissingCollections() {
    Reading r = new Reading(Lab.mongo(), Lab.freshName("check"));
    r.in("plain").insertOne(doc("{_id: 1}"));
    r.db().createView("view", "plain", List.of());
    r.db()
        .createCollection(
            "times", new CreateCollectionOptions().timeSeriesOptions(new TimeSeriesOptions("t")));
    List<Finding> findings =
        check(options(r.servers.uri(), r.database, "plain", "view", "times", "absent"));
    assertThat(findings)
        .filteredOn(f -> f.code().equals("MR-SOURCE-NO-STREAM"))
        .extracting(Finding::message)
        .anyMatch(m -> m.contains(".view is a view"))
        .anyMatch(m -> m.contains(".times is a time-series collection"));
    assertThat(only(findings, Level.WARNING).message()).contains(".absent does not exist yet");
  }

  @Test
  void reportsCollectionsWithoutPostImages() {
    Reading r = new Reading(Lab.mongo(), Lab.freshName("check"));
    r.in("plain").insertOne(doc("{_id: 1}"));
    MongoSourceOptions options =
        new MongoSourceOptions(
            r.servers.uri(),
            new Scope(r.database, List.of(), Set.of()),
            Subset.ALL,
            EnumSet.allOf(Operation.class),
            FullDocument.POST_IMAGE,
            PreImage.OFF,
            0);
    Finding fault = only(check(options), Level.FAULT);
    assertThat(fault.message()).contains("collMod: \"plain\"", "changeStreamPreAndPostImages");
    r.db().runCommand(doc("{collMod: 'plain', changeStreamPreAndPostImages: {enabled: true}}"));
    assertThat(check(options)).extracting(Finding::level).containsOnly(Level.OK);
  }

  @Test
  void reportsDirectConnectionsAndUnreachableServers() {
    Reading r = new Reading(Lab.mongo(), Lab.freshName("check"));
    r.in("plain").insertOne(doc("{_id: 1}"));
    assertThat(only(check(options(Lab.mongo().directUri(0), r.database)), Level.WARNING).code())
        .isEqualTo("MR-SOURCE-DIRECT");
    Finding fault =
        only(
            check(
                options(
                    "mongodb://127.0.0.1:1/?replicaSet=x&serverSelectionTimeoutMS=300", "shop")),
            Level.FAULT);
    assertThat(fault.code()).isEqualTo("MR-SOURCE-UNAVAILABLE");
    assertThat(fault.message()).contains("Check that mongod is running");
  }

  @Test
  void suggestsTheNearestDatabaseForAMisspelledOne() {
    Reading r = new Reading(Lab.mongo(), Lab.freshName("warehouse"));
    r.in("plain").insertOne(doc("{_id: 1}"));
    String misspelled = r.database.replace("warehouse", "warehuose");
    Finding fault = only(check(options(r.servers.uri(), misspelled)), Level.FAULT);
    assertThat(fault.code()).isEqualTo("MR-SOURCE-DATABASE");
    assertThat(fault.message())
        .contains("did you mean " + r.database + "?")
        .doesNotContain("create")
        .contains("DELETE");

    // One in which nothing but positions is stored was made by an earlier start.
    r.servers
        .client()
        .getDatabase(misspelled)
        .getCollection("cs_resume_tokens")
        .insertOne(new Document("_id", "p"));
    Finding still =
        only(
            new Preflight(
                    options(r.servers.uri(), misspelled),
                    Optional.of(new Namespace(misspelled, "cs_resume_tokens")))
                .run(),
            Level.FAULT);
    assertThat(still.code()).isEqualTo("MR-SOURCE-DATABASE");
  }

  @Test
  void onlyWarnsOfADatabaseThatIsStillToBeCreated() {
    try (MongoServers servers = MongoServers.builder().start()) {
      assertThat(only(check(options(servers.uri(), "shop")), Level.WARNING).code())
          .isEqualTo("MR-SOURCE-ABSENT");
      servers.client().getDatabase("other").getCollection("x").insertOne(new Document());
      assertThat(check(options(servers.uri(), "warehouse", "orders")))
          .extracting(Finding::level)
          .doesNotContain(Level.FAULT);
    }
  }

  @Test
  void namesTheReplicaSetThatTheServerBelongsTo() {
    String uri = Lab.mongo().uri();
    Finding fault =
        only(
            check(
                options(
                    uri.replaceFirst("replicaSet=\\w+", "replicaSet=other")
                        + "&serverSelectionTimeoutMS=300",
                    "shop")),
            Level.FAULT);
    assertThat(fault.code()).isEqualTo("MR-SOURCE-SET");
    assertThat(uri).contains(fault.message().replaceFirst(".*write (\\S+) in the URI", "$1"));
  }

  @Test
  void rejectsAPositionOfAnotherDeployment() {
    MongoSourceOptions options = options(Lab.mongo().uri(), Lab.freshName("check"));
    Checkpoint foreign =
        Checkpoint.initial(
            Position.of("82692000000000000" + "12B022C0100"), new Term(1), "another", "x");
    assertThat(new Preflight(options, Optional.empty()).position(foreign, false).code())
        .isEqualTo("MR-POSITION-FOREIGN");
  }
}
