/** Publishes each batch with its checkpoint, and repairs batches that were stored in part. */
package dev.millrace.targets.nats.publish;
