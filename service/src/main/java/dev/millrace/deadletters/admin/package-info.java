/**
 * What the commands and the HTTP API do with all the dead letters of a pipeline: read them in
 * pages, and {@link DeadLetterReplay replay} them.
 */
package dev.millrace.deadletters.admin;
