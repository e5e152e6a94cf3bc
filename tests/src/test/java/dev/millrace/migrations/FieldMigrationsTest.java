package dev.millrace.migrations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.UpdateOneModel;
import dev.millrace.harness.Relay;
import dev.millrace.harness.RelayFixture;
import dev.millrace.migrations.Migration.Field;
import dev.millrace.migrations.Migration.Pace;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Patience;
import dev.millrace.testing.Repeats;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonNull;
import org.bson.BsonValue;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * Migrates fields between all types beside a running process, and demands MongoDB's answers from
 * SQL: at once, or after the verdict's command. tests/DESIGN.md has the steps.
 */
@GuardsData
class FieldMigrationsTest extends RelayFixture {
  private static final int DOCUMENTS = 80;
  private static final int ITEMS = 2;
  private static final int ROUNDS = Integer.getInteger("migrations.rounds", Repeats.of(1, 2, 4));
  private static final List<String> COLLECTIONS = List.of("orders", "accounts");
  private static final Pattern COMMAND = Pattern.compile("`millrace (tables upgrade [^`]+)`");
  private static final Pattern VIEW = Pattern.compile("view_\\w+");

  private final Map<Field, Kind> kinds = new LinkedHashMap<>();
  private final Set<Field> viewed = new HashSet<>();

  /** The fields whose type a command has chosen, so that it no longer changes by itself. */
  private final Set<Field> chosen = new HashSet<>();

  private Random random;
  private Database target;
  private Path file;
  private Relay relay;
  private boolean hasKilledARetype;

  static Stream<Arguments> trials() {
    int first = Integer.getInteger("migrations.seed", 1);
    return IntStream.range(
            first, first + Integer.getInteger("migrations.seeds", Repeats.of(1, 2, 20)))
        .boxed()
        .flatMap(seed -> Stream.of(Database.Product.values()).map(it -> Arguments.of(it, seed)))
        .filter(it -> it.get()[0].toString().matches(System.getProperty("migrations.only", ".*")));
  }

  @ParameterizedTest(name = "{0}, seed {1}")
  @MethodSource("trials")
  void queriesGetTheAnswersOfMongoDbAtOnceOrAfterTheCommandOfTheVerdict(
      Database.Product product, int seed) throws Exception {
    random = new Random(31L * seed + product.name().hashCode());
    target = keep(new Database(product, database, table()));
    keep(mongo().client().getDatabase(database)::drop);
    insertDocuments();
    start(seed % 2 == 1 ? "document: rest, " : "");
    createViews();

    List<Integer> distances = distances(product, seed);
    for (int round = 1; round <= ROUNDS; round++) {
      migrate(plan(distances, round == ROUNDS));
    }

    assertThat(hasKilledARetype).as("a kill has interrupted a retype").isTrue();
  }

  /**
   * A table has one field of each kind, so seven different distances give all 56 pairs. Two rounds
   * have them all, and so have the first rounds of both targets.
   */
  private static List<Integer> distances(Database.Product product, int seed) {
    List<Integer> distances = new ArrayList<>(List.of(1, 2, 3, 4, 5, 6, 7));
    Collections.shuffle(distances, new Random(seed));
    Collections.rotate(distances, product == Database.Product.POSTGRES ? 0 : Place.values().length);
    return distances;
  }

  private void insertDocuments() {
    for (Place place : Place.values()) {
      for (Kind kind : Kind.values()) {
        kinds.put(new Field(place, kind.field()), kind);
      }
    }
    for (String name : COLLECTIONS) {
      List<BsonDocument> documents = new ArrayList<>();
      for (int id = 0; id < DOCUMENTS; id++) {
        BsonArray items = new BsonArray();
        for (int item = 0; item < ITEMS; item++) {
          items.add(fields(id * ITEMS + item));
        }
        documents.add(
            fields(id)
                .append("_id", new BsonInt32(id))
                .append("items", items)
                .append("revision", new BsonInt32(0)));
      }
      collection(name).insertMany(documents);
    }
  }

  private BsonDocument fields(int seq) {
    BsonDocument fields = new BsonDocument("seq", new BsonInt32(seq));
    for (Kind kind : Kind.values()) {
      if (random.nextInt(10) > 0) {
        fields.append(kind.field(), valueOrNull(kind));
      }
    }
    return fields;
  }

  private BsonValue valueOrNull(Kind kind) {
    return random.nextInt(10) == 0 ? BsonNull.VALUE : kind.value(random);
  }

  private void start(String settings) {
    String pipeline =
        "{name: shop, source: {uri: '%s', database: %s}, %s, sink: {%s, %scollections: %s}}"
            .formatted(
                mongo().uri(), database, Patience.YAML, target.sink(), settings, Place.SETTINGS);
    file = file("shop", pipeline);
    relay = relay("shop", Map.of(), file.toString());
    relay.run();
    relay.until("well", true, () -> health().path("verdict").asString("").equals("well"));
  }

