/** Commits to several tables exactly once, with the state table and the index of rows. */
package dev.millrace.targets.iceberg.commit;
