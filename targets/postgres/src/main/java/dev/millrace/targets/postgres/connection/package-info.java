/** Opens connections from a URL, detects those that hang, and explains the server's errors. */
package dev.millrace.targets.postgres.connection;
