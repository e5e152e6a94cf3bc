package dev.millrace.targets.crate;

import dev.millrace.table.TableName;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A table name as users write it: {@code table} or {@code schema.table}, quoted or not. */
record CrateTableAddress(Optional<String> schema, String name) {
  static final String EXPECTED = "a table name, or schema.table";

  private static final String PART = "\"(?:[^\"]|\"\")+\"|[^\".]+";
  private static final Pattern ADDRESS = Pattern.compile("(?:(%s)\\.)?(%s)".formatted(PART, PART));

  /** Keeps the letter case, even without quotes. Returns empty for an invalid name. */
  static Optional<CrateTableAddress> parse(String text) {
    Matcher matcher = ADDRESS.matcher(text);
    if (!matcher.matches()) {
      return Optional.empty();
    }
    String name = bare(matcher.group(2));
    // Reject placeholders such as {collection}, because this address is for `millrace cdc-relay`,
    // which replicates only one collection.
    return TableName.parse(name)
        .filter(TableName::isConstant)
        .map(it ->
            new CrateTableAddress(
                Optional.ofNullable(matcher.group(1)).map(CrateTableAddress::bare), name));
  }

  private static String bare(String part) {
    return part.startsWith("\"")
        ? part.substring(1, part.length() - 1).replace("\"\"", "\"")
        : part;
  }

  /** Returns the name quoted for SQL. */
  @Override
  public String toString() {
    return schema.map(it -> quoted(it) + ".").orElse("") + quoted(name);
  }

  private static String quoted(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }
}
