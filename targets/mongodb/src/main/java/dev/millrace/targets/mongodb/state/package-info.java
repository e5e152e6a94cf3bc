/**
 * Millrace's own collections in the target: checkpoint, commit point, suspensions and dead letters.
 */
package dev.millrace.targets.mongodb.state;
