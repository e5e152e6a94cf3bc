/**
 * What a connector captures, in the one form into which all three dialects of its configuration are
 * translated. Start at {@link CapturePlan}.
 */
package dev.millrace.connect.plan;
