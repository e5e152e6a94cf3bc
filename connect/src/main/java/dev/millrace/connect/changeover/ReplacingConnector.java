package dev.millrace.connect.changeover;

import dev.millrace.connect.MillraceSourceConnector;
import dev.millrace.model.Finding;
import java.util.Map;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;

/** Base class of the connectors that accept another connector's configuration. */
public abstract class ReplacingConnector extends MillraceSourceConnector {
  private final ConfigDef definition;
  private final String uriKey;

  /**
   * @param uriKey the key of the MongoDB connection string
   */
  protected ReplacingConnector(ConfigDef definition, String uriKey) {
    this.definition = definition;
    this.uriKey = uriKey;
  }

  @Override
  public ConfigDef config() {
    return definition;
  }

  @Override
  protected String keyOf(Finding finding) {
    return uriKey;
  }

  /** Also reports invalid combinations of values that are each valid. */
  @Override
  public Config validate(Map<String, String> values) {
    try {
      return super.validate(values);
    } catch (ConfigException e) {
      Config checked = new Config(definition.validate(values));

      checked.configValues().stream()
          .filter(value -> e instanceof InvalidKeyException it && it.key().equals(value.name()))
          .findFirst()
          .or(() -> checked.configValues().stream().filter(this::isUri).findFirst())
          .ifPresent(value -> value.addErrorMessage(e.getMessage()));
      return checked;
    }
  }

  private boolean isUri(ConfigValue value) {
    return value.name().equals(uriKey);
  }
}
