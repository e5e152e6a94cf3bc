/** The command {@code remove}, which deletes Millrace's own records of a pipeline. */
package dev.millrace.cli.remove;
