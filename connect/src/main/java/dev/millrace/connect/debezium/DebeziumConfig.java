package dev.millrace.connect.debezium;

import dev.millrace.connect.changeover.EventMatch;
import dev.millrace.connect.changeover.JsonText;
import dev.millrace.connect.changeover.KnownKeys;
import dev.millrace.connect.changeover.Stages;
import dev.millrace.connect.changeover.Values;
import dev.millrace.connect.heartbeat.WorkerSettings;
import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.connect.plan.PatternReading;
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
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.header.Headers;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;

/** Reads the configuration of Debezium's connector for MongoDB. */
public final class DebeziumConfig {
  private static final String PREFIX = "topic.prefix";
  private static final String DELIMITER = "topic.delimiter";
  private static final String MODE = "capture.mode";
  private static final String FULL_UPDATE = "capture.mode.full.update.type";
  private static final String START_TIME = "capture.start.op.time";
  private static final String PIPELINE = "cursor.pipeline";
  private static final String SNAPSHOT = "snapshot.mode";
  private static final String SKIPPED = "skipped.operations";
  private static final String TOMBSTONES = "tombstones.on.delete";
  private static final String EXCLUDED_FIELDS = "field.exclude.list";
  private static final String RENAMED_FIELDS = "field.renames";
  private static final String JSON = "json.serialization.mode";
  private static final String SCHEMA_NAMES = "schema.name.adjustment.mode";
  private static final String HEADERS = "extended.headers.enabled";
  private static final String HEARTBEAT = "heartbeat.interval.ms";
  private static final String HEARTBEAT_PREFIX = "topic.heartbeat.prefix";
  private static final String HEARTBEAT_NAME = "topic.heartbeat.name";

  private static final Pattern COMMA = Pattern.compile(",");

  private static final KnownKeys KEYS = keys();

  private DebeziumConfig() {}

  public static ConfigDef definition() {
    return KEYS.definition();
  }

  /** Whether Debezium has this key. */
  static boolean knows(String name) {
    return KEYS.knows(name);
  }

  /**
   * Translates Debezium's configuration.
   *
   * @throws ConfigException with advice, if a setting is invalid or unsupported
   */
  public static CapturePlan of(Map<String, String> config) {
    Values values = new Values(KEYS.read(config));
    String server = values.text(PREFIX);
    boolean snapshot = Set.of("initial", "when_needed").contains(lower(values, SNAPSHOT));
    long start = values.number(START_TIME);
    Stages pipeline = values.parsed(PIPELINE, DebeziumConfig::pipeline);
    EventMatch match = EventMatch.of(pipeline);
    InstantSource clock = InstantSource.system();
    return new CapturePlan(
            source(
                values,
                CollectionLists.scope(values),
                rules(values, config, match, match.eventsOfCollections())),
            snapshot,
            // After a snapshot, Debezium streams from the snapshot's start, whatever time is set.
            start < 0 || snapshot
                ? new StartFrom.Now()
                : new StartFrom.At(new BsonTimestamp(start)),
            new DebeziumFormat(format(values, match, pipeline), clock),
            new CapturePlan.Heartbeat(
                heartbeatTopic(values),
                values.number(HEARTBEAT),
                new WorkerSettings(config),
                Optional.of(new DebeziumHeartbeats(server, clock))),
            Long.MAX_VALUE,
            Optional.of(new DebeziumOffset(server)),
            patternReading(values, config, match, snapshot))
        .withLoadOf(config);
  }

  private static Stages pipeline(String json) {
    Stages stages = new Stages(json);
    if (stages.computes()) {
      throw new IllegalArgumentException(
          "its $project may only keep or remove fields. Rename fields with `"
              + RENAMED_FIELDS
              + "`");
    }
    return stages;
  }

  /**
   * Returns empty if patterns cannot express the lists, so that no release up to 1.2 has run them.
   */
  private static Optional<PatternReading> patternReading(
      Values values, Map<String, String> config, EventMatch match, boolean snapshot) {
    Scope listed;
    try {
      listed = ListPatterns.scope(values);
    } catch (ConfigException onlyExpressions) {
      return Optional.empty();
    }
    Optional<Scope> matched = ListPatterns.matched(listed, match);
    // Narrow the scope to the collections that cursor.pipeline names only if no snapshot is taken.
    // That setting filters only changes: the first snapshot must cover all collections that the
    // include and exclude lists select.
    Optional<Scope> narrowed = snapshot ? Optional.empty() : matched;
    BsonDocument events = narrowed.isPresent() ? match.events() : match.eventsOfCollections();
    MongoSourceOptions source =
        source(
            values,
            ListPatterns.inTarget(values, narrowed.orElse(listed)),
            rules(values, config, match, events));
    return Optional.of(
        new PatternReading(CollectionLists.fingerprint(values), source, listed, matched));
  }

