package dev.millrace.targets.crate.tables;

import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.values.Column;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The result of {@code SHOW CREATE TABLE}, in which every name is quoted. */
public record TableDefinition(String sql) {
  private static final Pattern TOKEN =
      Pattern.compile(
          "(?<name>(?:\"[^\"]*+\")++)|'[^']*+'|OBJECT\\((?<policy>[A-Z]+)\\)|(?:NUMERIC|VARCHAR|CHARACTER)\\((?<length>\\d+)(?:, ?(?<scale>\\d+))?\\)|\\w++|[(),]");

  private static final String DATA = "   \"data\" ";
  private static final Pattern UNTYPED =
      Pattern.compile("(?m)\n +\".*\" (ARRAY\\()*UNDEFINED\\)*,?$");

  /** Keywords that appear in a definition only if a user has customized the table. */
  private static final Set<String> CUSTOMIZING_KEYWORDS =
      Set.of(
          "FULLTEXT",
          "GENERATED",
          "DEFAULT",
          "CHECK",
          "GEO_POINT",
          "GEO_SHAPE",
          "FLOAT_VECTOR",
          "IP",
          "VARCHAR",
          "INTEGER",
          "SMALLINT",
          "REAL");

  public static TableDefinition of(CrateClient client, String schema, String table) {
    String show = "SHOW CREATE TABLE " + CrateTable.quoted(schema, table);
    return new TableDefinition(
        client.run("reading the definition of", table, show).rows().get(0).get(0).asString());
  }

  /**
   * Whether a user has added indexes, column types or constraints, or the table's settings differ
   * from those of {@code plain}.
   */
  public boolean isCustomized(TableDefinition plain) {
    return TOKEN
            .matcher(sql)
            .results()
            .anyMatch(it -> CUSTOMIZING_KEYWORDS.contains(it.group().replaceFirst("\\(.*", "")))
        || !sql.contains("\"data_misfit\" TEXT INDEX OFF")
        || !settings().equals(plain.settings());
  }

  /** Returns the table's settings, except {@code blocks.*}, which the server sets itself. */
  private List<String> settings() {
    return sql.lines()
        .dropWhile(line -> !line.startsWith("WITH ("))
        .filter(line -> !line.contains("\"blocks."))
        .toList();
  }

  /** Returns the statement that creates a table with this definition under another name. */
  public String named(String quoted) {
    return "CREATE TABLE IF NOT EXISTS %s (%s"
        .formatted(quoted, declarable(sql.substring(sql.indexOf('\n'))));
  }

  /** Returns the type of the column {@code data}, with its nested columns and their indexes. */
  public String typeOfData() {
    List<String> lines = sql.lines().dropWhile(it -> !it.startsWith(DATA)).toList();
    String nested =
        lines.stream()
            .skip(1)
            .takeWhile(it -> it.startsWith("    "))
            .collect(Collectors.joining("\n"));
    return declarable(lines.getFirst().substring(DATA.length()) + "\n" + nested + "\n)");
  }

  /** Removes the columns without a type, which the server shows but does not accept. */
  private static String declarable(String definition) {
    return UNTYPED
        .matcher(definition)
        .replaceAll("")
        .replaceAll(",(\n *\\))", "$1")
        .replaceAll(" AS \\(\n *\\)", "");
  }

  /**
   * The policy of each object by its path: {@code dynamic}, {@code strict} or {@code ignored}.
   * Before CrateDB 5.10, {@code information_schema} does not have it.
   */
  Map<List<String>, String> objectPolicies() {
    Map<List<String>, String> policies = new HashMap<>();
    forEachToken((path, token) -> {
      if (token.group("policy") != null) {
        policies.putIfAbsent(path, token.group("policy").toLowerCase(Locale.ROOT));
      }
    });
    return policies;
  }

  /**
   * The size of each type that has one, by its column's path. {@code information_schema} lacks the
   * scale.
   */
  Map<List<String>, Column.Size> sizes() {
    Map<List<String>, Column.Size> sizes = new HashMap<>();
    forEachToken((path, token) -> {
      if (token.group("length") != null) {
        sizes.putIfAbsent(
            path,
            new Column.Size(
                Integer.parseInt(token.group("length")),
                Integer.parseInt(Objects.requireNonNullElse(token.group("scale"), "0"))));
      }
    });
    return sizes;
  }

  /** Passes on each part of a column's definition, with that column's path. */
  private void forEachToken(BiConsumer<List<String>, Matcher> action) {
    // For each open parenthesis, the path of the column that is being defined in it.
    List<List<String>> paths = new ArrayList<>(List.of(List.of()));
    String previous = "";
    for (Matcher token = TOKEN.matcher(sql); token.find(); previous = token.group()) {
      String text = token.group();
      if (text.equals("(")) {
        paths.add(paths.getLast());
      } else if (text.equals(")")) {
        paths.removeLast();

      } else if (token.group("name") != null && (previous.equals("(") || previous.equals(","))) {
        paths.removeLast();
        List<String> path = new ArrayList<>(paths.getLast());
        path.add(text.substring(1, text.length() - 1).replace("\"\"", "\""));
        paths.add(path);
      } else {
        action.accept(paths.getLast(), token);
      }
    }
  }
}
