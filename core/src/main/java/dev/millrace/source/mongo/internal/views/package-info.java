/**
 * Keeps views current. MongoDB computes every row; this package decides which rows to ask for.
 *
 * <ul>
 *   <li>Planning: {@code ViewReader} turns a definition into a {@code Flow}, and {@code
 *       ViewPlanner} chooses a {@code Way} for it. {@code PrivateValues} guards private fields.
 *   <li>Changes: start at {@code ViewSource}, which gives each view a {@code ViewFollower}. {@code
 *       RootParts} and {@code GroupParts} compute the <em>parts</em> that a change affects. A part
 *       is the rows of one root document, or of one group. {@code Differences} keeps totals and top
 *       lists.
 *   <li>If the id of a row does not follow from a changed document, {@code RememberedView} keeps a
 *       copy of the rows, and finds the changed ones by comparison.
 *   <li>Snapshots and {@code verify} read through {@code ViewSnapshots}.
 * </ul>
 *
 * <p>{@code core/DESIGN.md} argues why this is right.
 */
package dev.millrace.source.mongo.internal.views;
