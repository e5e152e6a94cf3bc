/** PostgreSQL's DDL, locks, constraints and catalog queries, as the SQL module needs them. */
package dev.millrace.targets.postgres.dialect;
