package dev.millrace.connect.changeover;

import dev.millrace.connect.plan.SourceLoadKeys;
import dev.millrace.internal.log.Warning;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Declares each configuration key of a replaced connector as supported, ignored or rejected. */
public final class KnownKeys {
  private static final Logger log = LoggerFactory.getLogger(KnownKeys.class);

  /** Key prefixes that every connector may have. Most belong to the Kafka Connect worker. */
  private static final List<String> COMMON_PREFIXES =
      List.of(
          "name",
          "connector.",
          "tasks.max",
          "key.converter",
          "value.converter",
          "header.converter",
          "transforms",
          "predicates",
          "config.",
          "errors.",
          "topic.creation.",
          "exactly.once.support",
          "transaction.boundary",
          "offsets.storage.topic",
          "producer.override.",
          "consumer.override.",
          "admin.override.",
          "task.",
          "millrace.");

  private final String connector;
  private final ConfigDef definition = SourceLoadKeys.addedTo(new ConfigDef());
  private final Map<String, String> ignored = new HashMap<>();
  private final Set<String> prefixes = new TreeSet<>();

  /**
   * @param connector the name of the replaced connector, for messages
   */
  public KnownKeys(String connector) {
    this.connector = connector;
  }

  /**
   * Declares a supported string key.
   *
   * @param defaultValue the default; null if the key is required
   */
  public KnownKeys text(String name, @Nullable String defaultValue, String doc) {
    return supported(name, ConfigDef.Type.STRING, defaultValue, doc);
  }

  /** Like {@link #text}, for a value that is never logged. */
  public KnownKeys secret(String name, @Nullable String defaultValue, String doc) {
    return supported(name, ConfigDef.Type.PASSWORD, defaultValue, doc);
  }

  public KnownKeys flag(String name, boolean defaultValue, String doc) {
    return supported(name, ConfigDef.Type.BOOLEAN, defaultValue, doc);
  }

  public KnownKeys number(String name, long defaultValue, String doc) {
    return supported(name, ConfigDef.Type.LONG, defaultValue, doc);
  }

  private KnownKeys supported(
      String name, ConfigDef.Type type, @Nullable Object defaultValue, String doc) {
    if (defaultValue == null) {
      definition.define(name, type, ConfigDef.Importance.HIGH, doc);
    } else {
      definition.define(name, type, defaultValue, ConfigDef.Importance.MEDIUM, doc);
    }
    return this;
  }

  /** Declares a key with a fixed list of values. The first is the default. */
  public KnownKeys oneOf(String name, String doc, String... values) {
    definition.define(
        name,
        ConfigDef.Type.STRING,
        values[0],
        new Choice(List.of(values)),
        ConfigDef.Importance.MEDIUM,
        doc);
    return this;
  }

  /** Declares keys that have no effect in Millrace. */
  public KnownKeys ignored(String why, String... names) {
    for (String name : names) {
      ignored.put(name, why);
      definition.define(
          name, ConfigDef.Type.STRING, null, ConfigDef.Importance.LOW, "Ignored: " + why + ".");
    }
    return this;
  }

  /** Declares that all keys with this prefix have no effect in Millrace. */
  public KnownKeys ignoredPrefix(String why, String prefix) {
    prefixes.add(prefix);
    ignored.put(prefix, why);
    return this;
  }

  /** Declares that all keys with this prefix are supported. */
  public KnownKeys prefix(String prefix) {
    prefixes.add(prefix);
    return this;
  }

  /**
   * Declares an unsupported key, which fails validation if it is set.
   *
   * @param advice what the user should do, as a sentence without the final period
   * @param acceptedValues the values that are still accepted, in addition to the empty one
   */
  public KnownKeys refused(String name, String advice, String... acceptedValues) {
    definition.define(
        name,
        // Use the type PASSWORD for a secret, or Connect's validation response would show the
        // value.
        name.endsWith("Password") ? ConfigDef.Type.PASSWORD : ConfigDef.Type.STRING,
        null,
        new Refusal(advice, List.of(acceptedValues)),
        ConfigDef.Importance.LOW,
        "Not supported: " + advice + ".");
    return this;
  }

