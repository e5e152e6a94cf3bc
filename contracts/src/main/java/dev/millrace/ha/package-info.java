/**
 * The interfaces for high availability: several instances of Millrace elect a leader, which runs
 * the pipelines.
 *
 * <p>Start at {@code Leadership}. {@code SoloLeadership} implements it for a single instance.
 */
package dev.millrace.ha;
