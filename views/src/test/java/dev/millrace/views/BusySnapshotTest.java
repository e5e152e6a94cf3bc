package dev.millrace.views;

import static dev.millrace.source.mongo.Reading.doc;

import com.mongodb.MongoNamespace;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.ShardedCluster;
import dev.millrace.model.Operation;
import dev.millrace.source.FullDocument;
import dev.millrace.source.LastStates;
import dev.millrace.source.PreImage;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.ScanLimit;
import dev.millrace.source.Scanning;
import dev.millrace.source.Secondaries;
import dev.millrace.source.Subset;
import dev.millrace.source.Views;
import dev.millrace.source.internal.ScanLimiter;
import dev.millrace.source.mongo.MongoSourceOpener;
import dev.millrace.source.mongo.ScanningOpener;
import dev.millrace.source.mongo.options.EventRules;
import dev.millrace.source.mongo.options.IdRange;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Hooks;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.Repetition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each setting that the simulator does not draw, with a snapshot under updates and a kill. */
@NeedsServers
@GuardsData
class BusySnapshotTest {
  private static final BsonDocument ALL = new BsonDocument();
  private static final BsonDocument MOST = doc("{rest: {$ne: 3}}");
  private static final String MATCH_MOST = "{$match: {rest: {$ne: 3}}}";
  private static final String IMAGES = "changeStreamPreAndPostImages: {enabled: true}";

  /** Updates are patches wherever the setting allows that. */
  enum Setting {
    DELTA,
    CAPPED,
    CLUSTERED,
    GROWING,
    POST_IMAGE,
    IMAGE_OR_LOOKUP,
    PREFERRED_IMAGES,
    KEEPS_UPDATES,
    PRE_IMAGE,
    LAST_STATES,
    FILTER,
    PROJECTION,
    PRIVATE_FIELDS,
    NO_UPDATES,
    EVENT_FILTER,
    SNAPSHOT_FILTER,
    COLLECTION_FILTER,
    LATER_FILTER,
    ID_RANGE,
    SMALL_REPLIES,
    PATTERNS,
    EARLIER_START,
    SCAN_LIMIT,
    SCANS,
    VIEWS
  }

  @ParameterizedTest
  @EnumSource
  @Repetition(except = {"DELTA", "CAPPED", "GROWING", "PRIVATE_FIELDS"})
  void theConsumerEndsEqualToTheSource(Setting setting) {
    BusySnapshot s = new BusySnapshot(Lab.mongo());
    apply(setting, s);
    s.run();
  }

  private static void apply(Setting setting, BusySnapshot s) {
    String name = s.database.getName();
    switch (setting) {
      case DELTA -> {}
      case CAPPED -> s.create("capped: true, size: 1000000");
      case CLUSTERED -> s.create("clusteredIndex: {key: {_id: 1}, unique: true}");
      // Three such documents do not fit into one reply.
      case GROWING -> s.growth = 6 << 20;
      case POST_IMAGE -> {
        s.create(IMAGES);
        s.fullDocument = FullDocument.POST_IMAGE;
      }
      case IMAGE_OR_LOOKUP -> s.fullDocument = FullDocument.POST_IMAGE_WHEN_AVAILABLE;
      case PREFERRED_IMAGES -> {
        s.create(IMAGES);
        s.fullDocument = FullDocument.LOOKUP;
        s.rules = EventRules.NONE.preferringImages(true);
      }
      case KEEPS_UPDATES -> {
        s.fullDocument = FullDocument.POST_IMAGE_WHEN_AVAILABLE;
        s.rules = new EventRules(ALL, ALL, true);
      }
      case PRE_IMAGE -> {
        s.create(IMAGES);
        s.preImage = PreImage.REQUIRED;
      }
      case LAST_STATES -> {
        s.fullDocument = FullDocument.LOOKUP;
        s.rules = EventRules.NONE.with(LastStates.OF_DELETED);
      }
      case FILTER -> {
        s.fullDocument = FullDocument.LOOKUP;
        s.subset = new Subset(doc("{round: {$ne: 2}}"), ALL);
        s.expected = "{$match: {round: {$ne: 2}}}";
      }
      case PROJECTION -> {
        s.fullDocument = FullDocument.LOOKUP;
        s.subset = new Subset(ALL, doc("{round: 1}"));
        s.expected = "{$project: {round: 1}}";
      }
      case PRIVATE_FIELDS -> {
        s.privateFields =
            new PrivateFields(
                List.of(new PrivateFields.Field("*", "secret", PrivateFields.Treatment.EXCLUDE)),
                "");
        s.expected = "{$unset: 'secret'}";
      }
      case NO_UPDATES -> {
        s.operations.remove(Operation.UPDATE);
        withoutUpdatedFields(s);
      }
      case EVENT_FILTER -> {
        s.rules = new EventRules(doc("{operationType: {$ne: 'update'}}"), ALL, true);
        withoutUpdatedFields(s);
      }
      case SNAPSHOT_FILTER -> selectMost(s, new EventRules(ALL, MOST, true));
      case COLLECTION_FILTER -> selectMost(s, new EventRules(ALL, ALL, true, false, any -> MOST));
      case LATER_FILTER -> selectMost(s, EventRules.NONE.withLaterSnapshots(any -> MOST));
      case ID_RANGE -> {
        s.range = new IdRange(new BsonInt32(7), null);
        s.expected = "{$match: {_id: {$gte: 7}}}";
      }
      case SMALL_REPLIES -> s.batchSize = 1;
      case PATTERNS -> {
        s.in("other").insertOne(doc("{_id: 'no number, so the consumer would fail'}"));
        s.scope =
            new Scope(null, List.of(name + ".*"), Set.of(), Set.of(), Set.of(name + ".o*"), true);
      }
      case EARLIER_START -> s.startsEarlier = true;
      case SCAN_LIMIT ->
          s.opener =
              options ->
                  new ScanLimiter(new ScanLimit(100, 0))
                      .ofSnapshots(new MongoSourceOpener(options));
      case SCANS -> {
        s.hasStream = false;
        s.fullDocument = FullDocument.LOOKUP;
        Scanning always = new Scanning(Scanning.When.ALWAYS, Duration.ofSeconds(1));
        s.opener = options -> new ScanningOpener(options, always, Optional.empty());
      }
      case VIEWS -> followViews(s);
    }
  }

