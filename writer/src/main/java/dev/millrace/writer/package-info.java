/**
 * Contains the shared logic for replicating collections to the tables of a target system. To
 * support a new system, a developer implements only a few operations, such as creating a table and
 * writing rows. Start at {@link dev.millrace.writer.TableTarget}.
 */
package dev.millrace.writer;
