package dev.millrace.targets.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.JsonMode;
import dev.millrace.lab.KafkaServer;
import dev.millrace.lab.Lab;
import dev.millrace.lab.PemFiles;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CommitPoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.Generation;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Probe;
import dev.millrace.model.Reason;
import dev.millrace.model.Term;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.sink.batch.Parcel;
import dev.millrace.sink.internal.Bookmark;
import dev.millrace.targets.Trial;
import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.targets.kafka.settings.Compression;
import dev.millrace.targets.kafka.settings.HeaderForm;
import dev.millrace.targets.kafka.settings.TopicNames;
import dev.millrace.targets.kafka.settings.ValueForm;
import dev.millrace.testing.Authority;
import dev.millrace.testing.Changes;
import dev.millrace.testing.CopyStates;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Patience;
import dev.millrace.testing.SnapshotMarkers;
import dev.millrace.testing.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster with TLS, logins and permissions. */
@NeedsServers
@SystemTest
class KafkaLoginTest {
  private static final String LOGIN =
      "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"%s\"";

  private static final String SETTINGS =
      """
      sasl.enabled.mechanisms=PLAIN
      sasl.mechanism.inter.broker.protocol=PLAIN
      listener.name.clients.plain.sasl.jaas.config=%s user_admin="of-admin" user_millrace="of-millrace";
      authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
      super.users=User:admin;User:ANONYMOUS
      """
          .formatted(LOGIN.formatted("admin", "of-admin"));

  @TempDir private static Path folder;
  private static PemFiles pem;
  private static KafkaServer server;

  private final Namespace orders = new Namespace(Lab.freshName("shop"), "orders");
  private final Namespace items = new Namespace(orders.database(), "items");
  private final Changes source = new Changes();

