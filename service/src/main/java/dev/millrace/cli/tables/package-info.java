/** Upgrades the tables of a stopped pipeline. */
package dev.millrace.cli.tables;
