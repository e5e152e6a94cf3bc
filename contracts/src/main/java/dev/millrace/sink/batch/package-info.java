/**
 * A batch on its way to a target: the engine fills a {@code Parcel}, sends it, and waits for its
 * {@code Delivery}.
 */
package dev.millrace.sink.batch;
