/**
 * Divides the heap among the pipelines of a process. Start reading at {@link
 * dev.millrace.internal.memory.MemoryBudget}.
 */
package dev.millrace.internal.memory;
