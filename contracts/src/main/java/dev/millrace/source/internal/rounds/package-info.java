/** What the engine must know of a source to read a steady stream in rounds. */
package dev.millrace.source.internal.rounds;
