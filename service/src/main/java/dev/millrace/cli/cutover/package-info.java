/** {@code millrace cutover}, which ends a move to a target that replaces the source. */
package dev.millrace.cli.cutover;