  /**
   * Rejects a key for a certificate store, because the driver uses only the JVM's stores.
   *
   * @param store {@code keyStore} or {@code trustStore}
   */
  public KnownKeys refusedStore(String name, String store) {
    return refused(
        name,
        "remove it, and give the worker's JVM the store instead: KAFKA_OPTS='-Djavax.net.ssl.%1$s=FILE -Djavax.net.ssl.%1$sPassword=PASSWORD'"
            .formatted(store));
  }

  public ConfigDef definition() {
    return definition;
  }

  /** Whether this key is declared, by name or by prefix, as supported, ignored or rejected. */
  public boolean knows(String name) {
    return definition.names().contains(name) || prefixes.stream().anyMatch(name::startsWith);
  }

  /**
   * Parses a configuration, and logs the keys that have no effect.
   *
   * @throws ConfigException with all errors at once
   */
  public Map<String, Object> read(Map<String, String> config) {
    List<String> errors = new ArrayList<>();
    definition.validate(config).forEach(value -> errors.addAll(value.errorMessages()));
    if (!errors.isEmpty()) {
      throw new ConfigException(String.join("\n", errors));
    }
    new TreeSet<>(config.keySet()).forEach(this::report);
    Map<String, Object> values = definition.parse(config);
    definition
        .configKeys()
        .forEach((name, key) -> {
          if (key.validator instanceof Choice choice && values.get(name) instanceof String text) {
            values.put(name, choice.asListed(text));
          }
        });
    return values;
  }

  private void report(String name) {
    String why = ignored.get(name);
    if (why == null && !definition.names().contains(name)) {
      why = prefixes.stream().filter(name::startsWith).findFirst().map(ignored::get).orElse(null);
    }
    if (why != null) {
      log.info("`{}` is ignored: {}", name, why);
    } else if (!knows(name) && COMMON_PREFIXES.stream().noneMatch(name::startsWith)) {
      Warning.of(
              "MR-SETTING-IGNORED",
              "`{setting}` is ignored: it is a key of neither {} nor Kafka Connect",
              name,
              connector)
          .advice("Check its spelling.")
          .log(KnownKeys.class);
    }
  }

  private record Choice(List<String> values) implements ConfigDef.Validator {
    /** Returns the value in its declared letter case, so that callers can compare it exactly. */
    String asListed(String text) {
      return values.stream().filter(text.strip()::equalsIgnoreCase).findFirst().orElse(text);
    }

    @Override
    public void ensureValid(String name, Object value) {
      if (value instanceof String text
          && values.stream().noneMatch(text.strip()::equalsIgnoreCase)) {
        throw new ConfigException(
            "`%s=%s` is not supported: use %s.".formatted(name, text.strip(), this));
      }
    }

    @Override
    public String toString() {
      return values.stream().filter(value -> !value.isEmpty()).collect(Collectors.joining(", "));
    }
  }

  private record Refusal(String advice, List<String> acceptedValues)
      implements ConfigDef.Validator {
    @Override
    public void ensureValid(String name, Object value) {
      if (value instanceof Password password && !password.value().isBlank()) {
        throw new ConfigException("`%s` is not supported: %s.".formatted(name, advice));
      }
      if (value instanceof String text
          && !text.isBlank()
          && acceptedValues.stream().noneMatch(text.strip()::equalsIgnoreCase)) {
        throw new ConfigException(
            "`%s=%s` is not supported: %s.".formatted(name, text.strip(), advice));
      }
    }

    @Override
    public String toString() {
      return acceptedValues.isEmpty() ? "empty" : "empty or " + String.join(", ", acceptedValues);
    }
  }
}
