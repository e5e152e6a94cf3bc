/**
 * The interface that a target implements, {@link dev.millrace.writer.storage.TableStorage}, with
 * its optional extensions and the types that its methods and callers use.
 */
package dev.millrace.writer.storage;
