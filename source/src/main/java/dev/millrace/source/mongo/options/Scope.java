package dev.millrace.source.mongo.options;

import dev.millrace.model.CopyState;
import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.internal.NameExpressions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonRegularExpression;
import org.bson.BsonString;
import org.jspecify.annotations.Nullable;

/**
 * The collections that a pipeline follows: by name, by pattern ({@code orders_*}), or all of a
 * database or deployment. The client tests every event; the server's filter only saves work.
 *
 * @param database null for the whole deployment; patterns then have the form {@code
 *     database.collection}
 * @param patterns names and patterns; empty means all
 * @param own Millrace's own collections, which are never followed
 * @param removed names and patterns that an operator has removed, or that another reader follows
 * @param excluded names and patterns that must not appear in the target, not even by a rename
 * @param excludesTemporary whether the temporary collections of {@code $out} are excluded too.
 *     Their names do not show which collection they will become, and so which rules apply.
 * @param expressions a further selection, which a collection must pass too
 */
public record Scope(
    @Nullable String database,
    List<String> patterns,
    Set<Namespace> own,
    Set<String> removed,
    Set<String> excluded,
    boolean excludesTemporary,
    NameExpressions expressions) {

  private static final Set<String> SYSTEM_DATABASES = Set.of("admin", "local", "config");

  /**
   * The databases in which Atlas, MongoDB Search, Device Sync and mongosync keep their own state
   * (https://www.mongodb.com/docs/atlas/reference/internal-database/). A copy would overwrite that
   * of the target, so a scope includes one only if it has its exact name.
   */
  private static final Pattern SERVICE_DATABASES =
      Pattern.compile("^(?:__mdb_internal_|__realm_sync|mongosync_reserved_for_)");

  private static final Pattern BEING_CONVERTED =
      Pattern.compile("(?s)tmp\\w{5}\\.convertToCapped\\..+");

  /** The state of Queryable Encryption, which only the server that wrote it can use. */
  private static final Pattern ENCRYPTION_STATE =
      Pattern.compile("(?s)enxcol_\\..+\\.(esc|ecc|ecoc|ecoc\\.compact)");

  public Scope {
    patterns = List.copyOf(new LinkedHashSet<>(patterns));
    own = Set.copyOf(own);
    removed = Set.copyOf(removed);
    excluded = Set.copyOf(excluded);
  }

  /** Creates a scope without regular expressions. */
  public Scope(
      @Nullable String database,
      List<String> patterns,
      Set<Namespace> own,
      Set<String> removed,
      Set<String> excluded,
      boolean excludesTemporary) {
    this(database, patterns, own, removed, excluded, excludesTemporary, NameExpressions.ALL);
  }

  /** Creates a scope without exclusions. */
  public Scope(
      @Nullable String database, List<String> patterns, Set<Namespace> own, Set<String> removed) {
    this(database, patterns, own, removed, Set.of(), false);
  }

  /** Creates a scope without removed or excluded collections. */
  public Scope(@Nullable String database, List<String> patterns, Set<Namespace> own) {
    this(database, patterns, own, Set.of());
  }

  /**
   * Applies an operator's edits. A removal wins over an addition. Edits without effect are ignored,
   * so that the fingerprint stays the same.
   */
  public Scope edited(CopyState.Edits edits) {
    List<String> wanted = new ArrayList<>(patterns);
    for (String name : patterns.isEmpty() ? Set.<String>of() : edits.added()) {
      if (!NamePattern.matchesAny(wanted, name)) {
        wanted.add(name);
      }
    }
    Set<String> without = new TreeSet<>(removed);
    without.addAll(edits.removed());
    List<String> left = wanted.stream().filter(name -> !without.contains(name)).toList();
    // Keep the list non-empty, because an empty list means all collections.
    List<String> next = left.isEmpty() ? wanted : left;
    without.removeIf(name -> !next.isEmpty() && next.stream().noneMatch(p -> mayOverlap(p, name)));
    return new Scope(database, next, own, without, excluded, excludesTemporary, expressions);
  }

  /** Returns this scope without the temporary collections of {@code $out}. */
  public Scope withoutTemporary() {
    return new Scope(database, patterns, own, removed, excluded, true, expressions);
  }

  /** Returns this scope with other {@link #expressions}. */
  public Scope selecting(NameExpressions names) {
    return new Scope(database, patterns, own, removed, excluded, excludesTemporary, names);
  }

  /** Whether a collection may match both names or patterns. Two patterns are assumed to overlap. */
  private static boolean mayOverlap(String one, String other) {
    return NamePattern.matches(one, other)
        || NamePattern.matches(other, one)
        || (NamePattern.isPattern(one) && NamePattern.isPattern(other));
  }

  /** Whether the pipeline follows the whole deployment, rather than one database. */
  public boolean isDeployment() {
    return database == null;
  }

  /** Whether this database belongs to MongoDB or one of its services. */
  public static boolean isSystemDatabase(String database) {
    return SYSTEM_DATABASES.contains(database) || SERVICE_DATABASES.matcher(database).find();
  }

  private boolean leavesAlone(String name) {
    return SYSTEM_DATABASES.contains(name)
        || (isSystemDatabase(name)
            && !name.equals(database)
            && patterns.stream().noneMatch(it -> it.startsWith(name + ".")));
  }

  /** Whether this is a temporary collection of {@code convertToCapped}, which no scope includes. */
  public static boolean isBeingConverted(Namespace namespace) {
    return BEING_CONVERTED.matcher(namespace.collection()).matches();
  }

  /** Whether this name is followed. The collection need not exist. */
  public boolean includes(Namespace namespace) {
    if (own.contains(namespace)
        || leavesAlone(namespace.database())
        || namespace.collection().startsWith("system.")
        || isBeingConverted(namespace)
        || ENCRYPTION_STATE.matcher(namespace.collection()).matches()
        || (database != null && !database.equals(namespace.database()))) {
      return false;
    }
    String name = nameForPatterns(namespace);
    return (patterns.isEmpty() || NamePattern.matchesAny(patterns, name))
        && !NamePattern.matchesAny(removed, name)
        && !excludes(namespace)
        && expressions.includes(namespace);
  }

  /** Whether this name must not appear in the target. */
  public boolean excludes(Namespace namespace) {
    return NamePattern.matchesAny(excluded, nameForPatterns(namespace))
        || (excludesTemporary && PrivateFields.isTemporary(namespace));
  }

  /** The removed and the excluded names and patterns, sorted. */
  public Set<String> leftOut() {
    Set<String> all = new TreeSet<>(removed);
    all.addAll(excluded);
    return all;
  }

  /**
   * Returns a collection's name as patterns match it: with its database only in a scope of a whole
   * deployment.
   */
  public String nameForPatterns(Namespace namespace) {
    return database != null ? namespace.collection() : namespace.toString();
  }

  /** Whether the scope may include collections of this database. */
  public boolean includesDatabase(String name) {
    if (leavesAlone(name) || !expressions.includesDatabase(name)) {
      return false;
    }
    if (database != null) {
      return database.equals(name);
    }
    if (excluded.stream()
        .anyMatch(it -> it.endsWith(".*") && NamePattern.matches(it, name + "."))) {
      return false;
    }
    return patterns.isEmpty()
        || patterns.stream()
            .anyMatch(
                pattern -> NamePattern.matches(pattern.substring(0, pattern.indexOf('.')), name));
  }

  /** The collections that are named explicitly, not by a pattern. */
  public List<Namespace> named() {
    List<Namespace> names = new ArrayList<>();
    for (String pattern : patterns) {
      if (NamePattern.isPattern(pattern)
          || NamePattern.matchesAny(removed, pattern)
          || NamePattern.matchesAny(excluded, pattern)
          || isSecondSpelling(pattern, patterns)) {
        continue;
      }
      names.add(namespace(pattern));
    }
    return names;
  }

  /**
   * Whether {@code name} begins with the scope's database, like {@code shop.users}, and {@code
   * among} also has the short form, {@code users}. The configuration adds both forms, but messages
   * should show only one.
   */
  public boolean isSecondSpelling(String name, Collection<String> among) {
    return database != null
        && name.startsWith(database + ".")
        && among.contains(name.substring(database.length() + 1));
  }

  /** Splits a name or pattern of this scope into database and collection. */
  public Namespace namespace(String pattern) {
    return database != null ? new Namespace(database, pattern) : Namespace.parse(pattern);
  }

  /** Converts names and patterns of this scope to the form {@code database.collection}. */
  public List<String> qualified(Collection<String> names) {
    return names.stream()
        .filter(it -> !isSecondSpelling(it, names))
        .map(it -> namespace(it).toString())
        .toList();
  }

  /** The followed names and patterns in the form {@code database.collection}; never empty. */
  public List<String> qualifiedPatterns() {
    return patterns.isEmpty()
        ? List.of((database == null ? "*" : database) + ".*")
        : qualified(patterns);
  }

  /** Describes the followed collections for messages. */
  public String description() {
    String followed =
        patterns.isEmpty()
            ? (database == null ? "all databases" : "database " + database)
            : String.join(", ", qualifiedPatterns());
    return followed
        + (leftOut().isEmpty() ? "" : ", except " + String.join(", ", qualified(leftOut())))
        + (expressions.isAll() ? "" : ", as far as the regular expressions select them");
  }

  /**
   * A fingerprint that is equal for scopes that follow the same collections. Checkpoints store it.
   */
  public String fingerprint() {
    return (database == null ? "*" : database)
        + "/"
        + (patterns.isEmpty() ? "*" : String.join(",", new TreeSet<>(patterns)))
        + (leftOut().isEmpty() ? "" : "/-" + String.join(",-", leftOut()))
        + (expressions.isAll() ? "" : "/" + expressions);
  }

  /** Returns queries for the change events of Millrace's and of the services' own collections. */
  public BsonArray ownCollectionFilters() {
    BsonArray ones = new BsonArray();
    for (Namespace each : own) {
      ones.add(
          new BsonDocument("ns.db", new BsonString(each.database()))
              .append("ns.coll", new BsonString(each.collection())));
    }
    if (isDeployment() && patterns.stream().noneMatch(SERVICE_DATABASES.asPredicate())) {
      ones.add(new BsonDocument("ns.db", new BsonRegularExpression(SERVICE_DATABASES.pattern())));
    }
    return ones;
  }
}
