package dev.millrace.sql.database;

import dev.millrace.writer.columns.internal.types.Conversion;
import java.util.Optional;

/**
 * A column as the database's catalog describes it.
 *
 * @param sqlType as in {@code CREATE TABLE}
 * @param conversion how a field's values are converted if a user has declared the column
 * @param isWritable false if the database computes its values
 * @param isRequired whether the table rejects a row that has no value for it
 * @param constantDefault the SQL of its default, if that is the same for every row
 * @param hasComputedDefault whether it has any other default, such as the time or a sequence
 * @param isIdentity whether it is declared {@code AS IDENTITY}
 */
public record ColumnDefinition(
    String name,
    String sqlType,
    Conversion conversion,
    boolean isWritable,
    boolean isRequired,
    Optional<String> constantDefault,
    boolean hasComputedDefault,
    boolean isIdentity) {}
