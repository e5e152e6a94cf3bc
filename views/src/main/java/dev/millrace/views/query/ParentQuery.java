package dev.millrace.views.query;

import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.Input;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonValue;

/**
 * Builds a query that follows a view's {@code $lookup} backwards, from joined documents to their
 * {@linkplain Input parents}. For example, if a view on orders joins customers, the query finds the
 * orders of some changed customers.
 *
 * <p>A <em>key</em> is the value of a field that the join compares.
 */
public final class ParentQuery {
  private static final int MAX_KEYS = 1_000;
  private static final long MAX_KEY_BYTES = 1 << 20;

  /** Limits the branches of the query, because MongoDB plans each branch of an $or by itself. */
  private static final int MAX_BRANCHES = 100;

  private final Input joined;

  /**
   * The pairs of fields that the join compares. In each, {@code own} is the field of the joined
   * document, and {@code ofParent} the field of its parent.
   */
  private final List<Input.Equality> equalities;

  private final ViewRules rules;

  /**
   * The branches of the query's {@code $or}. Each has one condition for each pair of fields that
   * the join compares. Documents share a branch if they differ only in the last of those fields: in
   * a join by tenant and product, there is one branch for each tenant. So the query never combines
   * the tenant of one document with the product of another tenant.
   */
  private final Map<List<BsonValue>, List<KeyCondition>> branches = new LinkedHashMap<>();

  public ParentQuery(Input joined, Input.Link link, ViewRules rules) {
    this.rules = rules;
    this.joined = joined;
    this.equalities = link.equalities();
  }

  /** Extends the query so that it also finds the parents of this joined document. */
  public void add(BsonDocument document) {
    List<BsonValue> branchValues =
        equalities.subList(0, equalities.size() - 1).stream()
            .map(it -> document.get(it.own().field().first(), BsonNull.VALUE))
            .toList();
    List<KeyCondition> branch = branches.computeIfAbsent(branchValues, any -> newBranch());
    for (int i = 0; i < branch.size(); i++) {
      branch.get(i).add(document, equalities.get(i).own().field());
    }
  }

  private List<KeyCondition> newBranch() {
    return equalities.stream()
        .map(it -> new KeyCondition(it.ofParent(), it.own().conversion(), rules))
        .toList();
  }

  /** Whether the query has reached a size limit, so that further documents need another query. */
  public boolean isFull() {
    List<KeyCondition> all = branches.values().stream().flatMap(List::stream).toList();
    return branches.size() >= MAX_BRANCHES
        || all.stream().mapToInt(KeyCondition::size).sum() >= MAX_KEYS
        || all.stream().mapToLong(KeyCondition::bytes).sum() >= MAX_KEY_BYTES;
  }

  /**
   * Returns the filter that finds the parents of all added documents.
   *
   * @throws AffectedRowsUnknownException if no query can find the parents of a document, so that
   *     the whole view must be read
   */
  public BsonDocument filter() {
    BsonArray choices = new BsonArray();
    for (List<KeyCondition> branch : branches.values()) {
      List<BsonDocument> conditions = branch.stream().flatMap(it -> it.filter().stream()).toList();
      if (conditions.isEmpty()) {
        throw new AffectedRowsUnknownException(
            "no query finds the rows that join a document of %s by its kind of %s"
                .formatted(joined.collection, equalities.getFirst().own().field()));
      }
      choices.add(Bson.of("$and", new BsonArray(conditions)));
    }
    return Bson.of("$or", choices);
  }
}
