/** Files in a folder, S3, Google Cloud Storage or Azure, and the keys for them. */
package dev.millrace.targets.iceberg.storage;
