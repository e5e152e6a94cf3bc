package dev.millrace.pairs;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.bson.Document;

/**
 * Two options, and the settings for them. Those for single collections apply to the names {@code
 * in_*}, so that a rename can enter or leave them. An exclusion applies to {@code *_left}.
 */
record Pair(Option first, Option second) {
  static final String INSIDE = "in_";
  static final String LEFT = "_left";

  static List<Pair> allOf(Collection<Option> options) {
    List<Pair> pairs = new ArrayList<>();
    for (Option first : options) {
      options.stream()
          .filter(second -> first.compareTo(second) < 0)
          .forEach(second -> pairs.add(new Pair(first, second)));
    }
    // These are two values of one setting.
    pairs.remove(new Pair(Option.ARCHIVE, Option.NO_DELETES));
    return pairs;
  }

  boolean has(Option option) {
    return first == option || second == option;
  }

  boolean has(Option option, String collection) {
    return has(option) && collection.startsWith(INSIDE);
  }

  boolean ignoresDeletes() {
    return has(Option.ARCHIVE) || has(Option.NO_DELETES);
  }

  /** A filter requires the operation {@code delete}. */
  boolean isRefused() {
    return ignoresDeletes() && has(Option.FILTER);
  }

  Document source(String uri, boolean excludes) {
    Document source = new Document("uri", uri);
    Document subset = new Document();
    for (Option option : List.of(first, second)) {
      switch (option) {
        case ARCHIVE -> source.append("operations", "insert,update,replace");
        case NO_DELETES ->
            source.append("operations", "insert,update,replace,create,drop,rename,dropDatabase");
        case FILTER -> subset.append("filter", new Document("status", "paid"));
        case PROJECTION -> subset.append("projection", new Document("payload", 0));
        case PRIVATE_FIELDS ->
            source.append("private", Document.parse("{collections: {'in_*': {mask: ['email']}}}"));
        default -> {}
      }
    }
    if (has(Option.PRIVATE_FIELDS) || has(Option.PROJECTION)) {
      // Otherwise a collection that is renamed out of its rules would be held back.
      source.append(
          "private",
          source.get("private", new Document()).append("as_written", List.of("plain_*")));
    }
    if (excludes) {
      source.append("exclude", List.of("*" + LEFT));
    }
    return subset.isEmpty()
        ? source
        : source.append("per_collection", new Document(INSIDE + "*", subset));
  }

  /**
   * @param retyped the pattern of the collections whose {@code zip} is text; empty for none
   */
  Document sink(Document target, String retyped) {
    Document sink = new Document(target);
    Document columns = new Document();
    for (Option option : List.of(first, second)) {
      switch (option) {
        case KEEP_ON_DROP -> sink.append("on_drop", "keep");
        case SOFT_DELETES -> sink.append("soft_deletes", true);
        case REST -> sink.append("document", "rest");
        case HISTORY -> columns.append("history", true);
        case CHILD_TABLES -> columns.append("child_tables", List.of("items"));
        case FLATTEN -> columns.append("flatten", 1);
        default -> {}
      }
    }
    Document collections = new Document();
    if (!columns.isEmpty()) {
      collections.append(INSIDE + "*", columns);
    }
    if (!retyped.isEmpty()) {
      collections.append(
          retyped, new Document(columns).append("types", new Document("zip", "text")));
    }
    return collections.isEmpty() ? sink : sink.append("collections", collections);
  }

  @Override
  public String toString() {
    return first + "+" + second;
  }
}
