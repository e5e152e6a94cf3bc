/**
 * Holds a collection back if its documents would show a value that the settings are meant to hide.
 *
 * <p>Start at {@link PrivacyHolds}.
 */
package dev.millrace.source.mongo.holds;
