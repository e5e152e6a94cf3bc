package dev.millrace.codes;

import java.util.List;

/**
 * The error codes of one part of the program. A part registers its section in {@code
 * META-INF/services/dev.millrace.codes.CodeSection}.
 */
public interface CodeSection {
  /** The heading over these codes, such as "PostgreSQL". */
  String title();

  List<Code> codes();
}
