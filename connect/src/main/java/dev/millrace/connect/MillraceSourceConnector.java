package dev.millrace.connect;

import dev.millrace.connect.offsets.OffsetRequest;
import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.connect.task.ConnectAdvice;
import dev.millrace.internal.log.LogWording;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.source.mongo.Preflight;
import dev.millrace.source.mongo.connection.MongoFailures;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.ConnectorTransactionBoundaries;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the documents and changes of a MongoDB deployment to Kafka. Subclasses support the
 * configuration keys of other connectors.
 */
public class MillraceSourceConnector extends SourceConnector {
  /** The version from the jar's manifest; "unknown" if the classes are not in a jar. */
  static final String VERSION =
      Objects.requireNonNullElse(
          MillraceSourceConnector.class.getPackage().getImplementationVersion(), "unknown");

  /**
   * The task setting with the connector's full class name. A task cannot load the class from {@code
   * connector.class}, which may be an alias.
   */
  private static final String CLASS = "task.connector";

  static {
    LogWording.use(ConnectAdvice::reword);
  }

  private Map<String, String> config = Map.of();
  private @Nullable CollectionWatch watch;

  /** Instantiates the connector that created this task configuration. */
  static MillraceSourceConnector of(Map<String, String> config) {
    String name = config.getOrDefault(CLASS, MillraceSourceConnector.class.getName());
    try {
      return Class.forName(name)
          .asSubclass(MillraceSourceConnector.class)
          .getDeclaredConstructor()
          .newInstance();
    } catch (ReflectiveOperationException e) {
      throw new ConnectException("cannot create the connector " + name, e);
    }
  }

  protected CapturePlan plan(Map<String, String> config) {
    return MillraceConfig.plan(config);
  }

  @Override
  public ConfigDef config() {
    return MillraceConfig.DEFINITION;
  }

  /** Returns the configuration key under which validation reports a problem with the source. */
  protected String keyOf(Finding finding) {
    return MillraceConfig.keyOf(finding);
  }

  /** Validates each value. If all are valid, checks MongoDB as {@code millrace check} does. */
  @Override
  public Config validate(Map<String, String> values) {
    Config checked = super.validate(values);
    if (checked.configValues().stream().allMatch(each -> each.errorMessages().isEmpty())) {
      CapturePlan plan = plan(values);
      try {
        plan.heartbeats();
      } catch (ConnectException e) {
        ConfigValue transforms = new ConfigValue("transforms");
        transforms.addErrorMessage(e.getMessage());
        checked =
            new Config(
                Stream.concat(checked.configValues().stream(), Stream.of(transforms)).toList());
      }
      for (Finding finding : findings(plan)) {
        if (finding.level() == Finding.Level.FAULT) {
          String key = keyOf(finding);
          checked.configValues().stream()
              .filter(each -> each.name().equals(key))
              .forEach(each ->
                  each.addErrorMessage(
                      "%s: %s"
                          .formatted(
                              finding.code(),
                              ConnectAdvice.reword(finding.code(), finding.message()))));
        } else if (finding.level() == Finding.Level.WARNING) {
          Warning.from(finding).log(MillraceSourceConnector.class);
        }
      }
    }
    return checked;
  }

  private static List<Finding> findings(CapturePlan plan) {
    try {
      return MongoFailures.opened(
          "the source", () -> new Preflight(plan.source(), Optional.empty()).run());
    } catch (MillraceException e) {
      // Omit the cause, in which the driver can quote the password of a mongodb+srv address.
      return List.of(Finding.fault(e.failure()));
    }
  }

  @Override
  public boolean alterOffsets(
      Map<String, String> config, Map<Map<String, ?>, Map<String, ?>> offsets) {
    OffsetRequest.check(offsets);
    return true;
  }

  @Override
  public String version() {
    return VERSION;
  }

  @Override
  public void start(Map<String, String> config) {
    this.config = config;
    this.watch = new CollectionWatch(plan(config), context());
  }

  @Override
  public Class<? extends Task> taskClass() {
    return MillraceSourceTask.class;
  }

  @Override
  public List<Map<String, String>> taskConfigs(int maxTasks) {
    Map<String, String> task = new HashMap<>(config);
    task.put(CLASS, getClass().getName());
    try {
      return Objects.requireNonNull(watch).spread(maxTasks).stream()
          .map(each -> each.in(task))
          .toList();
    } catch (MillraceException e) {
      throw new ConnectException("cannot list the collections: " + e.getMessage(), e);
    }
  }

  @Override
  public void stop() {
    CollectionWatch running = watch;
    if (running != null) {
      running.close();
    }
  }

  @Override
  public ExactlyOnceSupport exactlyOnceSupport(Map<String, String> config) {
    return ExactlyOnceSupport.SUPPORTED;
  }

  @Override
  public ConnectorTransactionBoundaries canDefineTransactionBoundaries(Map<String, String> config) {
    return ConnectorTransactionBoundaries.SUPPORTED;
  }
}