  private void createViews() throws SQLException {
    for (Field field : kinds.keySet()) {
      if (random.nextInt(5) == 0) {
        viewed.add(field);
        createView(field);
      }
    }
  }

  private void createView(Field field) throws SQLException {
    target.query(
        "CREATE VIEW %s AS SELECT seq, %s FROM %s"
            .formatted(field.view(), field.name(), field.place().table()));
  }

  private List<Migration> plan(List<Integer> distances, boolean isLast) {
    Map<Place, Integer> distanceIn = new EnumMap<>(Place.class);
    for (Place place : Place.values()) {
      Collections.rotate(distances, 1);
      distanceIn.put(place, distances.getFirst());
    }
    List<Migration> round = new ArrayList<>();
    kinds.forEach((field, kind) -> {
      int distance = distanceIn.get(field.place());
      Pace pace = random.nextBoolean() ? Pace.AT_ONCE : Pace.GRADUAL;
      boolean isUnfinished = isLast && random.nextInt(8) == 0;
      round.add(
          new Migration(field, kind, kind.plus(distance), isUnfinished ? Pace.UNFINISHED : pace));
    });
    round.forEach(it -> kinds.put(it.field(), it.to()));
    return round;
  }

  private void migrate(List<Migration> round) throws Exception {
    Map<Migration, String> mixedTypes = typesOf(having(round, it -> it.pace() != Pace.AT_ONCE));
    List<String> history = firstStates();

    write(round, 0);
    Map<Migration, Questions> early =
        questions(having(round, it -> it.pace() == Pace.AT_ONCE && followsByItself(it)));
    killDuringARetype(early);
    settle(relay);
    awaitAnswers(early);
    assertThat(typesOf(mixedTypes.keySet())).as("the types of mixed fields").isEqualTo(mixedTypes);

    write(round, 1);
    if (random.nextBoolean()) {
      relay.kill();
      relay.run();
    }
    Map<Migration, Questions> following = questions(having(round, this::followsByItself));
    killDuringARetype(following);
    settle(relay);
    awaitAnswers(following);
    followVerdicts(questions(round));

    assertThat(firstStates()).as("the first states in the history").isEqualTo(history);
    Said verified = run("verify");
    assertThat(verified.code()).as("%s", verified).isZero();
  }

  private static List<Migration> having(List<Migration> round, Predicate<Migration> test) {
    return round.stream().filter(test).toList();
  }

  private boolean followsByItself(Migration it) {
    return it.pace() != Pace.UNFINISHED
        && !viewed.contains(it.field())
        && !chosen.contains(it.field());
  }

  private Map<Migration, String> typesOf(Collection<Migration> migrations) throws SQLException {
    Map<Migration, String> types = new HashMap<>();
    for (Migration it : migrations) {
      types.put(it, target.columns(it.field().place().table()).get(it.field().name()));
    }
    return types;
  }

