package dev.millrace.table.internal;

/** The names that a target accepts in the setting {@code types}. */
public interface TypeNames {
  /** Accepts only the names of Millrace's own types. */
  TypeNames MILLRACE_ONLY = new TypeNames() {};

  /** Whether the text has the form of a type of the database. Only a server knows if it exists. */
  default boolean isSqlType(String text) {
    return false;
  }

  /** Continues the list of Millrace's own types in an error message. */
  default String furtherNames() {
    return "";
  }
}
