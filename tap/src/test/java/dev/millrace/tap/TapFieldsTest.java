package dev.millrace.tap;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.millrace.source.Secondaries;
import dev.millrace.tap.read.Tables;
import dev.millrace.testing.GuardsData;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Which fields of a discovered catalog arrive, and what the tap says about their values. */
@GuardsData
class TapFieldsTest extends TapFixture {
  private final Logger logger = (Logger) LoggerFactory.getLogger(Tap.class.getPackageName());
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void listen() {
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
  }

  private List<String> warnings() {
    // The appender adds events under this lock, also those of other tests.
    synchronized (log) {
      return log.list.stream()
          .filter(event -> event.getLevel().equals(Level.WARN))
          .map(ILoggingEvent::getFormattedMessage)
          .filter(
              message -> message.startsWith("MR-TAP-") && message.contains(": " + database + "-"))
          .toList();
    }
  }

  private TapConfig described() {
    return new TapConfig(
        config().uri(), Optional.empty(), false, Describing.ALWAYS, Secondaries.NONE);
  }

  /** Discovers only this test's database, because the server has those of other tests too. */
  private JsonNode discover() {
    try (Tables tables = TapFactory.tables(described())) {
      Object own =
          Proxy.newProxyInstance(
              Tables.class.getClassLoader(),
              new Class<?>[] {Tables.class},
              (proxy, method, arguments) ->
                  method.getName().equals("databases")
                      ? List.of(database)
                      : method.invoke(tables, arguments));
      return MAPPER
          .readTree(Discovery.catalog((Tables) own, described(), MeltanoSelection.UNKNOWN))
          .path("streams")
          .path(0);
    }
  }

  private static String path(JsonNode entry) {
    return entry
        .path("breadcrumb")
        .valueStream()
        .map(JsonNode::asString)
        .filter(name -> !name.equals("properties"))
        .collect(Collectors.joining("."));
  }

  /** Marks each entry as Meltano does: a pattern selects its parents too, and exclusions win. */
  private TapStream select(JsonNode stream, String method, String key, String patterns) {
    for (JsonNode entry : stream.path("metadata").values()) {
      String path = path(entry);
      boolean isIn = path.isEmpty();
      boolean isOut = false;
      for (String pattern : patterns.split(" ", -1)) {
        boolean matches =
            path.matches(pattern.replace("!", "").replace(".", "\\.").replace("*", ".*"));
        isIn |= !pattern.startsWith("!") && (matches || pattern.startsWith(path + "."));
        isOut |= pattern.startsWith("!") && matches;
      }
      ((ObjectNode) entry.path("metadata")).put("selected", isIn && !isOut);
    }
    ((ObjectNode) stream.at("/metadata/0/metadata"))
        .put("replication-method", method)
        .put("replication-key", key);
    ObjectNode catalog = MAPPER.createObjectNode();
    catalog.putArray("streams").add(stream);
    return new TapCatalog(catalog, described()).selected().getFirst();
  }

  private static JsonNode json(String relaxed) {
    return MAPPER.readTree(BsonDocument.parse(relaxed).toJson());
  }

  /** A type in the catalog would count as the user's declaration. */
  @Test
  void discoveryNamesTheFieldsWithoutTypes() {
    insert("a", "{_id: 1, n: 1, list: [{x: 1}, 2]}", "{_id: 2, m: 1}");
    JsonNode stream = discover();
    assertThat(stream.at("/schema/properties"))
        .isEqualTo(
            json(
                "{_id: %1$s, n: %1$s, list: {properties: {x: %1$s}}, m: %1$s}"
                    .formatted("{properties: {}}")));
    assertThat(
            stream
                .path("metadata")
                .valueStream()
                .skip(1)
                .map(it -> path(it) + " " + it.at("/metadata/inclusion").asString()))
        .containsExactlyInAnyOrder(
            "* available",
            "_id automatic",
            "n available",
            "list available",
            "list.* available",
            "list.x available",
            "m available");
  }

