package dev.millrace.api;

import java.util.List;

/**
 * An element of a pipeline's {@code notices}: the first of alike messages, and a table of the
 * values in which they differ.
 *
 * @param list the pipeline's list from which it comes
 */
public record NoticeInfo(
    String text, List<String> headings, List<List<String>> rows, String shortText, String list) {
  public static final String POSTPONED_CHANGES = "postponed_changes";
  public static final String MISSING_VALUES = "missing_values";
  public static final String COLUMN_TYPES = "column_types";
}
