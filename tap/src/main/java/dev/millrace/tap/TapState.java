package dev.millrace.tap;

import dev.millrace.config.ConfigProblem;
import dev.millrace.internal.log.Warning;
import dev.millrace.json.JsonBuffer;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Format;
import dev.millrace.model.Position;
import dev.millrace.tap.singer.DistinctNames;
import dev.millrace.tap.singer.SingerColumns;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bson.BSONException;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.bson.json.JsonParseException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The Singer state that a run resumes from: {@code {"bookmarks": {"db-collection": {…}},
 * "currently_syncing": …}}. The format is that of tap-mongodb, plus a resume token. Unknown keys
 * are preserved.
 */
public final class TapState {
  private static final String METHOD = "last_replication_method";
  private static final String KEY_NAME = "replication_key_name";
  private static final String KEY_VALUE = "replication_key_value";
  private static final String KEY_TYPE = "replication_key_type";
  private static final String VERSION = "version";
  private static final String COMPLETE = "initial_full_table_complete";
  private static final String MAX_ID = "max_id_value";
  private static final String MAX_ID_TYPE = "max_id_type";
  private static final String LAST_ID = "last_id_fetched";
  private static final String LAST_ID_TYPE = "last_id_fetched_type";
  private static final String TIME = "oplog_ts_time";
  private static final String INCREMENT = "oplog_ts_inc";
  private static final String TOKEN = "resume_token";
  private static final String SCOPE = "resume_scope";
  private static final String DEPLOYMENT = "resume_deployment";

  private static final String STREAM_NAME = "stream_name";

  /** This key and the next three are used only for streams with described fields. */
  private static final String TYPES = "column_types";

  private static final String NAMES = "column_names";
  private static final String FURTHER = "further_columns";
  private static final String OUTDATED = "columns_changed";

  /** This key is used only with a {@link DeclaredSchema}. */
  private static final String FOUND = "found_fields";

  /** Has every key above, so that no value of an older bookmark survives a merge. */
  private static final MergeableBookmark MERGEABLE =
      new MergeableBookmark(
          Stream.of(
                  List.of(METHOD, VERSION, COMPLETE, KEY_NAME, KEY_VALUE, KEY_TYPE),
                  List.of(MAX_ID, MAX_ID_TYPE, LAST_ID, LAST_ID_TYPE),
                  List.of(TIME, INCREMENT, SCOPE, DEPLOYMENT, STREAM_NAME, OUTDATED))
              .flatMap(List::stream)
              .toList(),
          List.of(TOKEN, TYPES, NAMES, FURTHER, FOUND));

  /** Keys under which orchestrators and targets nest the state. */
  private static final List<String> WRAPPERS = List.of("singer_state", "value", "state");

  /** Keys of Meltano's state. Later ones come from more recent runs. */
  private static final List<String> PARTS =
      List.of("completed", "completed_state", "partial", "partial_state");

  private final ObjectNode root;
  private final ObjectNode bookmarks;

  /** The ids of the streams whose bookmarks this run has changed. */
  private final Set<String> begun = new HashSet<>();

  /** The ids of the bookmarks that lack Millrace's keys, and so may be from tap-mongodb. */
  private final Set<String> ofTapMongodb = new HashSet<>();

  /** The resume position of a LOG_BASED stream. */
  record LogPosition(long time, @Nullable Position token, String scope, String deployment) {}

  /**
   * @param state an empty object, the state of an earlier run, or a whole STATE message
   */
  public TapState(JsonNode state) {
    this.root =
        value(state) instanceof ObjectNode object
            ? object.deepCopy()
            : JsonMapper.shared().createObjectNode();
    Format.demand("the tap's state", root.path("format").asInt(Format.FIRST), Format.FIRST);
    this.bookmarks =
        root.path("bookmarks") instanceof ObjectNode there ? there : root.putObject("bookmarks");
    bookmarks.forEachEntry((id, it) -> {
      if (it.has(VERSION) && !it.has(STREAM_NAME) && !it.has(DEPLOYMENT)) {
        ofTapMongodb.add(id);
      }
    });
    bookmarks
        .valueStream()
        .filter(JsonNode::isObject)
        .forEach(it -> MERGEABLE.restore((ObjectNode) it));
  }

