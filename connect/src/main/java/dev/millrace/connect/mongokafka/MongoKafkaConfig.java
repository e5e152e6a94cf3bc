package dev.millrace.connect.mongokafka;

import com.mongodb.ConnectionString;
import dev.millrace.connect.changeover.EventMatch;
import dev.millrace.connect.changeover.InvalidKeyException;
import dev.millrace.connect.changeover.JsonText;
import dev.millrace.connect.changeover.KnownKeys;
import dev.millrace.connect.changeover.SnapshotSelection;
import dev.millrace.connect.changeover.Stages;
import dev.millrace.connect.changeover.Values;
import dev.millrace.connect.mongokafka.MongoKafkaFormat.Contents;
import dev.millrace.connect.offsets.OffsetName;
import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.options.EventRules;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import java.net.URI;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.bson.json.JsonParseException;

/** Reads the configuration of MongoDB's own source connector. */
public final class MongoKafkaConfig {
  static final String URI = "connection.uri";
  private static final String DATABASE = "database";
  private static final String COLLECTION = "collection";
  private static final String PIPELINE = "pipeline";
  private static final String BATCH_SIZE = "batch.size";
  private static final String DOCUMENTS_ONLY = "publish.full.document.only";
  private static final String TOMBSTONES = "publish.full.document.only.tombstone.on.delete";
  private static final String FULL_DOCUMENT = "change.stream.full.document";
  private static final String BEFORE = "change.stream.full.document.before.change";
  private static final String DOCUMENT_KEY = "change.stream.document.key.as.key";
  private static final String TOPIC_PREFIX = "topic.prefix";
  private static final String TOPIC_SUFFIX = "topic.suffix";
  private static final String TOPIC_SEPARATOR = "topic.separator";
  private static final String TOPIC_MAP = "topic.namespace.map";
  private static final String KEY_FORMAT = "output.format.key";
  private static final String VALUE_FORMAT = "output.format.value";
  private static final String KEY_SCHEMA = "output.schema.key";
  private static final String VALUE_SCHEMA = "output.schema.value";
  private static final String INFER = "output.schema.infer.value";
  private static final String FORMATTER = "output.json.formatter";
  private static final String START = "startup.mode";
  private static final String START_TIME = "startup.mode.timestamp.start.at.operation.time";
  private static final String COPY_PIPELINE = "startup.mode.copy.existing.pipeline";
  private static final String COPY_NAMES = "startup.mode.copy.existing.namespace.regex";
  private static final String OLD_COPY_NAMES = "copy.existing.namespace.regex";
  private static final String OLD_COPY = "copy.existing";
  private static final String OLD_COPY_PIPELINE = "copy.existing.pipeline";
  private static final String HEARTBEAT = "heartbeat.interval.ms";
  private static final String HEARTBEAT_TOPIC = "heartbeat.topic.name";
  private static final String OFFSET_NAME = "offset.partition.name";

  private static final String FORMATTERS = "com.mongodb.kafka.connect.source.json.formatter.";
  private static final Map<String, JsonText> JSON_BY_FORMATTER =
      Map.of(
          FORMATTERS + "DefaultJson", JsonText.STRICT,
          FORMATTERS + "ExtendedJson", JsonText.EXTENDED,
          FORMATTERS + "SimplifiedJson", JsonText.SIMPLIFIED);

  private static final String WHY_NO_SIZES = "Millrace chooses sizes and waits by itself";
  private static final String WHY_NO_COPY_SETTINGS =
      "Millrace reads snapshots in ranges, and chooses their number by itself";
  private static final String WHY_NO_SKIPPING =
      "Millrace never skips a change. The task stops at a record that it cannot write";

  private static final KnownKeys KEYS = keys();

  private MongoKafkaConfig() {}

  public static ConfigDef definition() {
    return KEYS.definition();
  }

  /** Whether MongoDB's connector has this key. */
  static boolean knows(String name) {
    return KEYS.knows(name);
  }

  /**
   * Translates the configuration of MongoDB's connector.
   *
   * @throws ConfigException with advice, if a setting is invalid or unsupported
   */
  public static CapturePlan of(Map<String, String> config) {
    Values values = new Values(KEYS.read(config));
    boolean snapshot = startMode(values).equals("copy_existing");
    MongoKafkaEvents events = events(values);
    return new CapturePlan(
            source(values, events, snapshot),
            snapshot,
            startFrom(values),
            format(values, events),
            new CapturePlan.Heartbeat(
                values.text(HEARTBEAT_TOPIC),
                values.number(HEARTBEAT),
                withConverters(values, config)),
            Optional.of(
                new MongoKafkaOffset(
                    new OffsetName(partition(values), values.text(OFFSET_NAME).isEmpty()))))
        .withLoadOf(config);
  }

