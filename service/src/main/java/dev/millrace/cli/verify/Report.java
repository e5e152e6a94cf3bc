package dev.millrace.cli.verify;

import dev.millrace.cli.common.Console;
import dev.millrace.verify.RowId;
import java.util.Map;
import org.bson.BsonValue;

/** The result of {@code millrace verify} for one pipeline. */
interface Report {
  /** The documents that a repair sends again. */
  Map<RowId, BsonValue> toRepair();

  /** Returns the findings as one line of JSON. */
  String json();

  /** Prints the result, and returns the exit code. */
  int print(Console console);
}