  private static EventRules rules(
      Values values, Map<String, String> config, EventMatch match, BsonDocument events) {
    List<String> filtered = list(values, SnapshotFilters.KEY);
    EventRules rules =
        filtered.isEmpty() && values.text(SnapshotFilters.INCLUDED).isEmpty()
            ? new EventRules(events, new BsonDocument(), true)
            : new EventRules(
                events,
                new BsonDocument(),
                true,
                false,
                SnapshotFilters.selection(values).limit(SnapshotFilters.of(filtered, config)));
    return values.text(PIPELINE).isBlank()
        ? rules
        : rules.withLaterSnapshots(laterSnapshots(match));
  }

  /**
   * Returns the filter for later snapshots, such as after a rename. Debezium takes no such
   * snapshots, so they must not publish documents that {@code cursor.pipeline} filters out. If its
   * conditions cannot be applied to documents, the filter matches no document.
   */
  private static Function<Namespace, BsonDocument> laterSnapshots(EventMatch match) {
    try {
      return match.inserts();
    } catch (IllegalArgumentException onlyForEvents) {
      return any -> EventRules.NO_DOCUMENT;
    }
  }

  private static String lower(Values values, String name) {
    return values.text(name).toLowerCase(Locale.ROOT);
  }

  private static String heartbeatTopic(Values values) {
    String name = values.text(HEARTBEAT_NAME);
    return name.isEmpty()
        ? values.text(HEARTBEAT_PREFIX) + values.text(DELIMITER) + values.text(PREFIX)
        : name;
  }

  private static MongoSourceOptions source(Values values, Scope scope, EventRules rules) {
    String mode = lower(values, MODE);
    FullDocument ofUpdates =
        lower(values, FULL_UPDATE).equals("post_image")
            ? FullDocument.POST_IMAGE_WHEN_AVAILABLE
            : FullDocument.LOOKUP;
    return new MongoSourceOptions(
        DebeziumUri.of(values),
        scope,
        Subset.ALL,
        EnumSet.allOf(Operation.class),
        mode.contains("update_full") ? ofUpdates : FullDocument.DELTA,
        mode.contains("pre_image") ? PreImage.WHEN_AVAILABLE : PreImage.OFF,
        0,
        PrivateFields.NONE,
        rules);
  }

  private static DebeziumFormat.Options format(Values values, EventMatch match, Stages pipeline) {
    String json = lower(values, JSON);
    JsonText documents =
        switch (json) {
          case "extended" -> JsonText.COMPACT_EXTENDED;
          case "relaxed" -> JsonText.COMPACT_RELAXED;
          default -> JsonText.COMPACT_STRICT;
        };
    return new DebeziumFormat.Options(
        new Topics(
            values.text(PREFIX),
            values.text(DELIMITER),
            lower(values, SCHEMA_NAMES).equals("avro")),
        values.text(PREFIX),
        documents,
        json.equals("legacy") ? JsonText.RELAXED : documents,
        fieldRules(values),
        values.is(TOMBSTONES),
        list(values, SKIPPED),
        match,
        pipeline,
        SnapshotFilters.selection(values),
        headers(values));
  }

  /**
   * Parses the excluded and renamed fields. Checks {@code field.exclude.list} alone first, so that
   * its errors are not reported under {@code field.renames}.
   */
  private static FieldRules fieldRules(Values values) {
    List<String> excluded = list(values, EXCLUDED_FIELDS);
    List<String> renamed = list(values, RENAMED_FIELDS);
    values.parsed(EXCLUDED_FIELDS, text -> FieldRules.of(excluded, List.of()));
    return values.parsed(RENAMED_FIELDS, text -> FieldRules.of(excluded, renamed));
  }

