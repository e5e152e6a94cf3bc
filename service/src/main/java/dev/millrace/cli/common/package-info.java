/** Options, exit codes and output that several commands share. */
package dev.millrace.cli.common;
