/** Checks, starts, reloads and stops the pipelines of this process. */
package dev.millrace.cli.run;
