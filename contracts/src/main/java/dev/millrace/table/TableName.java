package dev.millrace.table;

import dev.millrace.model.Namespace;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A template for table names, which may contain {@code {database}} and {@code {collection}}. A
 * template without {@code {collection}} names one table, for a pipeline that follows one
 * collection.
 *
 * @param isUndecided whether the target replaces this template: see {@link #UNDECIDED}
 */
public record TableName(String template, boolean isUndecided) {
  /** Names each table after its collection. */
  public static final TableName OF_COLLECTION = new TableName("{collection}");

  /** Gives the collections of different databases different tables. */
  public static final TableName WITH_DATABASE = new TableName("{database}_{collection}");

  /**
   * The default of a pipeline with several databases. The target replaces it by {@link
   * #WITH_DATABASE}, or by {@link #OF_COLLECTION} if tables have such names. Its text is that of
   * earlier releases, because checkpoints record it.
   */
  public static final TableName UNDECIDED = new TableName(OF_COLLECTION.template(), true);

  private static final Pattern PLACEHOLDER = Pattern.compile("\\{([^{}]*)}");

  public TableName(String template) {
    this(template, false);
  }

  /** Parses a template; empty if it is blank, or has an unknown placeholder or a stray brace. */
  public static Optional<TableName> parse(String text) {
    boolean known =
        PLACEHOLDER
            .matcher(text)
            .results()
            .map(match -> match.group(1))
            .allMatch(place -> place.equals("database") || place.equals("collection"));
    boolean plain =
        PLACEHOLDER.matcher(text).replaceAll("").chars().noneMatch(c -> c == '{' || c == '}');
    return known && plain && !text.isBlank() ? Optional.of(new TableName(text)) : Optional.empty();
  }

  /** Whether the table name includes the collection's name. */
  public boolean isOfEachCollection() {
    return template.contains("{collection}");
  }

  /** Whether the template has no placeholder. */
  public boolean isConstant() {
    return !PLACEHOLDER.matcher(template).find();
  }

  /** Returns the table name for this collection. */
  public String of(Namespace namespace) {
    return PLACEHOLDER
        .matcher(template)
        .replaceAll(match ->
            Matcher.quoteReplacement(
                match.group(1).equals("database") ? namespace.database() : namespace.collection()));
  }
}