  private static List<String> list(Values values, String key) {
    return COMMA
        .splitAsStream(values.text(key))
        .map(String::strip)
        .filter(each -> !each.isEmpty())
        .toList();
  }

  private static Headers headers(Values values) {
    ConnectHeaders headers = new ConnectHeaders();
    if (values.is(HEADERS)) {
      headers
          .addString("__debezium.context.connectorLogicalName", values.text(PREFIX))
          .addString("__debezium.context.taskId", "0")
          .addString("__debezium.context.connectorName", "mongodb")
          .addString("__debezium.context.runId", UUID.randomUUID().toString());
    }
    return headers;
  }

  private static KnownKeys keys() {
    KnownKeys keys =
        new KnownKeys("Debezium")
            .secret(DebeziumUri.URI, null, "Where MongoDB is.")
            .secret(DebeziumUri.USER, "", "The user to log in as.")
            .secret(DebeziumUri.PASSWORD, "", "The user's password.")
            .text(DebeziumUri.AUTH_SOURCE, "admin", "The database of the user.")
            .flag(DebeziumUri.TLS, false, "Whether to encrypt the connection.")
            .flag(DebeziumUri.ANY_HOST, false, "Accept certificates of other hosts.")
            .text(PREFIX, null, "The name of the source, with which topics begin.")
            .text(DELIMITER, ".", "Between the parts of a topic's name.")
            .text(CollectionLists.DATABASES, "", "The databases to read; empty for all.")
            .text(CollectionLists.EXCLUDED_DATABASES, "", "Databases to leave out.")
            .text(CollectionLists.COLLECTIONS, "", "The collections to read; empty for all.")
            .text(CollectionLists.EXCLUDED_COLLECTIONS, "", "Collections to leave out.")
            .oneOf(CollectionLists.MATCH_MODE, "How these lists are written.", "regex", "literal")
            .oneOf(CollectionLists.SCOPE, "What is read.", "deployment", "database", "collection")
            .text(CollectionLists.TARGET, "", "The database or the collection to read.")
            .number(START_TIME, -1L, "The operation time to begin at.")
            .text(
                PIPELINE, "", "JSON array of $match, $project and $unset stages on change events.")
            .refused(
                "cursor.pipeline.order",
                "remove it, and choose collections with `" + CollectionLists.COLLECTIONS + "`",
                "internal_first",
                "user_first");
    DebeziumUri.OPTIONS.forEach(
        (key, option) -> keys.text(key, "", "`%s` of the connection string.".formatted(option)));
    return otherKeys(snapshotKeys(outputKeys(keys)));
  }

  private static KnownKeys outputKeys(KnownKeys keys) {
    return keys.oneOf(
            MODE,
            "What events have of documents.",
            "change_streams_update_full",
            "change_streams",
            "change_streams_with_pre_image",
            "change_streams_update_full_with_pre_image")
        .oneOf(FULL_UPDATE, "Where documents of updates come from.", "lookup", "post_image")
        .text(SKIPPED, "t", "Operations without records: c, u, d.")
        .flag(TOMBSTONES, true, "Whether a null follows a delete.")
        .text(EXCLUDED_FIELDS, "", "Fields to leave out: database.collection.field.")
        .text(RENAMED_FIELDS, "", "Fields with other names, behind a colon.")
        .oneOf(JSON, "How documents are written.", "legacy", "strict", "extended", "relaxed")
        .oneOf(SCHEMA_NAMES, "Whether schemas have names for Avro.", "none", "avro")
        .flag(HEADERS, true, "Whether records have Debezium's headers.")
        .number(HEARTBEAT, 0L, "How often an idle connector stores its position.")
        .text(HEARTBEAT_PREFIX, "__debezium-heartbeat", "Of the heartbeats' topic.")
        .text(HEARTBEAT_NAME, "", "The heartbeats' topic.")
        .refused(
            "topic.naming.strategy",
            "remove it, and rename topics with the transformation RegexRouter",
            "io.debezium.schema.DefaultTopicNamingStrategy")
        .refused(
            "provide.transaction.metadata",
            "set it to false. `source.lsid` and `source.txnNumber` name the transaction",
            "false")
        .refused("converters", "remove it, and use `transforms` instead")
        .refused("post.processors", "remove it, and use `transforms` instead")
        .refused(
            "sourceinfo.struct.maker",
            "remove it",
            "io.debezium.connector.mongodb.MongoDbSourceInfoStructMaker")
        .refused(
            "cursor.oversize.handling.mode",
            "set it to split, because Millrace never leaves out a change",
            "fail",
            "split");
  }

