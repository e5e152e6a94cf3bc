package dev.millrace.model;

import java.util.Locale;

/**
 * A setting whose change does not affect the data that a pipeline has already written. Millrace
 * stores it with the checkpoint, and warns while the target has data from an earlier value.
 *
 * @param key as in the configuration, such as {@code sink.json}
 * @param value never a secret
 * @param remedy for {@link Effect#AT_FIRST_START}: the reason why a change has no effect, and how
 *     to apply it
 */
public record LastingSetting(String key, String value, Effect effect, String remedy) {
  /** When a change to this value takes full effect. */
  public enum Effect {
    AT_ONCE,
    AFTER_SNAPSHOT,
    AT_FIRST_START
  }

  /** Describes a setting whose change affects only documents that are written afterwards. */
  public static LastingSetting ofDocuments(String key, Object value) {
    return new LastingSetting(key, text(value), Effect.AFTER_SNAPSHOT, "");
  }

  /** Describes a setting that takes effect only when the pipeline or a table is created. */
  public static LastingSetting ofFirstStart(String key, Object value, String remedy) {
    return new LastingSetting(key, text(value), Effect.AT_FIRST_START, remedy);
  }

  /**
   * If the condition is true, marks this value as one that needs no correction of existing data.
   */
  public LastingSetting atOnceIf(boolean condition) {
    return condition ? new LastingSetting(key, value, Effect.AT_ONCE, "") : this;
  }

  private static String text(Object value) {
    return value instanceof Enum<?> word ? word.name().toLowerCase(Locale.ROOT) : value.toString();
  }
}