  /** Returns the state without the wrappers of orchestrators and targets. */
  private static JsonNode value(JsonNode state) {
    if (!state.isObject() || state.has("bookmarks")) {
      return state;
    }
    for (String wrapper : WRAPPERS) {
      if (state.path(wrapper).isObject()) {
        return value(state.path(wrapper));
      }
    }
    if (PARTS.stream().noneMatch(state::has)) {
      return state;
    }
    ObjectNode merged = JsonMapper.shared().createObjectNode();
    PARTS.stream()
        .map(part -> value(state.path(part)))
        .filter(JsonNode::isObject)
        .forEach(part -> merge(part, merged));
    return merged;
  }

  /** Merges each bookmark separately, because a partial state has only those of one run. */
  private static void merge(JsonNode from, ObjectNode into) {
    from.properties()
        .forEach(field -> {
          if (field.getKey().equals("bookmarks")
              && field.getValue() instanceof ObjectNode newer
              && into.path("bookmarks") instanceof ObjectNode older) {
            newer
                .properties()
                .forEach(bookmark -> older.set(bookmark.getKey(), bookmark.getValue()));
          } else {
            into.set(field.getKey(), field.getValue().deepCopy());
          }
        });
  }

  /** Validates a state file, and returns all its errors. */
  public static List<ConfigProblem> problems(JsonNode state) {
    List<ConfigProblem> problems = new ArrayList<>();
    if (!value(state).isObject()) {
      problems.add(
          new ConfigProblem(
              "state", "no JSON object", "the last STATE message that the tap wrote"));
    }
    JsonNode found = value(state).path("bookmarks");
    boolean isOther =
        found.isMissingNode()
            && value(state).propertyNames().stream()
                .anyMatch(name -> !name.equals("currently_syncing") && !name.equals("format"));
    if (isOther) {
      problems.add(
          new ConfigProblem("bookmarks", "nothing", "the state that an earlier run wrote"));
    }
    demand("bookmarks", found, found.isObject(), "a JSON object", problems);
    OtherTaps.inBookmarks(found).ifPresent(problems::add);
    for (String id : found.propertyNames()) {
      JsonNode bookmark = found.path(id);
      String at = "bookmarks." + id;
      demand(at, bookmark, bookmark.isObject(), "a JSON object", problems);
      for (String key : List.of(VERSION, TIME, INCREMENT)) {
        JsonNode number = bookmark.path(key);
        boolean isWhole = number.isNumber() && number.canConvertToLong();
        demand(at + "." + key, number, isWhole, "a whole number", problems);
      }
      for (String key : List.of(MAX_ID, LAST_ID, KEY_VALUE)) {
        JsonNode text = bookmark.path(key);
        demand(at + "." + key, text, text.isValueNode(), "a string", problems);
      }
    }
    return problems;
  }

  /** Adds an error if a value is present and invalid. Every value may be missing. */
  private static void demand(
      String key, JsonNode found, boolean isValid, String expected, List<ConfigProblem> problems) {
    if (!isValid && !found.isMissingNode() && !found.isNull()) {
      problems.add(new ConfigProblem(key, found.toString(), expected));
    }
  }

  /** Sorts streams for reading: first the interrupted one, then new ones, then the others. */
  List<TapStream> inOrder(List<TapStream> streams) {
    String interrupted = root.path("currently_syncing").asString("");
    List<TapStream> order = new ArrayList<>();
    streams.stream().filter(it -> it.id().equals(interrupted)).forEach(order::add);
    streams.stream().filter(it -> !order.contains(it) && !has(it)).forEach(order::add);
    streams.stream().filter(it -> !order.contains(it)).forEach(order::add);
    return order;
  }

  boolean has(TapStream stream) {
    return !bookmarks.path(stream.id()).isEmpty();
  }

  private ObjectNode of(TapStream stream) {
    return bookmarks.path(stream.id()) instanceof ObjectNode there
        ? there
        : bookmarks.putObject(stream.id());
  }

  void syncing(@Nullable TapStream stream) {
    if (stream == null) {
      root.putNull("currently_syncing");
    } else {
      root.put("currently_syncing", stream.id());
    }
  }

