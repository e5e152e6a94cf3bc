/**
 * Decides from a view's definition how to keep it current.
 *
 * <p>{@code ViewReader} turns the definition into a {@code Flow}, and {@code ViewPlanner} chooses a
 * {@code Way} for it. The result is a {@code View}. {@code PrivateValues} guards private fields.
 */
package dev.millrace.views.plan;
