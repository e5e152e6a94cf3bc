package dev.millrace.connect;

import dev.millrace.connect.heartbeat.WorkerSettings;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.options.Scope;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the collections that can share a topic with another one, which may not exist yet. The
 * replaced connectors run one task, so consumers rely on the order of such a topic. In doubt a
 * topic counts as shared, which costs only speed.
 *
 * @param topics gives the topic of a collection before the transforms
 */
record SharedTopics(Function<Namespace, String> topics, WorkerSettings worker) {
  private static final String KAFKA = "org.apache.kafka.connect.transforms.";
  private static final String REGEX_ROUTER = KAFKA + "RegexRouter";
  private static final String UNWRAP =
      "io.debezium.connector.mongodb.transforms.ExtractNewDocumentState";

  /** Returns those of the existing collections whose topic can be shared within the scope. */
  Set<Namespace> among(Set<Namespace> existing, Scope scope) {
    if (!worker.transforms().stream().allMatch(this::hasKnownTopics)) {
      return existing;
    }
    Map<String, Set<Namespace>> byTopic = new HashMap<>();
    existing.stream()
        .flatMap(SharedTopics::withLookalikes)
        .filter(scope::includes)
        .forEach(name ->
            topicsOf(name)
                .forEach(
                    topic -> byTopic.computeIfAbsent(topic, any -> new HashSet<>()).add(name)));
    Set<Namespace> shared = new HashSet<>();
    byTopic.forEach((topic, names) -> {
      if (names.size() > 1 || names.stream().anyMatch(it -> !isNamedAfter(topic, it))) {
        shared.addAll(names);
      }
    });
    shared.retainAll(existing);
    return shared;
  }

  /** Adds names that a rule may map to the same topic, such as those of another month or tenant. */
  private static Stream<Namespace> withLookalikes(Namespace name) {
    return Stream.of(
        name,
        new Namespace(name.database(), name.collection() + "_0"),
        new Namespace(name.database() + "0", name.collection()));
  }

  private static boolean isNamedAfter(String topic, Namespace name) {
    return topic.replaceAll("\\W", "_").contains(name.collection().replaceAll("\\W", "_"));
  }

  /**
   * False if the transform may choose topics by content or time, as Debezium's outbox router does.
   */
  private boolean hasKnownTopics(String transform) {
    String type = setting(transform, "type");
    return type.equals(REGEX_ROUTER)
        || (type.startsWith(KAFKA) && !type.endsWith("Router"))
        || (type.equals(UNWRAP) && setting(transform, "route.by.field").isEmpty());
  }

  /** Returns several topics if a router has a predicate, and so may skip some records. */
  private Set<String> topicsOf(Namespace name) {
    Set<String> found = Set.of(topics.apply(name));
    for (String transform : worker.transforms()) {
      if (setting(transform, "type").equals(REGEX_ROUTER)) {
        Set<String> routed =
            new HashSet<>(setting(transform, "predicate").isEmpty() ? Set.of() : found);
        found.forEach(topic -> routed.add(route(transform, topic)));
        found = routed;
      }
    }
    return found;
  }

  private String route(String router, String topic) {
    try {
      Matcher matcher = Pattern.compile(setting(router, "regex")).matcher(topic);
      return matcher.matches() ? matcher.replaceFirst(setting(router, "replacement")) : topic;
    } catch (IllegalArgumentException | IndexOutOfBoundsException invalid) {
      // The worker reports the router's error in the status of the task, so a task must start.
      return "";
    }
  }

  private String setting(String transform, String key) {
    return worker.text("transforms." + transform + "." + key);
  }
}