  /**
   * Resets the stream's bookmark if its replication method, its key or its name has changed.
   *
   * @return the reason for the reset, if there was one
   */
  Optional<String> begin(TapStream stream) {
    begun.add(stream.id());
    ObjectNode bookmark = of(stream);
    String method = stream.method().name();
    String before = bookmark.path(METHOD).asString("");
    String key = stream.replicationKey().orElse("");
    String keyBefore = bookmark.path(KEY_NAME).asString("");
    Optional<String> why = Optional.empty();
    if (!before.isEmpty() && !before.equals(method)) {
      why = Optional.of("its replication method changed from " + before + " to " + method);
    } else if (stream.method() == TapStream.Method.INCREMENTAL
        && !keyBefore.isEmpty()
        && !keyBefore.equals(key)) {
      why = Optional.of("its replication key changed from " + keyBefore + " to " + key);
    }
    if (why.isPresent()) {
      bookmark.retain(STREAM_NAME, TYPES, NAMES, FURTHER, FOUND);
    }
    String nameBefore = bookmark.path(STREAM_NAME).asString(stream.name());
    if (!nameBefore.equals(stream.name())) {
      Warning.of(
              "MR-TAP-RENAMED",
              "{stream}: the table {table} gets no more changes, because the stream is named {name}",
              stream.id(),
              nameBefore,
              stream.name())
          .advice(
              "To keep that table, correct {} in the config, or `stream` in the catalog",
              TapConfigReader.DATABASE_IN_NAMES)
          .about(stream.namespace())
          .log(TapState.class);
      why = Optional.of("its name has changed");
      // The user may have renamed the table too, so its version and its columns still count.
      bookmark.retain(VERSION, TYPES, NAMES, FURTHER, FOUND);
    }
    bookmark.put(METHOD, method).put(STREAM_NAME, stream.name());
    if (stream.method() == TapStream.Method.INCREMENTAL) {
      bookmark.put(KEY_NAME, key);
    }
    return why;
  }

  boolean isOfTapMongodb(TapStream stream) {
    return ofTapMongodb.contains(stream.id());
  }

  /** Records the name that tap-mongodb has given the stream, if the bookmark is from that tap. */
  void assumeNameWithoutDatabase(TapStream stream) {
    if (isOfTapMongodb(stream)) {
      of(stream)
          .put(STREAM_NAME, stream.name().substring(stream.namespace().database().length() + 1));
    }
  }

  /** The version of the target's rows; empty before the first. */
  Optional<Long> version(TapStream stream) {
    JsonNode version = of(stream).path(VERSION);
    return version.isNumber() ? Optional.of(version.asLong()) : Optional.empty();
  }

  void version(TapStream stream, long version) {
    of(stream).put(VERSION, version);
  }

  boolean isComplete(TapStream stream) {
    return of(stream).path(COMPLETE).asBoolean(false);
  }

  /** Whether {@link #incomplete} was called last. tap-mongodb marks no INCREMENTAL stream. */
  boolean isMarkedIncomplete(TapStream stream) {
    return !of(stream).path(COMPLETE).asBoolean(true);
  }

  /** Marks the stream for a new snapshot. The target keeps its rows until that completes. */
  void incomplete(TapStream stream) {
    of(stream).put(COMPLETE, false).remove(List.of(TIME, INCREMENT, TOKEN, SCOPE, DEPLOYMENT));
    forgetIds(stream);
  }

  Optional<BsonValue> maxId(TapStream stream) {
    return value(stream, MAX_ID, MAX_ID_TYPE);
  }

  void maxId(TapStream stream, BsonValue id) {
    put(stream, id, MAX_ID, MAX_ID_TYPE);
  }

  Optional<BsonValue> lastId(TapStream stream) {
    return value(stream, LAST_ID, LAST_ID_TYPE);
  }

  void lastId(TapStream stream, BsonValue id) {
    put(stream, id, LAST_ID, LAST_ID_TYPE);
  }

  void complete(TapStream stream) {
    forgetIds(stream);
    of(stream).put(COMPLETE, true);
  }

  /** Makes the next read start at the first document. */
  void forgetIds(TapStream stream) {
    of(stream).remove(List.of(MAX_ID, MAX_ID_TYPE, LAST_ID, LAST_ID_TYPE));
  }

