/**
 * The interfaces with which a kind of target makes itself known to Millrace's configuration and
 * commands.
 *
 * <p>Start at {@code TargetType}, which describes a kind of target, and at {@code Target}, the
 * configured target of one pipeline. Its constants are the {@code TargetTraits}, and its optional
 * abilities the {@code TargetParts}.
 */
package dev.millrace.targets;
