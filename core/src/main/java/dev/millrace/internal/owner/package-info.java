/**
 * Holds only {@link dev.millrace.internal.owner.Origin}, which the openers of released versions
 * name in their signatures. The rules for owners are in {@code dev.millrace.owner.internal}.
 */
package dev.millrace.internal.owner;
