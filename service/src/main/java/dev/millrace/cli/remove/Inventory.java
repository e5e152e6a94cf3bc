package dev.millrace.cli.remove;

import dev.millrace.removal.internal.TargetRecords;
import java.util.List;

/**
 * What a {@link Removal} would delete now, and what would stay.
 *
 * @param deletable the records to delete, in words
 * @param deadLetters how many dead letters are among them
 * @param tables the pipeline's data, which it never deletes
 * @param staying the records that stay, in words, apart from the term
 */
public record Inventory(
    List<String> deletable,
    long deadLetters,
    List<TargetRecords.Table> tables,
    List<String> staying) {}
