/** Collects changes into data files, and maintains the tables between commits. */
package dev.millrace.targets.iceberg.writer;
