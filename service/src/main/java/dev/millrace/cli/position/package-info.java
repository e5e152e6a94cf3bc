/** Shows and changes resume positions. */
package dev.millrace.cli.position;
