package dev.millrace.source;

import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/**
 * The filter and the projection that select a pipeline's documents and fields. MongoDB applies
 * them, to both snapshots and the change stream.
 *
 * @param filter a query; empty for all documents
 * @param projection empty for whole documents. Otherwise it has either paths with 1, which are
 *     included with the {@code _id}, or paths with 0, which are excluded.
 * @param rules for collections with a filter and a projection of their own; the first that matches
 *     applies. Methods such as {@code filter} and {@code isFiltering} ignore the rules, so call
 *     them on the result of {@link #of}.
 */
public record Subset(BsonDocument filter, BsonDocument projection, List<Rule> rules) {
  public static final Subset ALL = new Subset(new BsonDocument(), new BsonDocument());

  private static final int HASH_BYTES = 8;

  /**
   * Gives the matching collections their own filter and projection, instead of the general ones.
   *
   * @param collections a name or a pattern, as {@code database.collection}
   * @param subset has no rules itself
   */
  public record Rule(String collections, Subset subset) {}

  public Subset {
    rules = List.copyOf(rules);
  }

  /** Creates the same subset for all collections. */
  public Subset(BsonDocument filter, BsonDocument projection) {
    this(filter, projection, List.of());
  }

  /** The filter and the projection of one collection. */
  public Subset of(Namespace collection) {
    return rules.stream()
        .filter(rule -> NamePattern.matches(rule.collections(), collection.toString()))
        .map(Rule::subset)
        .findFirst()
        .orElseGet(this::withoutRules);
  }

  /** The subset of the collections that no rule matches. */
  public Subset withoutRules() {
    return rules.isEmpty() ? this : new Subset(filter, projection);
  }

  /** Whether any collection has a filter. */
  public boolean filtersAny() {
    return isFiltering() || rules.stream().anyMatch(rule -> rule.subset().isFiltering());
  }

  /** Whether any collection has a projection. */
  public boolean projectsAny() {
    return isProjecting() || rules.stream().anyMatch(rule -> rule.subset().isProjecting());
  }

  /** Whether any collection has another projection than the general one. */
  public boolean projectsByName() {
    return rules.stream().anyMatch(rule -> !rule.subset().projection().equals(projection));
  }

  public boolean isAll() {
    return !filtersAny() && !projectsAny();
  }

  public boolean isFiltering() {
    return !filter.isEmpty();
  }

  public boolean isProjecting() {
    return !projection.isEmpty();
  }

  /**
   * Whether the projection lists excluded fields, rather than included ones. Also true for an empty
   * projection.
   */
  public boolean isExcluding() {
    return projection.values().stream().noneMatch(Subset::isTrue);
  }

  /** Whether this value in a projection includes its field. */
  public static boolean isTrue(BsonValue value) {
    return value.isBoolean()
        ? value.asBoolean().getValue()
        : value.isNumber() && value.asNumber().doubleValue() != 0;
  }

  /**
   * A hash of the filter and the projection; empty if there is neither. It ignores the rules for
   * single collections.
   */
  public String fingerprint() {
    if (withoutRules().isAll()) {
      return "";
    }
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256")
              .digest((filter.toJson() + projection.toJson()).getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(hash, 0, HASH_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