  /** The values of the snapshot, which no retype may change. */
  private List<String> firstStates() throws SQLException {
    List<String> values = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      values.addAll(
          target.query(
              "SELECT %s FROM accounts_history WHERE revision = 0 ORDER BY seq"
                  .formatted(kind.field())));
    }
    return values;
  }

  private void write(List<Migration> round, int step) {
    for (String name : COLLECTIONS) {
      List<UpdateOneModel<BsonDocument>> updates = new ArrayList<>();
      for (int id = 0; id < DOCUMENTS; id++) {
        BsonDocument set = new BsonDocument("revision", new BsonInt32(step + 1));
        for (Migration it : round) {
          if (it.field().place().collection().equals(name) && it.changes(id, step)) {
            pathsOf(it.field()).forEach(path -> set.append(path, valueOrNull(it.to())));
          }
        }
        updates.add(new UpdateOneModel<>(Filters.eq(id), new BsonDocument("$set", set)));
      }
      collection(name).bulkWrite(updates);
    }
  }

  private static Stream<String> pathsOf(Field field) {
    return field.place().isChild()
        ? IntStream.range(0, ITEMS).mapToObj(item -> "items.%d.%s".formatted(item, field.name()))
        : Stream.of(field.name());
  }

  /** Once in a trial. A retype can end just before the kill, so this tries again with the next. */
  private void killDuringARetype(Map<Migration, Questions> following) throws SQLException {
    while (!hasKilledARetype) {
      await()
          .pollInSameThread()
          .pollInterval(Duration.ofMillis(10))
          .until(() -> hasSecondColumn() || areAllRight(following));
      if (areAllRight(following)) {
        return;
      }
      relay.kill();
      hasKilledARetype = hasSecondColumn();
      relay.run();
    }
  }

  private boolean areAllRight(Map<Migration, Questions> all) {
    return all.entrySet().stream().allMatch(it -> wrong(it.getKey(), it.getValue()).isEmpty());
  }

  private boolean hasSecondColumn() throws SQLException {
    for (Place place : Place.values()) {
      if (target.columns(place.table()).keySet().stream()
          .anyMatch(it -> it.startsWith("millrace_retyped_"))) {
        return true;
      }
    }
    return false;
  }

  private Map<Migration, Questions> questions(List<Migration> migrations) {
    Map<Migration, Questions> all = new LinkedHashMap<>();
    for (Migration it : migrations) {
      Optional<Kind> kind = it.pace() == Pace.UNFINISHED ? Optional.empty() : Optional.of(it.to());
      MongoCollection<BsonDocument> documents = collection(it.field().place().collection());
      all.put(it, Questions.about(it.field(), kind, documents, target.product()));
    }
    return all;
  }

  /** Asks the table, its view and the current states of its history. */
  private Optional<String> wrong(Migration migration, Questions questions) {
    Field field = migration.field();
    Optional<String> wrong =
        questions.firstWrong(
            target, viewed.contains(field) ? field.view() : field.place().table(), field.name());
    if (wrong.isEmpty() && field.place().hasHistory()) {
      wrong =
          questions.firstWrong(
              target,
              "(SELECT * FROM accounts_history WHERE valid_to IS NULL) AS current_states",
              newestInHistory(field));
    }
    return wrong.map(it -> migration + ": " + it);
  }

  private String newestInHistory(Field field) {
    try {
      return target.columns("accounts_history").keySet().stream()
          .filter(it -> it.startsWith(field.name()))
          .max(Comparator.naturalOrder())
          .orElseThrow();
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private List<String> wrong(Map<Migration, Questions> all) {
    return all.entrySet().stream()
        .flatMap(it -> wrong(it.getKey(), it.getValue()).stream())
        .toList();
  }

  private void awaitAnswers(Map<Migration, Questions> all) {
    all.forEach((migration, questions) ->
        await()
            .pollInSameThread()
            .pollDelay(Duration.ZERO)
            .pollInterval(Duration.ofMillis(200))
            .untilAsserted(
                () -> assertThat(wrong(migration, questions)).as("%s", health()).isEmpty()));
  }

  private JsonNode health() {
    return relay.pipeline(0).path("health");
  }

  /** Runs the command of each verdict, until the verdict is well and all answers are right. */
  private void followVerdicts(Map<Migration, Questions> all) throws SQLException {
    Map<Migration, Questions> open = new LinkedHashMap<>(all);
    open.keySet().removeIf(this::followsByItself);
    for (Optional<Advice> advice = awaitVerdict(open);
        advice.isPresent();
        advice = awaitVerdict(open)) {
      Migration named = advice.get().migration();
      follow(advice.get().command(), named);
      chosen.add(named.field());
      assertThat(wrong(named, open.remove(named))).isEmpty();
    }
    assertThat(wrong(all)).isEmpty();
  }

  private record Advice(Migration migration, String command) {}

  /** Returns empty if the verdict is well, and rightly so. */
  private Optional<Advice> awaitVerdict(Map<Migration, Questions> open) {
    AtomicReference<Optional<Advice>> found = new AtomicReference<>();
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(200))
        .untilAsserted(() -> {
          JsonNode health = health();
          found.set(adviceIn(health, open.keySet()));
          if (found.get().isEmpty()) {
            assertThat(health.path("verdict").asString("")).as("%s", health).isEqualTo("well");
            assertThat(wrong(open)).as("wrong answers without a verdict").isEmpty();
          }
        });
    return found.get();
  }

  private Optional<Advice> adviceIn(JsonNode health, Set<Migration> open) {
    return commandIn(health.path("advice").asString(""))
        .flatMap(command ->
            open.stream()
                .filter(it -> command.endsWith(" %s.%s".formatted(database, it.field().path())))
                .findFirst()
                .map(it -> new Advice(it, command)));
  }

  private static Optional<String> commandIn(String text) {
    Matcher command = COMMAND.matcher(text);
    return command.find() ? Optional.of(command.group(1).replace("'", "")) : Optional.empty();
  }

  /** Does only what the messages advise. */
  private void follow(String advised, Migration migration) throws SQLException {
    String command = advised;
    Said dryRun = run(command + " --dry-run");
    if (migration.pace() == Pace.UNFINISHED && dryRun.err().contains("do not agree")) {
      command = commandIn(dryRun.err()).orElseThrow().replaceFirst(" -f .*", "");
      dryRun = run(command + " --dry-run");
    }
    Matcher view = VIEW.matcher(dryRun.err());
    boolean hasView = view.find();
    if (hasView) {
      assertThat(view.group()).isEqualTo(migration.field().view());
      target.query("DROP VIEW " + view.group());
    } else {
      assertThat(dryRun.code()).as("%s: %s", migration, dryRun).isZero();
    }
    Said done = run(command);
    assertThat(done.code()).as("%s: %s", migration, done).isZero();
    if (hasView) {
      createView(migration.field());
    }
  }

  private Said run(String command) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.addAll(List.of("-f", file.toString()));
    return millrace(Map.of(), words.toArray(String[]::new));
  }
}
