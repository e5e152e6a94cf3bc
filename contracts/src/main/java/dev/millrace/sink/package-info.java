/**
 * The interface through which the engine writes changes to a target.
 *
 * <p>Start at {@code Sink}. Its constants are the {@code SinkTraits}, and its optional abilities
 * the {@code SinkParts}.
 */
package dev.millrace.sink;
