/**
 * Loads the pages of a batch's rows over further connections, while writes wait for the server's
 * storage. Start at {@link dev.millrace.targets.postgres.readahead.PostgresReadAhead}.
 */
package dev.millrace.targets.postgres.readahead;
