/** Runs comparisons of source and target, reports them, and requests repairs. */
package dev.millrace.cli.verify;
