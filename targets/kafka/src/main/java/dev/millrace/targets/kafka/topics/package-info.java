/** Creates topics, detects outside changes to them, and stores the pipeline's state. */
package dev.millrace.targets.kafka.topics;
