/**
 * Finds misspelt field names in the configuration. Each setting describes its paths as {@code
 * NamedField}s, and {@code UnknownFields} compares them with samples of the source.
 */
package dev.millrace.source.internal.fields;
