package dev.millrace.targets.kafka;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.model.Nearest;
import dev.millrace.settings.IgnoredSetting;
import dev.millrace.settings.Secret;
import dev.millrace.settings.Setting;
import dev.millrace.settings.Settings;
import dev.millrace.settings.Values;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetAddress;
import dev.millrace.targets.TargetContext;
import dev.millrace.targets.TargetType;
import dev.millrace.targets.kafka.client.Clients;
import dev.millrace.targets.kafka.settings.Compression;
import dev.millrace.targets.kafka.settings.HeaderForm;
import dev.millrace.targets.kafka.settings.TopicNames;
import dev.millrace.targets.kafka.settings.ValueForm;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Registers the {@code kafka} target and reads its settings. */
public final class KafkaType implements TargetType {
  static final String NAME = "kafka";
  private static final String DEFAULT_SERVER = "127.0.0.1:9092";
  private static final String TOPIC_NAME = "letters, digits, dots, _ and -, at most 249 characters";
  private static final Pattern SERVER = Pattern.compile("[^\\s,/:@]+|\\[[0-9a-fA-F:.]+]");

  private static final Setting<List<String>> SERVERS =
      Setting.list(
              "servers",
              "one or more brokers of the cluster, `host:port`.",
              false,
              KafkaType::server,
              "host:port")
          .defaultsTo(DEFAULT_SERVER);

  private static final Setting<String> TOPIC =
      Setting.value(
              "topic",
              "the topic of each collection; may contain `{database}` and `{collection}`.",
              TopicNames::parse,
              "a topic name, which can contain {database} and {collection}: " + TOPIC_NAME)
          .orElse("{database}.{collection}");

  private static final Setting<ValueForm> VALUE =
      Setting.choice(
              "value",
              "`event` writes change events; `document` writes documents, so that a compacted topic is a table.",
              ValueForm.class)
          .orElse(ValueForm.EVENT);

  private static final Setting<HeaderForm> HEADERS =
      Setting.choice(
              "headers",
              "`plain`, or `cloudevents` for the attributes of CloudEvents 1.0.",
              HeaderForm.class)
          .orElse(HeaderForm.PLAIN);

  private static final Setting<Boolean> TOMBSTONES =
      Setting.truth(
              "tombstones",
              "with `value: event`: whether a record without a value follows each delete event, so that compaction removes the document.")
          .orElse(true);

  private static final Setting<Compression> COMPRESSION =
      Setting.choice("compression", "`none`, `gzip`, `snappy`, `lz4` or `zstd`.", Compression.class)
          .orElse(Compression.LZ4);

  private static final Setting<Integer> PARTITIONS =
      Setting.number(
              "partitions", "number of partitions of topics that Millrace creates.", 1, 100_000)
          .defaultsTo("the broker's");

  private static final Setting<Integer> REPLICAS =
      Setting.number("replicas", "number of replicas of topics that Millrace creates.", 1, 100)
          .defaultsTo("the broker's");

  static final Setting<String> STATE_TOPIC =
      Setting.value(
              "state_topic",
              "the topic with the resume position; its name is also the producer's `transactional.id`.",
              text -> Optional.of(text).filter(it -> TopicNames.legal(it).equals(it)),
              TOPIC_NAME)
          .defaultsTo("millrace.PIPELINE");

  private static final Setting<Map<String, Secret>> PROPERTIES =
      Setting.section(
          "kafka",
          "properties of Kafka's own clients, such as `security.protocol` and `sasl.jaas.config`. Logs never show them.",
          KafkaType::properties);

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String title() {
    return "Kafka";
  }

  @Override
  public Optional<TargetAddress> recognize(String address, String database) {
    // Reject an address with a login, because an error about "servers" would show the password.
    return Optional.of(address)
        .filter(it -> it.matches("kafka://[^@?/]+/?"))
        .map(it -> TargetAddress.of(SERVERS.key(), it.replaceAll("^kafka://|/$", "")));
  }

  @Override
  public String exampleAddress() {
    return "kafka://host:9092";
  }

  @Override
  public List<Setting<?>> settings() {
    return List.of(
        SERVERS,
        TOPIC,
        VALUE,
        TableOptions.JSON,
        HEADERS,
        TOMBSTONES,
        COMPRESSION,
        PARTITIONS,
        REPLICAS,
        STATE_TOPIC,
        PROPERTIES,
        MisfitPolicy.SETTING);
  }

  @Override
  public Target configure(Settings settings, TargetContext pipeline) {
    if (settings.get(VALUE) == ValueForm.DOCUMENT && !settings.get(TOMBSTONES)) {
      settings.ignored(
          TOMBSTONES.key(),
          IgnoredSetting.because(
              "with `value: document` each delete is a tombstone",
              "Remove it, or set `value: event`"));
    }
    return new KafkaTarget(
        settings.find(SERVERS).orElse(List.of(DEFAULT_SERVER)),
        new TopicNames(settings.get(TOPIC), pipeline.severalDatabases()),
        settings.find(STATE_TOPIC).orElse(TopicNames.legal("millrace." + pipeline.pipeline())),
        settings.get(VALUE),
        settings.get(TableOptions.JSON),
        settings.get(HEADERS),
        settings.get(TOMBSTONES),
        settings.get(COMPRESSION),
        settings.find(PARTITIONS).orElse(0),
        settings.find(REPLICAS).orElse(0),
        settings.get(MisfitPolicy.SETTING),
        settings.find(PROPERTIES).orElse(Map.of()));
  }

  /** Parses {@code host:port}; returns empty if it is invalid. */
  static Optional<String> server(String text) {
    int colon = text.lastIndexOf(':');
    return colon > 0
            && SERVER.matcher(text.substring(0, colon)).matches()
            && text.substring(colon + 1).matches("\\d+")
            && Values.integer(text.substring(colon + 1), 1, 65_535).isPresent()
        ? Optional.of(text)
        : Optional.empty();
  }

  private static Map<String, Secret> properties(Settings section) {
    Map<String, Secret> properties = new TreeMap<>();
    for (String key : section.keys()) {
      if (Clients.RESERVED.contains(key)) {
        section.fault(key, "a property that Millrace sets itself", "no such key");
      } else if (!Clients.propertyNames().contains(key)) {
        section.fault(
            key,
            "no property of Kafka's clients",
            Nearest.to(key, Clients.propertyNames()).orElse("one that Kafka's documentation has"));
      } else {
        section
            .secret(key, text -> Optional.of(new Secret(text)), "a text")
            .ifPresent(value -> properties.put(key, value));
      }
    }
    reportUnusedSecurity(section, properties);
    return properties;
  }

  private static void reportUnusedSecurity(Settings section, Map<String, Secret> properties) {
    String protocol =
        properties
            .getOrDefault("security.protocol", new Secret(""))
            .reveal()
            .toUpperCase(Locale.ROOT);
    for (String key : properties.keySet()) {
      String layer = key.split("\\.", 2)[0].toUpperCase(Locale.ROOT);
      if (List.of("SASL", "SSL").contains(layer) && !protocol.contains(layer)) {
        section.ignored(
            key,
            IgnoredSetting.because(
                "the connection does not use " + layer,
                "Set a `security.protocol` with %s, such as SASL_SSL".formatted(layer)));
      }
    }
  }
}
