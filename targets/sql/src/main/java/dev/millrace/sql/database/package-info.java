/** The interfaces that each SQL database implements, and helpers that run statements. */
package dev.millrace.sql.database;