  Optional<BsonValue> keyValue(TapStream stream) {
    return value(stream, KEY_VALUE, KEY_TYPE);
  }

  void keyValue(TapStream stream, BsonValue value) {
    put(stream, value, KEY_VALUE, KEY_TYPE);
  }

  /** Returns the stream's resume position; empty before its first snapshot. */
  Optional<LogPosition> place(TapStream stream) {
    ObjectNode bookmark = of(stream);
    JsonNode seconds = bookmark.path(TIME);
    if (!seconds.isNumber()) {
      return Optional.empty();
    }
    long time =
        new BsonTimestamp((int) seconds.asLong(), (int) bookmark.path(INCREMENT).asLong(0))
            .getValue();
    return Optional.of(
        new LogPosition(
            time,
            token(bookmark),
            bookmark.path(SCOPE).asString(""),
            bookmark.path(DEPLOYMENT).asString("")));
  }

  /**
   * Returns null if the token is invalid or does not match the bookmark's time, as after a run of
   * another tap.
   */
  private static @Nullable Position token(ObjectNode bookmark) {
    if (!bookmark.path(TOKEN).isObject()) {
      return null;
    }
    Position token;
    try {
      token = Position.of(BsonDocument.parse(bookmark.path(TOKEN).toString()));
    } catch (IllegalArgumentException | JsonParseException | BSONException e) {
      return null;
    }
    BsonTimestamp time = new BsonTimestamp(token.clusterTime());
    boolean same =
        Integer.toUnsignedLong(time.getTime()) == bookmark.path(TIME).asLong()
            && Integer.toUnsignedLong(time.getInc()) == bookmark.path(INCREMENT).asLong();
    return same ? token : null;
  }

  void place(TapStream stream, LogPosition place) {
    ObjectNode bookmark = of(stream);
    bookmark.put(TIME, ClusterTime.seconds(place.time()));
    bookmark.put(INCREMENT, place.time() & 0xFFFF_FFFFL);
    Position token = place.token();
    if (token == null) {
      bookmark.remove(TOKEN);
      bookmark.remove(SCOPE);
    } else {
      bookmark.set(TOKEN, JsonMapper.shared().readTree(token.token().toJson()));
      bookmark.put(SCOPE, place.scope());
    }
    bookmark.put(DEPLOYMENT, place.deployment());
  }

  private Optional<BsonValue> value(TapStream stream, String key, String typeKey) {
    ObjectNode bookmark = of(stream);
    JsonNode text = bookmark.path(key);
    if (text.isMissingNode() || text.isNull()) {
      return Optional.empty();
    }
    String type = bookmark.path(typeKey).asString("");
    return Optional.of(
        new BookmarkValue(text.asString(), type).toValue("bookmarks." + stream.id() + "." + key));
  }

  private void put(TapStream stream, BsonValue value, String key, String typeKey) {
    BookmarkValue kept = BookmarkValue.of(value);
    of(stream).put(key, kept.text()).put(typeKey, kept.type());
  }

  /**
   * Gives distinct names to streams with described fields. Hyphens and dots are replaced, because
   * targets read them as the end of a schema name. A name stays if the target already uses it or
   * the user chose it in the catalog.
   */
  List<TapStream> named(List<TapStream> streams) {
    DistinctNames names = new DistinctNames();
    streams.stream().flatMap(stream -> knownName(stream).stream()).forEach(names::keep);
    streams.stream()
        .filter(it -> !it.fields().described())
        .map(TapStream::name)
        .forEach(names::keep);
    return streams.stream()
        .map(stream ->
            stream.fields().described()
                ? stream.called(knownName(stream).orElseGet(() -> names.of(cleanName(stream))))
                : stream)
        .toList();
  }

  private static String cleanName(TapStream stream) {
    boolean isOfCollection = stream.name().endsWith(stream.namespace().collection());
    return isOfCollection ? stream.name().replaceAll("[-.]", "_") : stream.name();
  }

