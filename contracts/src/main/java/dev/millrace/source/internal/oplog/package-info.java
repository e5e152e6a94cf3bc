/** What the engine and {@code check} compute from a source's description of its oplog. */
package dev.millrace.source.internal.oplog;