  private static MongoKafkaEvents events(Values values) {
    Stages pipeline = values.parsed(PIPELINE, Stages::new);
    if (!pipeline.keeps("ns.db") || !pipeline.keeps("ns.coll")) {
      throw new InvalidKeyException(
          PIPELINE,
          "`%s` changes or removes `ns`, which names the topic of a record. Keep `ns`, and choose topics with `%s`."
              .formatted(PIPELINE, TOPIC_MAP));
    }
    return new MongoKafkaEvents(
        EventMatch.of(pipeline),
        pipeline,
        values.parsed(
            setOrElse(values, COPY_PIPELINE, OLD_COPY_PIPELINE),
            text -> new Stages(text).before(pipeline)),
        snapshotSelection(values),
        !values.text(COLLECTION).isEmpty());
  }

  private static SnapshotSelection snapshotSelection(Values values) {
    String key = setOrElse(values, COPY_NAMES, OLD_COPY_NAMES);
    Predicate<String> names = values.parsed(key, text -> Pattern.compile(text).asPredicate());
    return new SnapshotSelection(key, name -> names.test(name.toString()));
  }

  private static String setOrElse(Values values, String key, String olderKey) {
    return values.text(key).isEmpty() ? olderKey : key;
  }

  /**
   * Assumes {@code ByteArrayConverter} for BSON output if no converter is set. A connector cannot
   * see the worker's default converters, but they must accept bytes in this case.
   */
  private static Map<String, String> withConverters(Values values, Map<String, String> config) {
    Map<String, String> with = new HashMap<>(config);
    Map.of(KEY_FORMAT, "key.converter", VALUE_FORMAT, "value.converter")
        .forEach((format, converter) -> {
          if (values.text(format).equalsIgnoreCase("bson")) {
            with.putIfAbsent(converter, "ByteArrayConverter");
          }
        });
    return with;
  }

  private static String startMode(Values values) {
    String mode = values.text(START);
    return !mode.isEmpty() ? mode : values.is(OLD_COPY) ? "copy_existing" : "latest";
  }

  private static StartFrom startFrom(Values values) {
    return startMode(values).equals("timestamp") && !values.text(START_TIME).isEmpty()
        ? new StartFrom.At(values.parsed(START_TIME, MongoKafkaConfig::time))
        : new StartFrom.Now();
  }

  /** Parses a time given as seconds since 1970, ISO 8601, or Extended JSON. */
  private static BsonTimestamp time(String text) {
    if (text.matches("\\d+")) {
      return new BsonTimestamp(Integer.parseInt(text), 0);
    }
    try {
      return text.startsWith("{")
          ? BsonDocument.parse("{t: " + text + "}").getTimestamp("t")
          : new BsonTimestamp(Math.toIntExact(Instant.parse(text).getEpochSecond()), 0);
    } catch (DateTimeParseException | JsonParseException e) {
      throw new IllegalArgumentException("write it as 2026-01-31T12:00:00Z", e);
    }
  }

  private static MongoSourceOptions source(
      Values values, MongoKafkaEvents events, boolean snapshot) {
    return new MongoSourceOptions(
        values.uri(URI),
        scope(values, events.match()),
        Subset.ALL,
        EnumSet.allOf(Operation.class),
        fullDocument(values),
        switch (values.text(BEFORE).toLowerCase(Locale.ROOT)) {
          case "whenavailable" -> PreImage.WHEN_AVAILABLE;
          case "required" -> PreImage.REQUIRED;
          default -> PreImage.OFF;
        },
        Math.toIntExact(values.number(BATCH_SIZE)),
        PrivateFields.NONE,
        rules(values, events, snapshot));
  }

  private static Scope scope(Values values, EventMatch match) {
    String database = values.text(DATABASE);
    String collection = values.text(COLLECTION);
    if (database.isEmpty()) {
      if (!collection.isEmpty()) {
        throw new InvalidKeyException(
            DATABASE, "`%s` is %s. Set `%s` as well".formatted(COLLECTION, collection, DATABASE));
      }
      return new Scope(
          null, match.collections().stream().map(name -> "*." + name).toList(), Set.of());
    }
    List<String> names = collection.isEmpty() ? match.collections() : List.of(collection);
    return new Scope(database, names, Set.of());
  }

