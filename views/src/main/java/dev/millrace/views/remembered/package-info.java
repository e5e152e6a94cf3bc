/**
 * Keeps a copy of a view's rows, if the id of a row does not follow from a changed document.
 *
 * <p>Start at {@code RememberedView}, which finds the changed rows by comparison with that copy.
 * {@code Differences} keeps totals and top lists.
 */
package dev.millrace.views.remembered;
