package dev.millrace.table.internal;

/** The value of a field that is null. It shows that the field exists, but not its type. */
public enum NullValue {
  INSTANCE
}