  @Test
  void discoveryFindsARareFieldAndBoundsNamesThatAreData() {
    insert(
        "a",
        IntStream.range(0, 5_000)
            .mapToObj(i -> "{_id: %d, map: {k%d: 1}}".formatted(i, i))
            .toArray(String[]::new));
    insert("a", "{_id: 5000, rare: {ssn: 1}}");
    JsonNode fields = discover().at("/schema/properties");
    assertThat(fields.at("/map/properties")).hasSize(300);
    assertThat(fields.at("/rare/properties").propertyNames()).containsExactly("ssn");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "n | {_id: 2, n: 1}",
        "_id | {_id: 2}",
        "p.city | {_id: 2, p: {city: 1}}",
        "p.* | {_id: 2, p: {city: 1, ssn: 1, late: 1}}",
        "p.* !p.ssn | {_id: 2, p: {city: 1, late: 1}}",
        "list.x | {_id: 2, list: [{x: 1}, [{}]]}",
        "* !p.ssn !list | {_id: 2, n: 1, p: {city: 1, late: 1}, late: 1}",
      })
  void onlySelectedFieldsArriveFromSnapshotsAndChanges(String patterns, String expected) {
    insert("a", "{_id: 1, n: 1, p: {city: 1, ssn: 1}, list: [{x: 1, y: 1}]}");
    TapStream stream = select(discover(), "LOG_BASED", "", patterns);
    Told first = run(null, stream);
    insert(
        "a",
        "{_id: 2, n: 1, p: {city: 1, ssn: 1, late: 1}, list: [{x: 1, y: 1}, [{late: 1}]], late: 1}");
    for (Told told : List.of(run(first.state(), stream), run(null, stream))) {
      assertThat(told.records("a").getLast()).isEqualTo(json(expected));
      assertThat(told.of("SCHEMA", "a").getLast().at("/schema/properties").has("late"))
          .isEqualTo(json(expected).has("late"));
    }
    assertThat(warnings()).isEmpty();
  }

  /** Meltano writes the same catalog with and without the exclusion. */
  @Test
  void anObjectWithoutSelectedFieldsArrivesEmpty() {
    insert("a", "{_id: 1, p: {city: 1, ssn: 1}}");
    assertThat(run(null, select(discover(), "FULL_TABLE", "", "p !p.ssn")).records("a"))
        .containsExactly(json("{_id: 1, p: {}}"));
    assertThat(warnings()).singleElement().asString().endsWith("select " + database + "-a.p.*");
  }

  @Test
  void theSelectionAppliesToACollectionThatWasEmpty() {
    mongo().client().getDatabase(database).createCollection("a");
    TapStream stream = select(discover(), "FULL_TABLE", "", "n");
    insert("a", "{_id: 1, secret: 1}");
    assertThat(run(null, stream).records("a")).containsExactly(json("{_id: 1}"));
  }

  @Test
  void aCatalogWithoutTheEntryForOtherFieldsKeepsThemOut() {
    insert("a", "{_id: 1, n: 1, secret: 1}");
    JsonNode old = discover();
    old.withArrayProperty("metadata").removeIf(entry -> path(entry).equals("*"));
    insert("a", "{_id: 2, n: 1, late: 1}");
    assertThat(run(null, select(old, "FULL_TABLE", "", "*")).records("a").getLast().has("late"))
        .isTrue();
    assertThat(warnings()).isEmpty();
    assertThat(run(null, select(old, "FULL_TABLE", "", "n")).records("a"))
        .containsExactly(json("{_id: 1, n: 1}"), json("{_id: 2, n: 1}"));
    assertThat(warnings()).singleElement().asString().contains("does not list stay out");
  }

  @ParameterizedTest
  @CsvSource({"n", "* !meta"})
  void aNestedReplicationKeyArrivesWithoutItsNeighbours(String patterns) {
    insert("a", "{_id: 1, n: 1, meta: {by: 1, last: {at: 7, ip: 1}}}");
    TapStream stream = select(discover(), "INCREMENTAL", "meta.last.at", patterns);
    Told told = run(null, stream);
    assertThat(told.records("a")).containsExactly(json("{_id: 1, n: 1, meta: {last: {at: 7}}}"));
    assertThat(told.bookmark(stream).path("replication_key_value").asString()).isEqualTo("7");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"{_id: 2, at: 1.5} | 0", "{_id: 2, at: \"1\"} | 1", "{_id: 2} | 1"})
  void warnsIfLaterRunsWillMissDocumentsByTheirReplicationKey(String second, int expected) {
    insert("a", "{_id: 1, at: 1}", second);
    run(null, select(discover(), "INCREMENTAL", "at", "*"));
    assertThat(warnings()).filteredOn(it -> it.contains("will miss documents")).hasSize(expected);
  }

  @Test
  void warnsOnceOfAChangedValueWithoutNestedNames() {
    String far = "{secret: {$date: {$numberLong: '300000000000000'}}}";
    insert("a", "{_id: 1, v: " + far + "}", "{_id: 2, v: " + far + "}");
    run(null, stream("a", TapStream.Method.FULL_TABLE));
    assertThat(warnings())
        .singleElement()
        .asString()
        .contains("field v: a date outside")
        .doesNotContain("secret");
  }

  @Test
  void warnsOfAKeyThatLooksLikeOneOfAnEarlierRun() {
    insert("a", "{_id: {$oid: '0000000000000000000000ff'}}");
    TapStream stream = stream("a", TapStream.Method.LOG_BASED);
    Told first = run(null, stream);
    assertThat(warnings()).isEmpty();
    insert("a", "{_id: '0000000000000000000000ff'}");
    assertThat(run(first.state(), stream).ids("a")).isEqualTo(first.ids("a"));
    assertThat(warnings())
        .singleElement()
        .asString()
        .contains("two documents can become one row")
        .doesNotContain("00ff");
  }
}
