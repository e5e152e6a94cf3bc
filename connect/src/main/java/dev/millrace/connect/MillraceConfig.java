package dev.millrace.connect;

import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.connect.plan.SourceLoadKeys;
import dev.millrace.connect.record.MillraceFormat;
import dev.millrace.connect.record.StructFormat;
import dev.millrace.connect.record.TextForm;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Finding;
import dev.millrace.model.Operation;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.MongoUri;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.targets.kafka.ChangeRecords;
import dev.millrace.targets.kafka.settings.HeaderForm;
import dev.millrace.targets.kafka.settings.TopicNames;
import dev.millrace.targets.kafka.settings.ValueForm;
import java.net.URI;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Width;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;

/** The connector's own configuration keys. */
final class MillraceConfig {
  static final String URI = "uri";
  static final String COLLECTIONS = "collections";
  private static final String SNAPSHOT = "snapshot";
  private static final String FULL_DOCUMENT = "full.document";
  private static final String DIVIDE_FROM = "divide.collections.bytes";
  private static final String TOPIC = "topic";
  private static final String VALUE = "value";
  private static final String FORMAT = "format";
  private static final String JSON = "json";
  private static final String HEADERS = "headers";
  private static final String TOMBSTONES = "tombstones";
  private static final String HEARTBEAT_TOPIC = "heartbeat.topic";
  private static final String HEARTBEAT_INTERVAL = "heartbeat.interval.ms";

  private static final Set<String> COLLECTION_CODES =
      Set.of("MR-SOURCE-NO-STREAM", "MR-SOURCE-IMAGES-OFF");

  private static final String SOURCE = "MongoDB";
  private static final String RECORDS = "Records";
  private static final String HEARTBEATS = "Heartbeats";

  private static final ConfigDef OWN_KEYS =
      new ConfigDef()
          .define(
              URI,
              ConfigDef.Type.PASSWORD,
              ConfigDef.NO_DEFAULT_VALUE,
              MillraceConfig::validateUri,
              Importance.HIGH,
              "Connection string of a replica set or sharded cluster, such as"
                  + " mongodb://host:27017/shop?replicaSet=rs0. The connector follows the database"
                  + " in the path; without one, all databases.",
              SOURCE,
              1,
              Width.LONG,
              "Connection string")
          .define(
              COLLECTIONS,
              ConfigDef.Type.LIST,
              List.of(),
              Importance.HIGH,
              "Names of collections, or patterns such as orders_*. Without a database in the URI:"
                  + " database.collection. Empty: all collections.",
              SOURCE,
              2,
              Width.LONG,
              "Collections")
          .define(
              SNAPSHOT,
              ConfigDef.Type.STRING,
              "initial",
              ConfigDef.ValidString.in("initial", "never"),
              Importance.MEDIUM,
              "initial: existing documents are delivered first, while changes already arrive."
                  + " never: changes only.",
              SOURCE,
              3,
              Width.SHORT,
              "Snapshot",
              new Choice(List.of("initial", "never")))
          .define(
              FULL_DOCUMENT,
              ConfigDef.Type.STRING,
              configValue(FullDocument.LOOKUP),
              oneOf(FullDocument.class),
              Importance.LOW,
              "The document of an update. lookup: the current one. post_image: the one that MongoDB"
                  + " stored with the update. post_image_when_available: that, or the current one."
                  + " delta: none, only the changed fields.",
              SOURCE,
              4,
              Width.MEDIUM,
              "Documents of updates",
              recommender(FullDocument.class))
          .define(
              DIVIDE_FROM,
              ConfigDef.Type.LONG,
              1L << 30,
              ConfigDef.Range.atLeast(1),
              Importance.LOW,
              "With several tasks and format=json: a collection of at least so many bytes, and of"
                  + " more than one task's share, is divided among them.",
              SOURCE,
              5,
              Width.MEDIUM,
              "Size of divided collections")
          .define(
              TOPIC,
              ConfigDef.Type.STRING,
              "{database}.{collection}",
              MillraceConfig::validateTopic,
              Importance.HIGH,
              "Topic of each collection; can contain {database} and {collection}.",
              RECORDS,
              1,
              Width.MEDIUM,
              "Topic")
          .define(
              VALUE,
              ConfigDef.Type.STRING,
              configValue(ValueForm.EVENT),
              oneOf(ValueForm.class),
              Importance.HIGH,
              "event: change events. document: documents, so that a compacted topic is a table.",
              RECORDS,
              2,
              Width.SHORT,
              "Value",
              recommender(ValueForm.class))
          .define(
              FORMAT,
              ConfigDef.Type.STRING,
              "json",
              ConfigDef.ValidString.in("json", "struct"),
              Importance.HIGH,
              "json: values are JSON as text, for ByteArrayConverter (fastest) or StringConverter."
                  + " struct: values have a schema, for the converters of Avro, Protobuf and JSON.",
              RECORDS,
              3,
              Width.SHORT,
              "Format",
              new Choice(List.of("json", "struct")))
          .define(
              JSON,
              ConfigDef.Type.STRING,
              configValue(JsonMode.RELAXED),
              oneOf(JsonMode.class),
              Importance.MEDIUM,
              "With format=json. relaxed or canonical: MongoDB Extended JSON. plain: JSON without"
                  + " its wrappers.",
              RECORDS,
              4,
              Width.SHORT,
              "JSON format",
              recommender(JsonMode.class))
          .define(
              HEADERS,
              ConfigDef.Type.STRING,
              configValue(HeaderForm.PLAIN),
              oneOf(HeaderForm.class),
              Importance.LOW,
              "plain: operation, namespace and version. cloudevents: the attributes of CloudEvents"
                  + " 1.0.",
              RECORDS,
              5,
              Width.SHORT,
              "Headers",
              recommender(HeaderForm.class))
          .define(
              TOMBSTONES,
              ConfigDef.Type.BOOLEAN,
              true,
              Importance.LOW,
              "With value=event: whether a record without a value follows each delete event, so"
                  + " that compaction removes the document.",
              RECORDS,
              6,
              Width.SHORT,
              "Tombstones")
          .define(
              HEARTBEAT_TOPIC,
              ConfigDef.Type.STRING,
              "millrace-heartbeats",
              MillraceConfig::validateFixedTopic,
              Importance.MEDIUM,
              "Topic of heartbeats. Kafka Connect stores a resume position only with a record, so"
                  + " the connector writes one when no collection changes.",
              HEARTBEATS,
              1,
              Width.MEDIUM,
              "Topic of heartbeats")
          .define(
              HEARTBEAT_INTERVAL,
              ConfigDef.Type.LONG,
              10_000L,
              ConfigDef.Range.atLeast(10_000),
              Importance.LOW,
              "Milliseconds without a record after which a heartbeat stores the resume position.",
              HEARTBEATS,
              2,
              Width.SHORT,
              "Interval of heartbeats");

