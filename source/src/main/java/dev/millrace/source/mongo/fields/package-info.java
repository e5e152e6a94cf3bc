/**
 * Finds misspelt field names in the configuration.
 *
 * <p>{@code SourceFields} lists the fields that the source's settings name, and {@code
 * CollectionSample} asks MongoDB which fields exist. {@code UnknownFields} compares the two.
 */
package dev.millrace.source.mongo.fields;
