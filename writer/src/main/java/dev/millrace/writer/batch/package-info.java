/**
 * Applies the steps of a batch, such as row writes, drops and renames, in the right order, for all
 * targets with tables. It also keeps track of dead letters, and of the collections whose changes
 * are skipped because their tables reject writes.
 *
 * <p>A target that manages its own transactions extends {@link
 * dev.millrace.writer.batch.TableWriter}, and implements {@link dev.millrace.writer.batch.Tables}.
 */
package dev.millrace.writer.batch;