  @BeforeAll
  static void start() throws Exception {
    pem = PemFiles.make(folder, "broker", "ip:127.0.0.1");
    Path both = folder.resolve("both.pem");
    Files.writeString(both, Files.readString(pem.key()) + Files.readString(pem.certificate()));
    String tls =
        """
        ssl.keystore.type=PEM
        ssl.keystore.location=%s
        ssl.truststore.type=PEM
        ssl.truststore.location=%s
        """
            .formatted(both, pem.certificate());
    server = KafkaServer.builder().protocol("SASL_SSL").settings(SETTINGS + tls).start();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private KafkaTarget config(String user, String password) {
    return config(user, password, ValueForm.EVENT);
  }

  private KafkaTarget config(String user, String password, ValueForm value) {
    return config(user, password, value, pem.certificate());
  }

  private KafkaTarget config(String user, String password, ValueForm value, Path authorities) {
    return new KafkaTarget(
        List.of(server.address()),
        new TopicNames("{database}.{collection}", false),
        "millrace." + orders.database(),
        value,
        JsonMode.RELAXED,
        HeaderForm.PLAIN,
        true,
        Compression.LZ4,
        0,
        0,
        MisfitPolicy.DEAD_LETTER,
        Map.of(
            "security.protocol",
            new Secret("SASL_SSL"),
            "ssl.truststore.type",
            new Secret("PEM"),
            "ssl.truststore.location",
            new Secret(authorities.toString()),
            "sasl.mechanism",
            new Secret("PLAIN"),
            "sasl.jaas.config",
            new Secret(LOGIN.formatted(user, password) + ";")));
  }

  private Failure failureOfAStart(KafkaTarget config) {
    try (Sink sink = config.open("test")) {
      return catchThrowableOfType(
              MillraceException.class, () -> sink.fence(new Term(1), Optional.empty()))
          .failure();
    }
  }

  private Trial trial() {
    return new Trial(
        "test",
        Optional.empty(),
        List.of(source.read(orders, new BsonDocument("_id", new BsonInt32(1)), Generation.NONE)));
  }

  private void allow(AclOperation operation, ResourceType type, String name) throws Exception {
    add(new ResourcePattern(type, name, PatternType.PREFIXED), operation, AclPermissionType.ALLOW);
  }

  private AclBinding deny(AclOperation operation, ResourceType type, String name) throws Exception {
    return add(
        new ResourcePattern(type, name, PatternType.LITERAL), operation, AclPermissionType.DENY);
  }

  private AclBinding add(ResourcePattern resource, AclOperation operation, AclPermissionType type)
      throws Exception {
    AclBinding rule =
        new AclBinding(resource, new AccessControlEntry("User:millrace", "*", operation, type));
    try (Admin admin = new Clients(config("admin", "of-admin"), "test").admin()) {
      admin.createAcls(List.of(rule)).all().get();
      await().until(() -> !admin.describeAcls(rule.toFilter()).values().get().isEmpty());
    }
    return rule;
  }

  private void remove(AclBinding rule) throws Exception {
    try (Admin admin = new Clients(config("admin", "of-admin"), "test").admin()) {
      admin.deleteAcls(List.of(rule.toFilter())).all().get();
      await().until(() -> admin.describeAcls(rule.toFilter()).values().get().isEmpty());
    }
  }

  private KafkaTarget withAllPermissions(ValueForm value) throws Exception {
    KafkaTarget config = config("millrace", "of-millrace", value);
    allow(AclOperation.ALL, ResourceType.TOPIC, config.stateTopic());
    allow(AclOperation.ALL, ResourceType.TOPIC, orders.database());
    allow(AclOperation.ALL, ResourceType.TRANSACTIONAL_ID, config.stateTopic());
    return config;
  }

  /** Starts a sink for one batch, and returns the collections that are suspended after it. */
  private Map<Namespace, Reason> deliver(KafkaTarget config, CopyState copy, Change... changes) {
    try (Sink sink = config.open("test")) {
      sink.fence(new Term(1), Optional.empty());
      Parcel parcel = sink.newParcel();
      List.of(changes).forEach(parcel::add);
      parcel.send(source.checkpoint(new Term(1)).with(copy)).await();
      return sink.parts().suspended();
    }
  }

  private Change insert(Namespace collection, int id) {
    return source.insert(collection, PipelineFixture.document(id, 1));
  }

  @Test
  void checkFindsMissingPermissionsForTopicsThatExist() throws Exception {
    KafkaTarget config = withAllPermissions(ValueForm.DOCUMENT);
    List<String> topics = List.of(config.stateTopic(), config.deadLetterTopic(), orders.toString());
    try (Administrator administrator = new Administrator(config)) {
      for (String topic : topics) {
        administrator.create(topic, 1, Map.of("cleanup.policy", "compact"));
      }
    }
    assertThat(config.check(trial())).extracting(Finding::level).containsOnly(Finding.Level.OK);
    for (String topic : topics) {
      deny(AclOperation.READ, ResourceType.TOPIC, topic);
    }
    // This is found only if the first check has left the id unused.
    deny(AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, config.stateTopic());
    assertThat(config.check(trial()))
        .extracting(Finding::code)
        .hasSize(4)
        .containsOnly("MR-KAFKA-PERMISSION");
  }

  @Test
  void suspendsACollectionWithoutATopicUntilItsNextSnapshot() throws Exception {
    KafkaTarget config = withAllPermissions(ValueForm.DOCUMENT);
    CopyState copy = CopyStates.copied(orders, items);
    AclBinding rule = deny(AclOperation.CREATE, ResourceType.TOPIC, orders.toString());
    Generation early = source.generation();
    Change commit = new Change.Committed(new CommitPoint(source.time(), true, "", List.of()));
    assertThat(deliver(config, copy, insert(orders, 1), insert(items, 1), commit).get(orders))
        .asString()
        .contains("--create --topic " + orders);
    Topics topics = new Topics(config);
    assertThat(topics.records(items.toString())).hasSize(1);
    assertThat(topics.events(config.stateTopic())).noneMatch(it -> it.containsKey("operationType"));
    assertThat(PipelineFixture.failure(() -> deliver(config, CopyState.NONE)).code())
        .isEqualTo("MR-KAFKA-SUSPENDED");

    remove(rule);
    assertThat(deliver(config, copy, SnapshotMarkers.reset(orders, early), insert(orders, 2)))
        .containsOnlyKeys(orders);
    source.highWater();
    assertThat(
            deliver(
                config,
                copy,
                SnapshotMarkers.reset(orders, source.generation()),
                insert(orders, 3)))
        .isEmpty();
    assertThat(topics.records(orders.toString()))
        .extracting(it -> Topics.text(it.key()))
        .containsExactly("3");
  }

  @Test
  void waitsForATopicOfEvents() throws Exception {
    KafkaTarget config = withAllPermissions(ValueForm.EVENT);
    CopyState copy = CopyStates.copied(orders, items);
    Change event = insert(orders, 1);
    AclBinding rule = deny(AclOperation.CREATE, ResourceType.TOPIC, orders.toString());
    assertThat(PipelineFixture.failure(() -> deliver(config, copy, event)))
        .isInstanceOf(Failure.Transient.class);
    remove(rule);
    deliver(config, copy, event);
    assertThat(new Topics(config).records(orders.toString())).hasSize(1);

    deny(AclOperation.WRITE, ResourceType.TOPIC, orders.toString());
    assertThat(PipelineFixture.failure(() -> deliver(config, copy, insert(orders, 2))))
        .isInstanceOf(Failure.Transient.class);

    deny(AclOperation.CREATE, ResourceType.TOPIC, orders.toString());
    try (Administrator administrator = new Administrator(config("admin", "of-admin"))) {
      administrator.delete(orders.toString());
    }
    assertThat(PipelineFixture.failure(() -> deliver(config, copy, insert(orders, 2))))
        .isInstanceOf(Failure.Transient.class);
  }

  @Test
  void resumesASuspendedCollectionFromItsBookmark() throws Exception {
    KafkaTarget config = withAllPermissions(ValueForm.DOCUMENT);
    Checkpoint before = source.checkpoint(new Term(1)).with(CopyStates.copied(orders, items));
    AclBinding rule = deny(AclOperation.CREATE, ResourceType.TOPIC, orders.toString());
    Change missed = insert(orders, 1);
    for (boolean isRepaired : List.of(false, true)) {
      if (isRepaired) {
        remove(rule);
      }
      try (Sink sink = config.open("test")) {
        sink.fence(new Term(1), Optional.empty());
        assertThat(sink.parts().bookmarks().get(orders))
            .isEqualTo(isRepaired ? Bookmark.after(before, orders) : null);
        sink.parts()
            .suspending()
            .orElseThrow()
            .continuesFrom(before, isRepaired ? Set.of(orders) : Set.of());
        Parcel parcel = sink.newParcel();
        parcel.add(missed);
        parcel.send(source.checkpoint(new Term(1)).with(before.copy())).await();
      }
    }
    assertThat(new Topics(config).records(orders.toString())).hasSize(1);
  }

  @Test
  void endsTheSuspensionOfARemovedCollection() throws Exception {
    KafkaTarget config = withAllPermissions(ValueForm.DOCUMENT);
    deny(AclOperation.CREATE, ResourceType.TOPIC, orders.toString());
    assertThat(deliver(config, CopyStates.copied(orders, items), insert(orders, 1)))
        .containsOnlyKeys(orders);
    CopyState removed = CopyState.over(Set.of(orders));
    assertThat(deliver(config, removed)).isEmpty();
    assertThat(deliver(config, CopyState.NONE)).isEmpty();
  }

  @Test
  void keepsKeysInTheirPartitionsIfSettingsAreUnknown() throws Exception {
    KafkaTarget config = withAllPermissions(ValueForm.EVENT);
    deny(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, orders.toString());
    deliver(config, CopyState.NONE, insert(orders, 1));
    try (Administrator administrator = new Administrator(config)) {
      administrator.grow(orders.toString(), 4);
    }
    deliver(
        config,
        CopyState.NONE,
        IntStream.range(0, 30).mapToObj(id -> insert(orders, id)).toArray(Change[]::new));
    assertThat(new Topics(config).records(orders.toString()))
        .extracting(ConsumerRecord::partition)
        .containsOnly(0);
    assertThat(config.check(trial())).anyMatch(it -> it.message().contains("DescribeConfigs"));
  }

  @Test
  void writesTheHalfOfARenameThatItMay() throws Exception {
    KafkaTarget config = withAllPermissions(ValueForm.DOCUMENT);
    CopyState copy = CopyStates.copied(orders, items);
    deliver(config, copy, insert(orders, 1), insert(items, 2));
    deny(AclOperation.READ, ResourceType.TOPIC, orders.toString());
    assertThat(deliver(config, copy, source.rename(orders, items))).containsOnlyKeys(orders);
    assertThat(new Topics(config).records(items.toString()).getLast().value()).isNull();
  }

  @Test
  void aClientNamesAnUnknownAuthorityAndThenReadsTheRenewedFile() throws Exception {
    Path authorities =
        Authority.write(folder.resolve("ca.pem"), new Authority("old").certificate());
    Clients clients =
        new Clients(config("admin", "of-admin", ValueForm.EVENT, authorities), "test");
    try (Admin admin = clients.admin()) {
      Runnable ask =
          () -> clients.translatingErrors("asking", () -> admin.listTopics().names().get());
      assertThat(PipelineFixture.failure(ask::run).message()).contains("unknown authority");

      Authority.write(authorities, Files.readString(pem.certificate()));

      await().atMost(Patience.LIMIT).ignoreExceptions().untilAsserted(ask::run);
    }
  }

  @Test
  void theProbeDetectsAFrozenBroker() {
    Probe probe = config("millrace", "of-millrace").probe();
    server.pause();
    try {
      assertThat(probe.answers()).isFalse();
    } finally {
      server.resume();
    }
    await().atMost(Patience.LIMIT).until(probe::answers);
  }

  @Test
  void aWrongPasswordIsReportedAndNeverShown() {
    KafkaTarget config = config("millrace", "a-wrong-one");
    Failure failure = failureOfAStart(config);
    assertThat(failure).isInstanceOf(Failure.Fatal.class);
    assertThat(failure.code()).isEqualTo("MR-KAFKA-CREDENTIALS");
    assertThat(failure.message()).doesNotContain("a-wrong-one");
    assertThat(config.toString()).doesNotContain("a-wrong-one");
    assertThat(config.check(trial())).extracting(Finding::code).containsExactly(failure.code());
  }

  @Test
  void eachMissingPermissionIsReportedWithTheCommandThatGrantsIt() throws Exception {
    KafkaTarget config = config("millrace", "of-millrace");
    String state = config.stateTopic();
    assertThat(failureOfAStart(config).message()).contains("kafka-acls.sh", "--topic " + state);
    assertThat(config.check(trial()))
        .extracting(Finding::code)
        .hasSize(4)
        .containsOnly("MR-KAFKA-PERMISSION");

    for (String topic : List.of(state, orders.database())) {
      allow(AclOperation.READ, ResourceType.TOPIC, topic);
      allow(AclOperation.WRITE, ResourceType.TOPIC, topic);
    }
    assertThat(failureOfAStart(config).message())
        .contains("kafka-topics.sh", "--create --topic " + state);
    assertThat(config.check(trial()))
        .extracting(Finding::code)
        .containsExactly(
            "MR-KAFKA-NO-TOPIC", "MR-KAFKA-NO-TOPIC", "MR-KAFKA-NO-TOPIC", "MR-KAFKA-PERMISSION");

    allow(AclOperation.CREATE, ResourceType.TOPIC, state);
    allow(AclOperation.CREATE, ResourceType.TOPIC, orders.database());
    assertThat(failureOfAStart(config).message())
        .contains("kafka-acls.sh", "--transactional-id " + state);
    assertThat(config.check(trial()))
        .singleElement()
        .extracting(Finding::message)
        .asString()
        .contains("--transactional-id " + state);

    allow(AclOperation.ALL, ResourceType.TRANSACTIONAL_ID, state);
    try (Sink sink = config.open("test")) {
      sink.fence(new Term(1), Optional.empty());
      Parcel parcel = sink.newParcel();
      parcel.add(source.insert(orders, new BsonDocument("_id", new BsonInt32(1))));
      parcel.send(source.checkpoint(new Term(1))).await();
    }
    assertThat(new Topics(config).records(orders.toString())).hasSize(1);
    assertThat(config.check(trial())).extracting(Finding::level).containsOnly(Finding.Level.OK);
    await().until(config.probe()::answers);
  }
}
