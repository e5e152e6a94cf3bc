/** Completes a move to another MongoDB, and prepares the pipeline in the reverse direction. */
package dev.millrace.targets.mongodb.cutover;
