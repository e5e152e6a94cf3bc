/** Configures the log and formats its lines. */
package dev.millrace.cli.log;
