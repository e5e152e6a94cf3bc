/**
 * The tap's reads of MongoDB apart from the change stream: it lists collections, and reads them in
 * the order of a field. Start at {@link Tables}.
 */
package dev.millrace.tap.read;
