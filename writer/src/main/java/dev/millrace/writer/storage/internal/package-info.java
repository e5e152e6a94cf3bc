/** How a storage keeps the owners of its tables. */
package dev.millrace.writer.storage.internal;