  /** Returns the name under which earlier runs emitted the stream. */
  private Optional<String> knownName(TapStream stream) {
    JsonNode bookmark = bookmarks.path(stream.id());
    String kept = bookmark.path(STREAM_NAME).asString("");
    // The stored name is obsolete if the user has changed the name in the catalog.
    if (kept.matches(Pattern.quote(cleanName(stream)) + "(_\\d+)?")) {
      return Optional.of(kept);
    }
    return bookmark.has(VERSION) ? Optional.of(stream.name()) : Optional.empty();
  }

  /** Whether the types of its fields are known; see {@link #columns(TapStream, SingerColumns)}. */
  boolean hasColumns(TapStream stream) {
    return bookmarks.path(stream.id()).path(TYPES).isObject();
  }

  /** Whether an earlier run has emitted the stream. A user's own bookmark has no version. */
  boolean wasEmitted(TapStream stream) {
    return bookmarks.path(stream.id()).has(VERSION);
  }

  /** The columns that earlier runs described, with the types that the catalog declares. */
  SingerColumns columns(TapStream stream) {
    ObjectNode bookmark = of(stream);
    // A version without column types comes from a release that did not store them.
    SingerColumns columns = new SingerColumns(bookmark.has(VERSION) && !hasColumns(stream));
    Map<String, SingerColumns.Type> declared = stream.fields().declared();
    bookmark
        .path(TYPES)
        .properties()
        .forEach(field -> {
          String name = field.getKey();
          SingerColumns.Type type =
              SingerColumns.Type.of(field.getValue().asString("")).orElse(SingerColumns.Type.TEXT);
          if (stream.delivers(name)) {
            columns.restore(
                name,
                bookmark.path(NAMES).path(name).asString(name),
                type.orDeclared(declared.get(name)));
          }
        });
    bookmark
        .path(FURTHER)
        .forEachEntry((field, name) -> columns.restoreFurther(field, name.asString()));
    declared.forEach((name, type) -> {
      if (stream.delivers(name)) {
        columns.declare(name, type);
      }
    });
    return columns;
  }

  /** Stores the names and types of the columns that the target has received. */
  void columns(TapStream stream, SingerColumns columns) {
    ObjectNode bookmark = of(stream);
    ObjectNode types = bookmark.putObject(TYPES);
    ObjectNode names = JsonMapper.shared().createObjectNode();
    for (SingerColumns.Column column : columns.all()) {
      types.put(column.field(), column.type().word());
      if (!column.name().equals(column.field())) {
        names.put(column.field(), column.name());
      }
    }
    setUnlessEmpty(bookmark, NAMES, names);
    setUnlessEmpty(bookmark, FURTHER, JsonMapper.shared().valueToTree(columns.furtherNames()));
  }

  private static void setUnlessEmpty(ObjectNode bookmark, String key, JsonNode value) {
    if (value.isEmpty()) {
      bookmark.remove(key);
    } else {
      bookmark.set(key, value);
    }
  }

  /** Returns empty if no run has stored them. */
  Optional<FoundFields> foundFields(TapStream stream) {
    return Optional.of(of(stream).path(FOUND))
        .filter(JsonNode::isObject)
        .map(it -> new FoundFields(stream, it));
  }

  void foundFields(TapStream stream, FoundFields fields) {
    of(stream).set(FOUND, fields.toJson());
  }

  /** Records that a column changed its type, so the target may have lost its values. */
  void outdated(TapStream stream) {
    of(stream).put(OUTDATED, true);
  }

  boolean isOutdated(TapStream stream) {
    return of(stream).path(OUTDATED).asBoolean(false);
  }

  /** Resets the stream's progress if a column changed its type, and returns whether it did. */
  boolean startAgainIfOutdated(TapStream stream) {
    if (!isOutdated(stream)) {
      return false;
    }
    of(stream).remove(List.of(OUTDATED, KEY_VALUE, KEY_TYPE));
    forgetIds(stream);
    return true;
  }

  /** Appends the state as one JSON object. */
  void write(JsonBuffer out) {
    ObjectNode written = root.objectNode().setAll(root);
    ObjectNode all = written.putObject("bookmarks").setAll(bookmarks);
    begun.forEach(id -> all.set(id, MERGEABLE.written(bookmarks.withObjectProperty(id))));
    out.raw(JsonMapper.shared().writeValueAsBytes(written));
  }

  @Override
  public String toString() {
    return root.toString();
  }
}
