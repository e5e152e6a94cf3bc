/** Commands that send a request to the running instance. */
package dev.millrace.cli.control;
