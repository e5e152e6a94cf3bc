/**
 * Manages all tables of a pipeline: creates, sweeps, renames and drops them, and completes
 * postponed schema changes.
 */
package dev.millrace.sql.catalog;