  private static KnownKeys snapshotKeys(KnownKeys keys) {
    return keys.oneOf(
            SNAPSHOT,
            "Whether to read existing documents first.",
            "initial",
            "when_needed",
            "no_data",
            "never")
        .text(SnapshotFilters.INCLUDED, "", "The collections of the snapshot; empty for all.")
        .text(SnapshotFilters.KEY, "", "Collections whose snapshot has a query.")
        .prefix(SnapshotFilters.KEY + ".")
        .ignored(
            "Millrace reads snapshots in ranges, and chooses their size by itself",
            "snapshot.max.threads",
            "snapshot.max.threads.multiplier",
            "legacy.snapshot.max.threads",
            "snapshot.fetch.size",
            "snapshot.delay.ms",
            "streaming.delay.ms",
            "query.fetch.size")
        .ignored(
            "Millrace takes no signals. To read a collection again, create a second connector for it",
            "signal.data.collection",
            "signal.enabled.channels",
            "signal.poll.interval.ms",
            "signal.emit.failure.max.retries",
            "signal.emit.failure.backoff.ms",
            "incremental.snapshot.chunk.size",
            "incremental.snapshot.allow.schema.changes",
            "incremental.snapshot.watermarking.strategy")
        .ignoredPrefix("Millrace takes no signals", "signal.")
        .ignoredPrefix("it belongs to a snapshot mode of your own", "snapshot.mode.");
  }

  private static KnownKeys otherKeys(KnownKeys keys) {
    return keys.refusedStore("mongodb.ssl.keystore", "keyStore")
        .refusedStore("mongodb.ssl.truststore", "trustStore")
        .ignoredPrefix("it belongs to a store of certificates", "mongodb.ssl.")
        .refused(
            "mongodb.authentication.class",
            "remove it, and give `" + DebeziumUri.URI + "` a login that MongoDB's driver knows",
            "io.debezium.connector.mongodb.connection.DefaultMongoDbAuthProvider")
        .ignored(
            "Millrace chooses sizes and waits by itself",
            "max.queue.size",
            "max.queue.size.in.bytes",
            "max.batch.size",
            "queue.provider.type",
            "poll.interval.ms",
            "poll.dispatch.interval.ms",
            "cursor.max.await.time.ms",
            "cursor.oversize.skip.threshold",
            "topic.cache.size",
            "mongodb.poll.interval.ms",
            "errors.max.retries",
            "retriable.restart.connector.wait.ms",
            "connection.validation.timeout.ms",
            "executor.shutdown.timeout.ms")
        .ignored(
            "Millrace never skips a change. The task stops at a record that it cannot write",
            "event.processing.failure.handling.mode",
            "event.converting.failure.handling.mode")
        .ignored(
            "it makes no difference for MongoDB",
            "binary.handling.mode",
            "field.name.adjustment.mode",
            "skip.messages.without.change",
            "transaction.metadata.factory",
            "topic.transaction")
        .ignored(
            "Millrace has metrics of its own",
            "custom.metric.tags",
            "statistics.metrics.enabled",
            "advanced.metrics.enable")
        .ignored(
            "Millrace reads Debezium's last offset as it is",
            "offset.allow.invalidation",
            "mongodb.allow.offset.invalidation")
        .ignored(
            "Millrace reads a sharded cluster through mongos",
            "mongodb.connection.mode",
            "mongodb.connection.string.shard.params")
        .ignored(
            "Millrace checks the position when it opens the stream", "log.position.check.enable")
        .ignored(
            "Debezium 3 reads `topic.heartbeat.prefix` in its place", "heartbeat.topics.prefix")
        .ignored("Millrace never logs passwords", "custom.sanitize.pattern")
        .ignoredPrefix("Millrace sends no notifications", "notification.")
        .ignoredPrefix("Millrace does not report to OpenLineage", "openlineage.")
        .ignoredPrefix("Millrace has no such limit", "guardrail.")
        .ignoredPrefix("it is Debezium's own", "internal.")
        .ignoredPrefix(
            "it belongs to a database that Debezium keeps schemas of", "schema.history.");
  }
}
