package dev.millrace.source.internal;

import dev.millrace.model.Namespace;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.jspecify.annotations.Nullable;

/**
 * Selects collections by Java's regular expressions, which match whole names and ignore case. An
 * empty list selects all names, or excludes none. Thread-safe.
 */
public final class NameExpressions {
  public static final NameExpressions ALL =
      new NameExpressions(List.of(), List.of(), List.of(), List.of());

  private static final int MAX_CACHED_NAMES = 10_000;

  private final List<Pattern> databases;
  private final List<Pattern> excludedDatabases;
  private final List<Pattern> collections;
  private final List<Pattern> excludedCollections;

  /** Each event asks for its collection, and a list can have hundreds of expressions. */
  private final Map<Namespace, Boolean> answers = new ConcurrentHashMap<>();

  /**
   * The expressions for collections match {@code database.collection}.
   *
   * @throws java.util.regex.PatternSyntaxException if an expression is invalid
   */
  public NameExpressions(
      List<String> databases,
      List<String> excludedDatabases,
      List<String> collections,
      List<String> excludedCollections) {
    this.databases = compile(databases);
    this.excludedDatabases = compile(excludedDatabases);
    this.collections = compile(collections);
    this.excludedCollections = compile(excludedCollections);
  }

  private static List<Pattern> compile(List<String> expressions) {
    return expressions.stream()
        .sorted()
        .map(it -> Pattern.compile(it, Pattern.CASE_INSENSITIVE))
        .toList();
  }

  public List<Pattern> databases() {
    return databases;
  }

  public List<Pattern> excludedDatabases() {
    return excludedDatabases;
  }

  public List<Pattern> collections() {
    return collections;
  }

  public List<Pattern> excludedCollections() {
    return excludedCollections;
  }

  public boolean isAll() {
    return databases.isEmpty()
        && excludedDatabases.isEmpty()
        && collections.isEmpty()
        && excludedCollections.isEmpty();
  }

  public boolean includes(Namespace collection) {
    if (isAll()) {
      return true;
    }
    if (answers.size() > MAX_CACHED_NAMES) {
      answers.clear();
    }
    return answers.computeIfAbsent(
        collection,
        it ->
            selects(databases, excludedDatabases, it.database())
                && selects(collections, excludedCollections, it.toString()));
  }

  /** Whether a collection of this database may be included. */
  @SuppressWarnings("JdkObsolete") // Only hitEnd tells whether a longer text could match.
  public boolean includesDatabase(String name) {
    return selects(databases, excludedDatabases, name)
        && (collections.isEmpty()
            || collections.stream()
                .map(it -> it.matcher(name + "."))
                // A longer name can match only if the attempt has reached the end of this one.
                .anyMatch(it -> it.matches() || it.hitEnd()));
  }

  private static boolean selects(List<Pattern> included, List<Pattern> excluded, String name) {
    Predicate<Pattern> matches = it -> it.matcher(name).matches();
    return (included.isEmpty() || included.stream().anyMatch(matches))
        && excluded.stream().noneMatch(matches);
  }

  /** Returns the stored form, which {@link #of} reads. */
  public BsonDocument toDocument() {
    return new BsonDocument("databases", array(databases))
        .append("without_databases", array(excludedDatabases))
        .append("collections", array(collections))
        .append("without_collections", array(excludedCollections));
  }

  public static NameExpressions of(BsonDocument stored) {
    return new NameExpressions(
        texts(stored.getArray("databases")),
        texts(stored.getArray("without_databases")),
        texts(stored.getArray("collections")),
        texts(stored.getArray("without_collections")));
  }

  private static BsonArray array(List<Pattern> expressions) {
    return new BsonArray(expressions.stream().map(it -> new BsonString(it.pattern())).toList());
  }

  private static List<String> texts(BsonArray array) {
    return array.stream().map(it -> it.asString().getValue()).toList();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof NameExpressions it && toDocument().equals(it.toDocument());
  }

  @Override
  public int hashCode() {
    return toDocument().hashCode();
  }

  @Override
  public String toString() {
    return toDocument().toJson();
  }
}
