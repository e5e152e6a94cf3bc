/**
 * Keeps views current. MongoDB computes every row; Millrace decides which rows to ask for.
 *
 * <p>{@code ViewOpener} is the entry point. For changes, start at {@code ViewSource}, which gives
 * each view a {@code ViewFollower}. Snapshots and {@code verify} read through {@code
 * ViewSnapshots}. They use three packages, of which each needs only the earlier ones: {@code plan},
 * {@code query} and {@code remembered}.
 *
 * <p>{@code views/DESIGN.md} argues why this is right.
 */
package dev.millrace.views;
