/**
 * Apache Iceberg as a target. targets/iceberg/DESIGN.md explains why a commit happens exactly once.
 * Read in this order:
 *
 * <ol>
 *   <li>{@code IcebergSink} and {@code LakeWriter} turn batches into data files.
 *   <li>{@code CommitProtocol} stores a {@code PendingCommit}, and applies it to the tables.
 *   <li>{@code TableCommit} replaces the rows of one table, which it finds in the {@code RowIndex}.
 *   <li>{@code Maintenance} compacts tables and removes unused files.
 * </ol>
 */
package dev.millrace.targets.iceberg;
