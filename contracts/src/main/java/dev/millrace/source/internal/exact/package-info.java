/** What the engine and a source tell each other, so that batches are states that MongoDB had. */
package dev.millrace.source.internal.exact;
