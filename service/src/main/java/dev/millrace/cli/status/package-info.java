/** Shows the state of pipelines and their snapshots. */
package dev.millrace.cli.status;
