/**
 * Converts values to the types that users give their columns. Start at {@link
 * dev.millrace.targets.postgres.types.TypeCatalog}.
 */
package dev.millrace.targets.postgres.types;
