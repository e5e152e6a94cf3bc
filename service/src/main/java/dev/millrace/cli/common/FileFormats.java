package dev.millrace.cli.common;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Names the way to CSV, Parquet, DuckDB and JSON lines. Users try them as targets, but Millrace
 * reaches them only through SQLite or stdout.
 */
final class FileFormats {
  private static final String PAGE = "docs/getting-started/files.md";

  /** For the help, and for an address that suggests no format. */
  static final String OVERVIEW =
      "For CSV, Parquet or DuckDB, copy to a file such as shop.db first. For JSON lines, copy to stdout. See "
          + PAGE;

  /** A format as a whole word, a scheme, or the ending of a file that may be compressed. */
  private static final Pattern FORMAT =
      Pattern.compile(
          "(?:^|\\.(?=[^:]*$))(csv|parquet|duckdb|ddb|jsonl?|ndjson)(?::|(?:\\.gz|\\.zst|/)?$)");

  private FileFormats() {}

  /**
   * Returns the commands that lead to the format that the address names, or empty if it names none.
   * The text does not repeat the address, which may contain a password.
   */
  static Optional<String> adviceFor(String address) {
    return FORMAT
        .matcher(address.toLowerCase(Locale.ROOT))
        .results()
        .findFirst()
        .map(found -> wayTo(found.group(1)) + "\nSee " + PAGE);
  }

  private static String wayTo(String format) {
    return switch (format) {
      case "duckdb", "ddb" ->
          """
          TARGET names DuckDB, which is not a target. Copy to a database file, which DuckDB opens:
            %s copy "$MONGO_URI" shop.db
            duckdb -readonly shop.db\
          """
              .formatted(Advice.program());
      case "json", "jsonl", "ndjson" ->
          """
          TARGET names a JSON file, which is not a target. Copy to stdout, and let jq 1.7 or newer keep the documents. For the collection orders:
            %s copy "$MONGO_URI" - --scan --collections orders | jq -c '.fullDocument // empty' > orders.jsonl\
          """
              .formatted(Advice.program());
      default ->
          """
          TARGET names a .%2$s file, which is not a target. Copy to a database file, and let DuckDB export it. For the collection orders:
            %1$s copy "$MONGO_URI" shop.db
            duckdb -readonly shop.db "COPY orders TO 'orders.%2$s'"\
          """
              .formatted(Advice.program(), format);
    };
  }
}
