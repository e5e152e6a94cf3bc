/**
 * Reads a server without using a change stream. The pipeline then repeats its snapshots at an
 * interval; each is called a scan.
 *
 * <p>Start at {@code ScanReader}, which reads the documents. {@code EmptyStream} takes the place of
 * the change stream, and {@code ScanClock} generates substitutes for cluster times.
 */
package dev.millrace.source.mongo.scan;
