/**
 * How a setting tells the source which paths it names, so that the source can find misspelt ones.
 */
package dev.millrace.source.internal.fields;