  private static FullDocument fullDocument(Values values) {
    if (values.is(DOCUMENTS_ONLY)) {
      return FullDocument.LOOKUP;
    }
    return switch (values.text(FULL_DOCUMENT).toLowerCase(Locale.ROOT)) {
      case "updatelookup" -> FullDocument.LOOKUP;
      case "whenavailable" -> FullDocument.POST_IMAGE_WHEN_AVAILABLE;
      case "required" -> FullDocument.POST_IMAGE;
      default -> FullDocument.DELTA;
    };
  }

  private static EventRules rules(Values values, MongoKafkaEvents events, boolean snapshot) {
    EventMatch match = events.match();
    // Plain documents flow during the snapshot, so their events take the place of its rows. MongoDB
    // must therefore leave out the operations that get no record.
    BsonDocument query =
        snapshot && values.is(DOCUMENTS_ONLY) ? match.eventsOfOperations() : match.events();
    BsonDocument copied = snapshot ? events.ofSnapshots().query() : new BsonDocument();
    // Set keepsDeletes: deliver the delete event of a document that has only moved to another
    // shard. That is safe, because a record's key includes the shard key, so the delete affects
    // only the document's previous key.
    if (!snapshot
        || (values.text(PIPELINE).isEmpty() && values.text(events.snapshots().key()).isEmpty())) {
      return new EventRules(query, copied, true, true);
    }
    Function<Namespace, BsonDocument> inserts = values.parsed(PIPELINE, text -> match.inserts());
    return new EventRules(query, copied, true, true, events.snapshots().limit(inserts));
  }

  private static MongoKafkaFormat format(Values values, MongoKafkaEvents events) {
    JsonText text = Objects.requireNonNull(JSON_BY_FORMATTER.get(values.text(FORMATTER)));
    Contents contents =
        !values.is(DOCUMENTS_ONLY)
            ? Contents.EVENTS
            : values.is(TOMBSTONES) ? Contents.DOCUMENTS_AND_TOMBSTONES : Contents.DOCUMENTS;
    return new MongoKafkaFormat(
        values.parsed(
            TOPIC_MAP,
            map ->
                new TopicNames(
                    values.text(TOPIC_PREFIX),
                    values.text(TOPIC_SEPARATOR),
                    values.text(TOPIC_SUFFIX),
                    map.isBlank() ? new BsonDocument() : document(map))),
        events,
        output(values, KEY_FORMAT, KEY_SCHEMA, false, text),
        values.text(KEY_FORMAT).equalsIgnoreCase("schema"),
        values.is(DOCUMENT_KEY),
        output(values, VALUE_FORMAT, VALUE_SCHEMA, values.is(INFER), text),
        contents);
  }

  private static Output output(
      Values values, String format, String schema, boolean infer, JsonText text) {
    return switch (values.text(format).toLowerCase(Locale.ROOT)) {
      case "bson" -> Output.bson();
      case "schema" ->
          infer
              ? Output.inferred(text)
              : Output.typed(values.parsed(schema, AvroSchemas::read), text);
      default -> Output.json(text);
    };
  }

  /** Parses JSON, and tolerates regular expressions whose backslashes are not escaped. */
  private static BsonDocument document(String json) {
    try {
      return BsonDocument.parse(json);
    } catch (JsonParseException e) {
      try {
        return BsonDocument.parse(json.replace("\\", "\\\\"));
      } catch (JsonParseException again) {
        throw new IllegalArgumentException("it is no JSON object: " + e.getMessage(), again);
      }
    }
  }

  /** Returns the name under which MongoDB's connector stores its offset. */
  private static String partition(Values values) {
    String name = values.text(OFFSET_NAME);
    if (!name.isEmpty()) {
      return name;
    }
    ConnectionString uri = values.connection(URI);
    String collection = values.text(COLLECTION);
    return (uri.isSrvProtocol() ? "mongodb+srv://" : "mongodb://")
        + String.join(",", uri.getHosts())
        + "/"
        + values.text(DATABASE)
        + (collection.isEmpty() ? "" : "." + collection);
  }

  private static KnownKeys keys() {
    KnownKeys keys =
        new KnownKeys("MongoDB's connector")
            .secret(
                URI,
                "mongodb://localhost:27017,localhost:27018,localhost:27019",
                "Where MongoDB is, with the login.")
            .text(DATABASE, "", "The database to read; empty for all.")
            .text(COLLECTION, "", "The collection to read; empty for all.")
            .text(
                PIPELINE, "", "JSON array of $match, $project and $unset stages on change events.")
            .number(BATCH_SIZE, 0, "Most events in one reply of the server; 0 for 16 MB.")
            .oneOf(
                FULL_DOCUMENT,
                "Where the document of an update comes from.",
                "",
                "default",
                "updateLookup",
                "whenAvailable",
                "required")
            .oneOf(
                BEFORE,
                "Whether events have the document as it was before.",
                "",
                "default",
                "off",
                "whenAvailable",
                "required")
            .flag(DOCUMENTS_ONLY, false, "Write documents, not change events.")
            .flag(TOMBSTONES, false, "With them, write a null for a delete.")
            .flag(DOCUMENT_KEY, true, "Keys are those of documents.");
    return startKeys(outputKeys(keys));
  }

