package dev.millrace.settings;

/**
 * A required setting is missing or invalid. The error was already reported, so the reader of the
 * configuration catches this exception and continues with the other settings.
 */
public final class InvalidSettingException extends RuntimeException {
  InvalidSettingException(String key) {
    super("the setting " + key + " has no valid value", null, false, false);
  }
}
