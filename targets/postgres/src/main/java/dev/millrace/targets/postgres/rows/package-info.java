/** Encodes rows, and writes them with upserts or {@code COPY}. */
package dev.millrace.targets.postgres.rows;
