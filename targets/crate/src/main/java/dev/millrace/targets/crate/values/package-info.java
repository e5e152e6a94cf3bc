/** Decides which JSON values a column holds exactly, and converts them, without a server. */
package dev.millrace.targets.crate.values;
