/**
 * Tells the engine which collections it must hold back, because their documents would show values
 * that the settings are meant to hide.
 */
package dev.millrace.source.internal.holds;
