/** What {@code verify} has found in a target, kept until it is no longer true. */
package dev.millrace.verify.record;
