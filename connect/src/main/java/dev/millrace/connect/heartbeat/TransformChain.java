package dev.millrace.connect.heartbeat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.transforms.Transformation;
import org.apache.kafka.connect.transforms.predicates.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates separate instances of a connector's transforms and predicates, to test records on them.
 */
final class TransformChain implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TransformChain.class);
  private static final String KAFKA_TRANSFORMS = "org.apache.kafka.connect.transforms.";

  private final List<AutoCloseable> plugins = new ArrayList<>();

  /** One transform, under the name that the configuration gives it. */
  record Step(
      String name,
      Transformation<SourceRecord> transform,
      @Nullable Predicate<SourceRecord> predicate,
      boolean negate) {
    /** Returns the transformed record; null if the transform drops it or fails. */
    @Nullable SourceRecord apply(SourceRecord record) {
      try {
        boolean applies =
            predicate == null || negate != inLoaderOf(predicate, () -> predicate.test(record));
        return applies ? inLoaderOf(transform, () -> transform.apply(record)) : record;
      } catch (RuntimeException e) {
        return null;
      }
    }

    boolean mayDrop() {
      String type = transform.getClass().getName();
      return !type.startsWith(KAFKA_TRANSFORMS) || type.equals(KAFKA_TRANSFORMS + "Filter");
    }
  }

  /** Creates and configures the transforms. Plugins may throw any exception. */
  List<Step> load(WorkerSettings settings) throws ReflectiveOperationException {
    List<Step> steps = new ArrayList<>();
    for (String name : settings.transforms()) {
      String prefix = "transforms." + name + ".";
      Map<String, String> config = settings.under(prefix);
      config.keySet().removeAll(Set.of("predicate", "negate"));
      @SuppressWarnings("unchecked")
      Transformation<SourceRecord> transform = create(Transformation.class, config);
      String condition = settings.text(prefix + "predicate");
      @SuppressWarnings("unchecked")
      Predicate<SourceRecord> predicate =
          condition.isEmpty()
              ? null
              : create(Predicate.class, settings.under("predicates." + condition + "."));
      steps.add(
          new Step(
              name, transform, predicate, Boolean.parseBoolean(settings.text(prefix + "negate"))));
    }
    return steps;
  }

  /**
   * Instantiates and configures a transform or predicate. This works across plugins, because the
   * worker's class loader for one plugin also finds the classes of the others.
   */
  private <T extends Configurable> T create(Class<T> kind, Map<String, String> config)
      throws ReflectiveOperationException {
    Class<?> type = getClass().getClassLoader().loadClass(config.getOrDefault("type", "").strip());
    T plugin = type.asSubclass(kind).getDeclaredConstructor().newInstance();
    plugins.add((AutoCloseable) plugin);
    return inLoaderOf(
        plugin,
        () -> {
          plugin.configure(config);
          return plugin;
        });
  }

  private static <T> T inLoaderOf(Object plugin, Supplier<T> action) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(plugin.getClass().getClassLoader());
    try {
      return action.get();
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  @Override
  public void close() {
    for (AutoCloseable plugin : plugins) {
      try {
        plugin.close();
      } catch (Exception e) {
        LOG.debug("cannot close {}: {}", plugin.getClass().getName(), e.getClass().getName());
      }
    }
  }
}
