package dev.millrace.targets.kafka.settings;

import dev.millrace.model.Namespace;
import dev.millrace.table.RowKey;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Which topic a collection's records go to.
 *
 * @param template may contain {@code {database}} and {@code {collection}}
 * @param severalDatabases whether collections of the same name can come from different databases
 */
public record TopicNames(String template, boolean severalDatabases) {
  static final String DATABASE = "{database}";
  static final String COLLECTION = "{collection}";

  /** What Kafka allows in the name of a topic. */
  private static final Pattern LEGAL = Pattern.compile("[a-zA-Z0-9._-]+");

  private static final Pattern ILLEGAL = Pattern.compile("[^a-zA-Z0-9._-]");
  private static final int MAX_LENGTH = 249;
  private static final int MAX_DATABASE_LENGTH = 64;
  private static final int HASH_CHARACTERS = 8;

  /** Returns the template if it yields valid topic names, and empty otherwise. */
  public static Optional<String> parse(String template) {
    String example = template.replace(DATABASE, "a").replace(COLLECTION, "b");
    boolean isName =
        LEGAL.matcher(example).matches()
            && example.length() <= MAX_LENGTH
            && !example.equals(".")
            && !example.equals("..");
    return isName ? Optional.of(template) : Optional.empty();
  }

  /** Whether one topic has the records of several collections. */
  public boolean isShared() {
    return !template.contains(COLLECTION) || (severalDatabases && !template.contains(DATABASE));
  }

  /** Whether one topic has all records of the pipeline. */
  public boolean isSingleTopic() {
    return !template.contains(COLLECTION) && !template.contains(DATABASE);
  }

  public String of(Namespace namespace) {
    return legal(
        template
            .replace(DATABASE, namespace.database())
            .replace(COLLECTION, namespace.collection()));
  }

  /**
   * Returns each collection whose name, put into the template, gives one of these topics. A topic
   * can match several, and the original of a hashed name is not found. Returns none unless the
   * template contains both the database and the collection.
   */
  public Set<Namespace> collectionsOf(Collection<String> topics) {
    Set<Namespace> found = new HashSet<>();
    if (!template.contains(DATABASE) || !template.contains(COLLECTION)) {
      return found;
    }
    // With a template such as {database}_{collection}, topic a_b_c can be split in two ways. So try
    // each length of the database's name.
    for (int length = 1; length < MAX_DATABASE_LENGTH; length++) {
      String pattern =
          template
              .replace(".", "\\.")
              .replaceFirst(Pattern.quote(DATABASE), "(?<database>[^.]{" + length + "})")
              .replaceFirst(Pattern.quote(COLLECTION), "(?<collection>.+)")
              .replace(DATABASE, "\\k<database>")
              .replace(COLLECTION, "\\k<collection>");
      topics.stream()
          .map(Pattern.compile(pattern)::matcher)
          .filter(Matcher::matches)
          .forEach(
              name -> found.add(new Namespace(name.group("database"), name.group("collection"))));
    }
    return found;
  }

  /**
   * Returns the name if Kafka allows it. Otherwise replaces illegal characters with {@code _}, cuts
   * a name that is too long, and appends a hash that keeps the name unique.
   */
  public static String legal(String name) {
    return LEGAL.matcher(name).matches() && name.length() <= MAX_LENGTH ? name : hashed(name);
  }

  /**
   * Whether two names differ only in dots and underscores. Kafka allows only one of them, because
   * their metric names would be equal.
   */
  public static boolean collide(String one, String other) {
    return !one.equals(other) && one.replace('.', '_').equals(other.replace('.', '_'));
  }

  /** Returns a legal, unique replacement for a name that Kafka rejects. */
  public static String hashed(String name) {
    String changed = ILLEGAL.matcher(name).replaceAll("_");
    int maxPrefixLength = MAX_LENGTH - HASH_CHARACTERS - 1;
    return changed.substring(0, Math.min(changed.length(), maxPrefixLength))
        + "-"
        + RowKey.sha256(name).substring(0, HASH_CHARACTERS);
  }
}
