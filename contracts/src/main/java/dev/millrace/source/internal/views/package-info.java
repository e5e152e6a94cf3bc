/** What the source of live views tells the engine and {@code verify}, besides the rows. */
package dev.millrace.source.internal.views;
