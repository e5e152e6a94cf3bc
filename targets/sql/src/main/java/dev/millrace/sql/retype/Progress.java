package dev.millrace.sql.retype;

/** The result of one step of the work on a column. */
enum Progress {
  /** The next step can follow at once. */
  CONTINUES,
  /** The next step needs a pause, for example until a lock is free. */
  WAITS,
  /** Nothing is left to do until the table is written again. */
  RESTS
}
