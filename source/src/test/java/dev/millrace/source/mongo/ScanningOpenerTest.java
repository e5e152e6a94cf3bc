package dev.millrace.source.mongo;

import static dev.millrace.source.SourceTraits.Flag.SKIPS_CHANGES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.mongodb.ConnectionString;
import com.mongodb.client.MongoDatabase;
import dev.millrace.lab.Lab;
import dev.millrace.lab.MongoServers;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.CopyState;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Failure;
import dev.millrace.model.Generation;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.model.RawValue;
import dev.millrace.model.Term;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Chunk;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.source.CopySource.Span;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.Scanning;
import dev.millrace.source.Scanning.When;
import dev.millrace.source.Source;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.source.internal.paging.FixedEnd;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NeedsServers
@GuardsData
class ScanningOpenerTest {
  private static final CopyState.Edits NO_EDITS = CopyState.Edits.NONE;

  /** In MongoDB's order. */
  private static final BsonArray IDS_OF_ALL_TYPES =
      BsonArray.parse(
          """
          [{$minKey: 1}, null, {$numberDouble: 'NaN'}, {$numberDouble: '-Infinity'}, 1, {$numberLong: '2'},
           {$numberDecimal: '2.5'}, '', 'a', {a: 1}, {b: 2}, {$binary: {base64: 'AQ==', subType: '00'}},
           {$oid: '000000000000000000000001'}, false, true, {$date: 5}, {$timestamp: {t: 1, i: 1}},
           {$code: 'f'}, {$maxKey: 1}]\
          """);

  private final String name = Lab.freshName("scan");
  private final MongoDatabase database = Lab.standalone().client().getDatabase(name);
  private String uri = Lab.standalone().uri(name);
  private List<String> collections = List.of();
  private PrivateFields privateFields = PrivateFields.NONE;
  private Subset subset = Subset.ALL;

