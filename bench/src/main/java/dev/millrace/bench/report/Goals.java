package dev.millrace.bench.report;

/**
 * Whether a report shows the goals for speed, memory and space, and fails if one is missed. Such
 * results depend on the machine. Wrong data does not, so it fails a report in both cases.
 */
public enum Goals {
  IGNORED,
  CHECKED
}