  static final ConfigDef DEFINITION = SourceLoadKeys.addedTo(new ConfigDef(OWN_KEYS));

  private MillraceConfig() {}

  static CapturePlan plan(Map<String, String> values) {
    AbstractConfig config = new AbstractConfig(DEFINITION, values, false);
    String uri = config.getPassword(URI).value();
    String database = MongoUri.database(uri).orElse(null);
    ValueForm value = choice(config, VALUE, ValueForm.class);
    MillraceFormat json =
        new MillraceFormat(
            new ChangeRecords(
                values.getOrDefault("name", "connector"),
                new TopicNames(config.getString(TOPIC), database == null),
                value,
                choice(config, JSON, JsonMode.class),
                choice(config, HEADERS, HeaderForm.class),
                config.getBoolean(TOMBSTONES)),
            TextForm.ofKeys(values),
            TextForm.ofValues(values));
    boolean isJson = config.getString(FORMAT).equals("json");
    return new CapturePlan(
            new MongoSourceOptions(
                uri,
                new Scope(database, config.getList(COLLECTIONS), Set.of()),
                Subset.ALL,
                EnumSet.allOf(Operation.class),
                choice(config, FULL_DOCUMENT, FullDocument.class),
                PreImage.OFF,
                0),
            config.getString(SNAPSHOT).equals("initial"),
            new StartFrom.Now(),
            isJson ? json : new StructFormat(json, value),
            new CapturePlan.Heartbeat(
                config.getString(HEARTBEAT_TOPIC), config.getLong(HEARTBEAT_INTERVAL), values),
            // Divide collections among tasks only for JSON output. Struct output has one growing
            // schema per collection, which only one task may extend.
            isJson ? config.getLong(DIVIDE_FROM) : Long.MAX_VALUE,
            Optional.empty(),
            Optional.empty())
        .withLoadOf(values);
  }

  /** Returns the configuration key under which validation reports this finding. */
  static String keyOf(Finding finding) {
    return COLLECTION_CODES.contains(finding.code()) ? COLLECTIONS : URI;
  }

  private static String configValue(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /** Recommends a fixed list of values for a key. */
  private record Choice(List<Object> values) implements ConfigDef.Recommender {
    @Override
    public List<Object> validValues(String name, Map<String, Object> parsed) {
      return values;
    }

    @Override
    public boolean visible(String name, Map<String, Object> parsed) {
      return true;
    }
  }

  private static <E extends Enum<E>> Choice recommender(Class<E> type) {
    return new Choice(
        Arrays.stream(type.getEnumConstants()).<Object>map(MillraceConfig::configValue).toList());
  }

  private static <E extends Enum<E>> ConfigDef.Validator oneOf(Class<E> type) {
    return ConfigDef.ValidString.in(
        Arrays.stream(type.getEnumConstants())
            .map(MillraceConfig::configValue)
            .toArray(String[]::new));
  }

  private static <E extends Enum<E>> E choice(AbstractConfig config, String key, Class<E> type) {
    return Enum.valueOf(type, config.getString(key).toUpperCase(Locale.ROOT));
  }

  private static void validateUri(String key, Object value) {
    if (value instanceof Password uri) {
      MongoUri.fault(uri.value())
          .ifPresent(problem -> {
            throw new ConfigException(key + " is " + problem + ": write " + MongoUri.EXPECTED);
          });
    }
  }

  private static void validateTopic(String key, Object value) {
    if (TopicNames.parse(String.valueOf(value)).isEmpty()) {
      throw new ConfigException(key, value, "Kafka allows letters, digits, dots, _ and -");
    }
  }

  private static void validateFixedTopic(String key, Object value) {
    validateTopic(key, value);
    if (String.valueOf(value).contains("{")) {
      throw new ConfigException(key, value, "it is one topic");
    }
  }
}