  @AfterEach
  void drop() {
    database.drop();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 100})
  void readsIdsOfAllTypesInOrder(int rows) {
    IDS_OF_ALL_TYPES.reversed().forEach(id -> insert("all", new BsonDocument("_id", id)));
    database.createView("view", "all", List.of());
    collections = List.of("all", "view");

    try (CopySource source = opener(When.ALWAYS).copying(NO_EDITS)) {
      for (String each : collections) {
        assertThat(readAll(source, each, rows))
            .extracting(it -> it.get("_id"))
            .containsExactlyElementsOf(IDS_OF_ALL_TYPES);
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "ALWAYS | [1, 2, 3, 4, 5, 6, 7, 8]",
        "ALWAYS | ['a', 'B', 'c', 'D', 'e', 'F', 'g', 'H']",
        "NEVER | ['a', 'B', 'c', 'D', 'e', 'F', 'g', 'H']",
        "NEVER | [null, 1, 2.5, 3.5, 'e', {a: 1}, {a: 2}, true]"
      })
  void passEndsAlthoughDocumentsAreAppendedAndItsLastIsDeleted(When when, String ascending) {
    uri = Lab.mongo().uri(name);
    MongoDatabase set = Lab.mongo().client().getDatabase(name);
    set.runCommand(BsonDocument.parse("{create: 'log', collation: {locale: 'en'}}"));
    var log = set.getCollection("log", BsonDocument.class);
    List<BsonDocument> all =
        BsonArray.parse(ascending).stream().map(id -> new BsonDocument("_id", id)).toList();
    log.insertMany(all.subList(0, 4));
    List<BsonDocument> read = new ArrayList<>();

    try (CopySource source = opener(when).copying(NO_EDITS)) {
      UUID uuid = uuid(source, "log");
      FixedEnd end = new FixedEnd();
      Outcome.Rows page = null;
      do {
        Span rest = new Span(page == null ? null : page.last(), null, null);
        Chunk chunk = new Chunk(named("log"), uuid, rest, source.now(), when == When.NEVER, 1);
        page = (Outcome.Rows) end.applyTo(source.read(chunk), chunk, source);
        if (read.isEmpty()) {
          log.deleteOne(all.get(3));
          log.insertMany(all.subList(4, 8));
        }
        read.addAll(documents(page));
      } while (!page.complete());
    } finally {
      set.drop();
    }

    assertThat(read).containsExactly(all.get(0), all.get(1), all.get(2), all.get(4));
  }

  @Test
  void pageThatExhaustsOneTypeOfIdsContinuesWithTheNext() {
    insert("log", "{_id: 1}", "{_id: 2}", "{_id: 'settings'}");

    try (CopySource source = opener(When.AUTO).copying(NO_EDITS)) {
      Outcome.Rows page =
          (Outcome.Rows) source.read(chunk("log", uuid(source, "log"), new BsonInt32(1), 9));
      assertThat(page.count()).isEqualTo(2);
      assertThat(page.complete()).isTrue();
    }
  }

  @Test
  void viewContinuesAfterAnyIdWithoutItsCursor() {
    IDS_OF_ALL_TYPES.forEach(id -> insert("all", new BsonDocument("_id", id)));
    database.createView("view", "all", List.of());
    collections = List.of("view");

    try (CopySource source = opener(When.ALWAYS).copying(NO_EDITS)) {
      UUID uuid = uuid(source, "view");
      for (int at = IDS_OF_ALL_TYPES.size() - 2; at >= 0; at--) {
        Outcome next = source.read(chunk("view", uuid, IDS_OF_ALL_TYPES.get(at), 1));
        assertThat(((Outcome.Rows) next).last()).isEqualTo(IDS_OF_ALL_TYPES.get(at + 1));
      }
    }
  }

  @Test
  void appliesFilterProjectionAndPrivateFields() {
    insert("users", "{_id: 1, ok: true, mail: 'a@b', note: 'x'}", "{_id: 2}", "{_id: 3, ok: true}");
    subset = new Subset(BsonDocument.parse("{ok: true}"), BsonDocument.parse("{note: 0}"));
    excludeMailOf("users");

    try (CopySource source = opener(When.AUTO).copying(NO_EDITS)) {
      BsonDocument first = BsonDocument.parse("{_id: 1, ok: true}");
      assertThat(readAll(source, "users", 1))
          .containsExactly(first, BsonDocument.parse("{_id: 3, ok: true}"));
      List<BsonValue> ids = List.of(new BsonInt32(1), new BsonInt32(2));
      Outcome found = source.find(new CopySource.Wanted(named("users"), ids, 0, false, false));
      assertThat(documents((Outcome.Rows) found)).containsExactly(first);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          users  | {$match: {}}                                        |                   | true
          users  | {$group: {_id: 1, all: {$push: '$$ROOT'}}}          |                   | true
          orders | {$lookup: {from: 'users', pipeline: [], as: 'all'}} |                   | true
          orders | {$lookup: {from: 'users', pipeline: [], as: 'all'}} | {'all.secret': 0} | false
          users  | {$match: {}}                                        | {name: 0}         | true
          users  | {$match: {}}                                        | {secret: 0}       | false
          users  | {$match: {}}                                        | {secret: 1}       | false
          users  | {$unset: 'secret'}                                  |                   | false
          orders | {$set: {secret: 1}}                                 |                   | false
          """)
  void holdsAViewThatShowsWhatTheProjectionOfItsCollectionLeavesOut(
      String on, String stage, @Nullable String ownProjection, boolean isHeld) {
    insert("users", "{_id: 1, name: 'Ada', secret: 'x'}");
    insert("orders", "{_id: 2}");
    database.createView("view", on, stages(stage));
    collections = List.of("users", "view");
    List<Subset.Rule> rules = new ArrayList<>(List.of(projection("users", "{secret: 0}")));
    if (ownProjection != null) {
      rules.add(projection("view", ownProjection));
    }
    subset = new Subset(new BsonDocument(), new BsonDocument(), rules);
    ScanningOpener opener = opener(When.ALWAYS);

    assertThat(opener.holds(_ -> false, false).predict(Optional.empty())).hasSize(isHeld ? 1 : 0);
    try (CopySource source = opener.copying(NO_EDITS)) {
      BsonDocument row = readAll(source, "view", 9).getFirst();
      Change.Renewed change =
          new Change.Renewed(
              new Namespace(name, "view"), RawValue.of(row.get("_id")), RawValue.of(row), 0);
      assertThat(opener.holds(_ -> false, false).inspect(change, Set.of(), NO_EDITS).isPresent())
          .isEqualTo(isHeld);
    }
  }

  /** Reading all rows again for each of these 40,000 paths would delay a start by minutes. */
  @Test
  @Timeout(60)
  void searchesAViewWhoseObjectsAreMaps() {
    List<BsonDocument> users = new ArrayList<>();
    for (int user = 0; user < 100; user++) {
      BsonDocument lessons = new BsonDocument();
      for (int lesson = 0; lesson < 100; lesson++) {
        lessons.put(user + "_" + lesson, BsonDocument.parse("{score: 1, tries: 1, done: true}"));
      }
      users.add(new BsonDocument("lessons", lessons));
    }
    users.getLast().put("secret", new BsonString("x"));
    database.getCollection("users", BsonDocument.class).insertMany(users);
    database.createView("view", "users", stages("{$match: {}}"));
    collections = List.of("view");
    List<Subset.Rule> rules = List.of(projection("users", "{secret: 0}"));
    subset = new Subset(new BsonDocument(), new BsonDocument(), rules);

    assertThat(opener(When.ALWAYS).holds(_ -> false, false).predict(Optional.empty())).hasSize(1);
  }

  private Subset.Rule projection(String collection, String json) {
    return new Subset.Rule(
        name + "." + collection, new Subset(new BsonDocument(), BsonDocument.parse(json)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{$lookup: {from: 'users', pipeline: [], as: 'all'}}",
        "{$unionWith: 'renamed'}",
        "{$facet: {all: [{$unionWith: {coll: 'users', pipeline: []}}]}}",
        "{$graphLookup: {from: 'renamed', startWith: 1, connectFromField: 'a', connectToField: '_id', as: 'all'}}"
      })
  void refusesViewsThatReachPrivateFields(String stage) {
    insert("users", "{_id: 1, mail: 'a@b'}");
    insert("orders", "{_id: 2}");
    database.createView("renamed", "users", stages("{$project: {contact: '$mail'}}"));
    database.createView("joined", "orders", stages(stage));
    database.createView("harmless", "orders", List.of());
    collections = List.of("renamed", "joined", "harmless");
    excludeMailOf("users");

    try (CopySource source = opener(When.ALWAYS).copying(NO_EDITS)) {
      for (String view : List.of("renamed", "joined")) {
        List<BsonValue> ids = List.of(new BsonInt32(1), new BsonInt32(2));
        assertThat(
                List.of(
                    source.read(chunk(view, uuid(source, view), null, 9)),
                    source.find(new CopySource.Wanted(named(view), ids, 0, false, false))))
            .allSatisfy(it -> assertThat(it.toString()).contains("reads users, which has private"));
      }
      assertThat(readAll(source, "harmless", 9)).hasSize(1);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "{$project: {_id: 0}} | has no _id",
        "{$set: {_id: 7}} | the same _id",
        "{$set: {_id: ['$_id']}} | is an array"
      })
  void refusesViewsWithoutDistinctIds(String stage, String reason) {
    insert("orders", "{_id: 1}", "{_id: 2}");
    database.createView("view", "orders", stages(stage));
    collections = List.of("view");

    try (CopySource source = opener(When.ALWAYS).copying(NO_EDITS)) {
      assertThat(source.read(chunk("view", uuid(source, "view"), null, 1)))
          .isInstanceOfSatisfying(
              Outcome.Refused.class, it -> assertThat(it.reason()).contains(reason));
    }
  }

  @Test
  void noticesThatACollectionWasReplacedOrDroppedBetweenTwoPages() {
    insert("orders", "{_id: 1}", "{_id: 2}");
    database.createView("view", "orders", List.of());
    collections = List.of("orders", "view");

    try (CopySource source = opener(When.ALWAYS).copying(NO_EDITS)) {
      List<Chunk> second = new ArrayList<>();
      for (String each : collections) {
        UUID uuid = uuid(source, each);
        source.read(chunk(each, uuid, null, 1));
        second.add(chunk(each, uuid, new BsonInt32(1), 1));
      }
      database.getCollection("orders").drop();
      assertThat(source.readAll(second)).hasOnlyElementsOfType(Outcome.Gone.class);
      insert("orders", "{_id: 3}");
      assertThat(source.readAll(second)).hasOnlyElementsOfType(Outcome.Gone.class);
    }
  }

  @Test
  void onlyTheProcessThatBeganAScanContinuesIt() {
    ScanningOpener process = opener(When.AUTO);
    Checkpoint pending = start(process, Optional.empty());

    try (Source again = open(process, Optional.of(pending));
        Source later = open(opener(When.AUTO), Optional.of(pending))) {
      assertThat(again.traits().has(SKIPS_CHANGES)).isFalse();
      assertThat(later.traits().has(SKIPS_CHANGES)).isTrue();
    }
  }

  @Test
  void timesNeverGoBackIfTheClockIsBehindTheLastScan() {
    uri = Lab.mongo().uri(name);
    Checkpoint scanned = start(opener(When.ALWAYS), Optional.empty());
    long tomorrow = ClusterTime.seconds(scanned.position().clusterTime()) + 86_400;
    Checkpoint ahead = scanned.at(Position.ofScan(ClusterTime.firstOfScan(tomorrow)));

    Position next = start(opener(When.AUTO), Optional.of(ahead)).position();

    assertThat(next.isOfScan()).isTrue();
    assertThat(next).isGreaterThan(ahead.position());
    assertThatThrownBy(() -> open(opener(When.NEVER), Optional.of(ahead)))
        .hasMessageStartingWith("MR-SCAN-AHEAD");
  }

  @Test
  void noStreamResumesFromAScan() {
    uri = Lab.mongo().uri(name);
    Optional<Checkpoint> scanned = Optional.of(start(opener(When.ALWAYS), Optional.empty()));

    Position next = start(opener(When.NEVER), scanned).position();

    assertThat(next.isOfScan()).isFalse();
    assertThat(next).isGreaterThan(scanned.get().position());
    assertThatThrownBy(() -> open(new MongoSourceOpener(options()), scanned))
        .hasMessageContaining("that of a scan");
  }

  @Test
  void waitsUntilAScannedServerIsInitiated() {
    Optional<Checkpoint> scanned = Optional.of(start(opener(When.AUTO), Optional.empty()));
    try (MongoServers converted =
        MongoServers.builder().kind(MongoServers.Kind.UNINITIATED).start()) {
      uri = "mongodb://" + new ConnectionString(converted.uri(name)).getHosts().getFirst();

      for (When when : When.values()) {
        assertThatThrownBy(() -> open(opener(when), scanned))
            .hasMessageStartingWith("MR-SOURCE-UNINITIATED")
            .isInstanceOfSatisfying(
                MillraceException.class,
                it -> assertThat(it.failure()).isInstanceOf(Failure.Transient.class));
      }
    }
  }

  @Test
  void doesNotLeaveAStreamByItself() {
    uri = Lab.mongo().uri(name);
    Optional<Checkpoint> streamed = Optional.of(start(opener(When.AUTO), Optional.empty()));
    uri = Lab.standalone().uri(name);

    assertThatThrownBy(() -> open(opener(When.AUTO), streamed))
        .hasMessageContainingAll("MR-SOURCE-STANDALONE", "maintenance", "--scan");
  }

  @Test
  void serverWithoutAnIdMustHaveOneOfTheCollections() {
    Checkpoint first = start(opener(When.AUTO), Optional.empty());
    CopyState copy =
        CopyState.NEW.with(
            Map.of(named("orders"), CollectionCopy.pending(null, Generation.NONE, true)));
    Optional<Checkpoint> ofUnknown =
        Optional.of(
            Checkpoint.initial(first.position(), first.term(), "", first.scope()).with(copy));

    assertThatThrownBy(() -> open(opener(When.AUTO), ofUnknown))
        .hasMessageStartingWith("MR-POSITION-FOREIGN");
    insert("orders", "{_id: 1}");
    assertThat(start(opener(When.AUTO), ofUnknown).deployment()).isEqualTo(first.deployment());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "{} | {ferretdbVersion: 'v1.24.2'} | FerretDB",
        "{} | {ferretdb: {version: 'v2.5.0'}} | FerretDB",
        "{me: 'a.b.eu-west-1.docdb.amazonaws.com:27017'} | {} | DocumentDB",
        "{internal: {documentdb_versions: []}} | {} | DocumentDB",
        "{me: 'ec2-1.compute.amazonaws.com:27017'} | {} |"
      })
  void recognizesOtherProducts(String hello, String build, @Nullable String product) {
    assertThat(ServerFacts.otherProduct(BsonDocument.parse(hello), BsonDocument.parse(build)))
        .isEqualTo(Optional.ofNullable(product));
  }

  private void excludeMailOf(String collection) {
    privateFields =
        new PrivateFields(
            List.of(new PrivateFields.Field(collection, "mail", PrivateFields.Treatment.EXCLUDE)),
            "");
  }

  private MongoSourceOptions options() {
    return new MongoSourceOptions(
        uri,
        new Scope(name, collections, Set.of()),
        subset,
        EnumSet.allOf(Operation.class),
        FullDocument.LOOKUP,
        PreImage.OFF,
        0,
        privateFields);
  }

  private ScanningOpener opener(When when) {
    return new ScanningOpener(options(), new Scanning(when, Duration.ofHours(1)), Optional.empty());
  }

  private static Source open(SourceOpener opener, Optional<Checkpoint> stored) {
    return opener.open(stored, new StartFrom.Now(), NO_EDITS);
  }

  /** The checkpoint that a start would store. */
  private static Checkpoint start(SourceOpener opener, Optional<Checkpoint> stored) {
    try (Source it = open(opener, stored)) {
      return Checkpoint.initial(it.opened(), new Term(1), it.deployment(), it.scope())
          .with(CopyState.NEW);
    }
  }

  private Namespace named(String collection) {
    return new Namespace(name, collection);
  }

  private UUID uuid(CopySource source, String collection) {
    Entry entry = source.list(ClusterTime.NONE).collections().get(named(collection));
    return ((Entry.Copyable) Objects.requireNonNull(entry)).uuid();
  }

  private Chunk chunk(String collection, UUID uuid, @Nullable BsonValue after, int rows) {
    return new Chunk(named(collection), uuid, new Span(after, null, null), 0, false, rows);
  }

  private List<BsonDocument> readAll(CopySource source, String collection, int rows) {
    UUID uuid = uuid(source, collection);
    List<BsonDocument> all = new ArrayList<>();
    Outcome.Rows page = null;
    do {
      page =
          (Outcome.Rows)
              source.read(chunk(collection, uuid, page == null ? null : page.last(), rows));
      all.addAll(documents(page));
    } while (!page.complete());
    return all;
  }

  private static List<BsonDocument> documents(Outcome.Rows page) {
    List<BsonDocument> all = new ArrayList<>();
    page.rows().forEach(row -> all.add(ExactBson.document(row.document())));
    return all;
  }

  private static List<BsonDocument> stages(String... json) {
    return Stream.of(json).map(BsonDocument::parse).toList();
  }

  private void insert(String collection, String... documents) {
    stages(documents).forEach(it -> insert(collection, it));
  }

  private void insert(String collection, BsonDocument document) {
    database.getCollection(collection, BsonDocument.class).insertOne(document);
  }
}