  private static void selectMost(BusySnapshot s, EventRules rules) {
    s.rules = rules;
    s.expected = MATCH_MOST;
  }

  /** Without update events, these fields depend on the time of the read. */
  private static void withoutUpdatedFields(BusySnapshot s) {
    s.fullDocument = FullDocument.LOOKUP;
    s.subset = new Subset(ALL, doc("{rest: 1}"));
    s.expected = "{$project: {rest: 1}}";
  }

  private static void followViews(BusySnapshot s) {
    List<BsonDocument> stages = List.of(doc(MATCH_MOST));
    Views views =
        new Views(
            List.of("v_items", "v_marks"),
            Map.of(
                "v_items",
                new Views.Definition("items", stages),
                "v_marks",
                new Views.Definition("marks", stages)));
    s.prefix = "v_";
    s.expected = MATCH_MOST;
    s.scope = new Scope(s.database.getName(), views.names(), Set.of());
    s.opener = options -> new ViewOpener(options, views, false);
  }

  @ParameterizedTest
  @EnumSource(names = {"DELTA", "CAPPED", "CLUSTERED"})
  @Repetition(except = "CAPPED")
  void aRenameBeforeTheSecondReadLosesNoDocument(Setting setting) {
    BusySnapshot s = new BusySnapshot(Lab.mongo());
    apply(setting, s);
    s.fill();
    s.withoutKill();
    // With one chunk, a snapshot that took the documents for deleted would be complete.
    s.hooks.rowsPerChunk(100);
    s.hooks.watch(
        Hooks.Point.BEFORE_FIND,
        any -> {
          if (s.in("items").countDocuments() > 0) {
            s.in("items").renameCollection(new MongoNamespace(s.database.getName(), "renamed"));
          }
        });
    s.finish("renamed");
  }

  @Test
  @Repetition
  void theConsumerEndsEqualWithSecondaries() {
    try (MongoServers servers = MongoServers.builder().nodes(3).start()) {
      for (Secondaries.Reads reads : List.of(Secondaries.Reads.SNAPSHOTS, Secondaries.Reads.ALL)) {
        BusySnapshot s = new BusySnapshot(servers);
        s.secondaries = new Secondaries(reads, List.of());
        s.run();
      }
    }
  }

  @Test
  @Repetition
  void theConsumerEndsEqualWithShards() {
    try (ShardedCluster cluster = ShardedCluster.builder().start()) {
      for (boolean keepsDeletes : new boolean[] {false, true}) {
        BusySnapshot s = new BusySnapshot(cluster);
        cluster.createDatabase(s.database.getName());
        cluster.shardCollection(s.in("items").getNamespace(), "rest", List.of(2));
        s.rules = new EventRules(ALL, ALL, false, keepsDeletes);
        s.run();
      }
    }
  }
}
