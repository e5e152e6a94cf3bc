/**
 * The interfaces through which the engine writes changes to a target.
 *
 * <p>Start at {@code Sink}. The engine fills a batch ({@code Parcel}), sends it, and waits for its
 * {@code Delivery}. {@code SinkDefaults} and {@code BufferingSink} describe further abilities of a
 * sink.
 */
package dev.millrace.sink;
