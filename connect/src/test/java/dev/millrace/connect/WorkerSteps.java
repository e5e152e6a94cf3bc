package dev.millrace.connect;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.storage.Converter;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.Predicate;

/** What a worker does to a record before it sends it, with Kafka's own plugins. */
final class WorkerSteps implements UnaryOperator<SourceRecord> {
  static final String KAFKA = "org.apache.kafka.connect.transforms.";

  private final Map<String, String> config;
  private final List<UnaryOperator<SourceRecord>> transforms = new ArrayList<>();
  private final Converter keys;
  private final Converter values;

  @SuppressWarnings("unchecked")
  WorkerSteps(Map<String, String> config) {
    this.config = config;
    for (String name :
        config.containsKey("transforms")
            ? config.get("transforms").split(",", -1)
            : new String[0]) {
      Map<String, String> own = under("transforms." + name + ".");
      Transformation<SourceRecord> transform = create(own.get("type"), Transformation.class);
      transform.configure(own);
      if (own.containsKey("predicate")) {
        Map<String, String> condition = under("predicates." + own.get("predicate") + ".");
        Predicate<SourceRecord> predicate = create(condition.get("type"), Predicate.class);
        predicate.configure(condition);
        transforms.add(
            it -> predicate.test(it) == own.containsKey("negate") ? it : transform.apply(it));
      } else {
        transforms.add(transform::apply);
      }
    }
    keys = converter("key.converter", true);
    values = converter("value.converter", false);
  }

  /**
   * Reads settings of the form {@code a=1 b=2}, in which ~ is the package of Kafka's transforms.
   */
  static Map<String, String> settings(String text) {
    Map<String, String> settings = new HashMap<>();
    for (String each : text.replace("~", KAFKA).strip().split("\\s+", -1)) {
      settings.put(each.substring(0, each.indexOf('=')), each.substring(each.indexOf('=') + 1));
    }
    return settings;
  }

  private Converter converter(String key, boolean isKey) {
    Converter converter =
        create(config.getOrDefault(key, JsonConverter.class.getName()), Converter.class);
    converter.configure(Map.of(), isKey);
    return converter;
  }

  private Map<String, String> under(String prefix) {
    return config.keySet().stream()
        .filter(key -> key.startsWith(prefix))
        .collect(Collectors.toMap(key -> key.substring(prefix.length()), config::get));
  }

  private static <T> T create(String name, Class<T> kind) {
    try {
      return Utils.newInstance(name, kind);
    } catch (ClassNotFoundException e) {
      throw new AssertionError(e);
    }
  }

  /** Null if the worker drops it. */
  @Override
  public SourceRecord apply(SourceRecord polled) {
    try {
      SourceRecord record = polled;
      for (UnaryOperator<SourceRecord> transform : transforms) {
        record = transform.apply(record);
        if (record == null) {
          return null;
        }
      }
      keys.fromConnectData(record.topic(), record.keySchema(), record.key());
      values.fromConnectData(record.topic(), record.valueSchema(), record.value());
      return record;
    } catch (RuntimeException e) {
      if ("all".equals(config.get("errors.tolerance"))) {
        return null;
      }
      throw e;
    }
  }
}
