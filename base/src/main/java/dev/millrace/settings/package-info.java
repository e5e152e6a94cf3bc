/**
 * Typed keys of a configuration. A target declares its {@link dev.millrace.settings.Setting}s once;
 * from them Millrace reads the configuration, reports errors and writes the manual.
 */
package dev.millrace.settings;