  private static KnownKeys outputKeys(KnownKeys keys) {
    return keys.text(TOPIC_PREFIX, "", "Before the names of topics.")
        .text(TOPIC_SUFFIX, "", "Behind the names of topics.")
        .text(TOPIC_SEPARATOR, ".", "Between the parts of a topic's name.")
        .text(TOPIC_MAP, "", "JSON object from namespaces to topics.")
        .refused(
            "topic.mapper",
            "remove it, and name topics with `" + TOPIC_MAP + "`",
            "com.mongodb.kafka.connect.source.topic.mapping.DefaultTopicMapper")
        .oneOf(KEY_FORMAT, "How keys are written.", "json", "bson", "schema")
        .oneOf(VALUE_FORMAT, "How values are written.", "json", "bson", "schema")
        .oneOf(
            FORMATTER,
            "How JSON is spelled.",
            FORMATTERS + "DefaultJson",
            FORMATTERS + "ExtendedJson",
            FORMATTERS + "SimplifiedJson")
        .text(KEY_SCHEMA, AvroSchemas.DEFAULT_KEY, "Avro schema of keys.")
        .text(VALUE_SCHEMA, AvroSchemas.DEFAULT_VALUE, "Avro schema of values.")
        .flag(INFER, false, "Make the schema of each value from its fields.")
        .refused(
            "change.stream.show.expanded.events",
            "set it to false, because Millrace has no events of indexes and shards",
            "false")
        .refused(
            "collation", "remove it, because Millrace compares texts in `pipeline` by their bytes");
  }

  private static KnownKeys startKeys(KnownKeys keys) {
    return keys.oneOf(
            START, "Where to begin without an offset.", "", "latest", "timestamp", "copy_existing")
        .text(START_TIME, "", "The time to begin at.")
        .flag(OLD_COPY, false, "Older form of `startup.mode=copy_existing`.")
        .text(
            COPY_PIPELINE, "", "JSON array of $match, $project and $unset stages for the snapshot.")
        .text(OLD_COPY_PIPELINE, "", "Older form of `" + COPY_PIPELINE + "`.")
        .text(COPY_NAMES, "", "Regular expression for the collections of the snapshot.")
        .text(OLD_COPY_NAMES, "", "Older form of `" + COPY_NAMES + "`.")
        .ignored(
            WHY_NO_COPY_SETTINGS,
            "startup.mode.copy.existing.max.threads",
            "startup.mode.copy.existing.queue.size",
            "startup.mode.copy.existing.allow.disk.use",
            "copy.existing.max.threads",
            "copy.existing.queue.size",
            "copy.existing.allow.disk.use")
        .number(HEARTBEAT, 0L, "How often an idle connector stores its position.")
        .text(HEARTBEAT_TOPIC, "__mongodb_heartbeats", "Where heartbeats go.")
        .text(OFFSET_NAME, "", "The name of the stored offset.")
        .ignored(WHY_NO_SIZES, "poll.max.batch.size", "poll.await.time.ms")
        .ignored(
            "the worker follows it where it converts records. Millrace itself never skips a change",
            "errors.tolerance",
            "errors.log.enable")
        .ignored(
            WHY_NO_SKIPPING,
            "errors.deadletterqueue.topic.name",
            "mongo.errors.tolerance",
            "mongo.errors.log.enable",
            "mongo.errors.deadletterqueue.topic.name")
        .ignored(
            "Millrace uses no versioned API",
            "server.api.version",
            "server.api.strict",
            "server.api.deprecation.errors")
        .ignored("it names the other connector to the server", "provider")
        .refusedStore("connection.ssl.truststore", "trustStore")
        .refusedStore("connection.ssl.truststorePassword", "trustStore")
        .refusedStore("connection.ssl.keystore", "keyStore")
        .refusedStore("connection.ssl.keystorePassword", "keyStore")
        .refused(
            "mongo.custom.auth.mechanism.enable",
            "remove it, and give `" + URI + "` a login that MongoDB's driver knows",
            "false")
        .ignoredPrefix("it belongs to a login of your own", "mongo.custom.auth.mechanism.");
  }
}
