package dev.millrace.views.query;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoExecutionTimeoutException;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ExactBson;
import dev.millrace.model.RawValue;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.Copied;
import dev.millrace.views.plan.FieldPath;
import dev.millrace.views.plan.GroupKey;
import dev.millrace.views.plan.Stages;
import dev.millrace.views.plan.Topology;
import dev.millrace.views.plan.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.bson.BsonArray;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.BsonMaximumSizeExceededException;
import org.bson.BsonNull;
import org.bson.BsonValue;

/**
 * Makes MongoDB compute only selected groups of a view with a {@code $group}. With only a {@code
 * $match} after the {@code $group}, MongoDB would usually read the whole collection. So these
 * queries begin with a filter on the stored fields from which the group key comes.
 *
 * <p>An {@code AffectedRowsUnknownException} tells the caller that this is impossible for some
 * group, and that it must read the whole view instead.
 */
public final class GroupQueries {
  private static final long DOCUMENT_BYTES_PER_QUERY = 1 << 20;

  private static final Set<String> DEPENDS_ON_ORDER =
      Bson.operators(
          "first last firstN lastN push mergeObjects concatArrays top topN bottom bottomN");

  /**
   * Stages that sort documents into their stored order. A query of the whole view reads them in
   * that order, but the filter for a group may use an index, which has another order. Without the
   * sort, {@code $first} could then choose a different document than the view does. These stages
   * must directly follow the filter, because MongoDB supplies the record id only there.
   */
  public static final List<BsonDocument> IN_STORED_ORDER =
      Bson.stages(
          BsonArray.parse(
              "[{$project: {document: '$$ROOT', place: {$meta: 'recordId'}}}, {$sort: {place: 1}}, {$replaceWith: '$document'}]"));

  /**
   * Matches ObjectIds and timestamps. MongoDB's date operators accept them as dates, but a query
   * for a range of dates does not find them.
   */
  private static final BsonDocument DATE_LIKE_TYPES =
      BsonDocument.parse("{$type: ['objectId', 'timestamp']}");

  private final View view;
  private final GroupKey key;
  private final Aggregations aggregations;
  private final ViewRules rules;

  /**
   * A group to compute, whose {@code id} is its group key.
   *
   * @param filters queries that together find all documents of the group, and possibly some of
   *     other groups
   */
  public record Group(BsonValue id, List<BsonDocument> filters) {}

  public GroupQueries(View view, GroupKey key, Aggregations aggregations, ViewRules rules) {
    this.view = view;
    this.key = key;
    this.aggregations = aggregations;
    this.rules = rules;
  }

  /**
   * Asks MongoDB to which groups these documents belong.
   *
   * @param documents the changed documents, each with at least the {@link GroupKey#storedFields}
   * @throws AffectedRowsUnknownException if the documents of one of their groups cannot be found
   */
  Collection<Group> groupsOf(List<BsonDocument> documents) {
    Map<String, Group> groups = new LinkedHashMap<>();
    for (Iterator<BsonDocument> all = documents.iterator(); all.hasNext(); ) {
      BsonArray batch = new BsonArray();
      for (long bytes = 0; all.hasNext() && bytes < DOCUMENT_BYTES_PER_QUERY; ) {
        batch.add(all.next());
        bytes += RawValue.of(batch.getLast()).length();
      }
      List<RawValue> found = new ArrayList<>();
      orAffectedRowsUnknown(() -> aggregations.onDocuments(batch, key.stages(), found::add));
      found.stream()
          .map(it -> group(ExactBson.document(it)))
          .forEach(it -> groups.put(CanonicalKey.of(it.id()), it));
    }
    if (groups.values().stream().anyMatch(it -> hasEmptyField(it.id()))
        && !orAffectedRowsUnknown(() -> IndexCover.candidates(view, aggregations)).isEmpty()) {
      throw new AffectedRowsUnknownException(
          "MongoDB may compute it from an index of %s alone, which does not tell a null key from a missing one"
              .formatted(view.root().collection()));
    }
    return groups.values();
  }

  /**
   * Builds the filters for one group. {@code found} has the group's key as {@code _id}, and the
   * dates of one of its documents.
   */
  public Group group(BsonDocument found) {
    BsonValue id = found.get("_id", BsonNull.VALUE);
    List<BsonValue> conditions = new ArrayList<>();
    // Add a condition for each part of the key that is copied from a stored field.
    key.copies()
        .forEach((inKey, stored) -> {
          KeyCondition condition = new KeyCondition(stored, Copied.Conversion.NONE, rules);
          condition.add(id, inKey);
          condition.filter().ifPresent(conditions::add);
        });
    List<BsonDocument> dates =
        key.dates().isEmpty()
            ? List.of()
            : samePeriodFilters(key.dates().getFirst(), found.getArray(GroupKey.DATES).getFirst());
    if (conditions.isEmpty() && dates.isEmpty()) {
      throw new AffectedRowsUnknownException(
          "no query finds the group of a document of %s, whose key is missing or of an unusual type"
              .formatted(view.root().collection()));
    }
    if (hasEmptyField(id)) {
      conditions.add(IndexCover.FETCHED);
    }
    BsonDocument fieldFilter =
        conditions.isEmpty() ? new BsonDocument() : Bson.of("$and", new BsonArray(conditions));
    return new Group(
        id,
        dates.isEmpty()
            ? List.of(fieldFilter)
            : dates.stream().map(it -> Bson.of("$and", Bson.array(fieldFilter, it))).toList());
  }

  /**
   * Whether a field of this group key is null or missing. In a key with several fields, a missing
   * field and a null field give different groups. But an index stores both as null, so the group of
   * a document that lacks the field depends on whether MongoDB uses an index.
   */
  private boolean hasEmptyField(BsonValue id) {
    return hasEmptyField(id, Stages.keyOfGroup(key.stages().getLast()));
  }

  private static boolean hasEmptyField(BsonValue id, BsonValue expression) {
    return Bson.isObject(expression)
        && expression.asDocument().entrySet().stream()
            .anyMatch(it -> {
              BsonValue part =
                  id.isDocument()
                      ? id.asDocument().get(it.getKey(), BsonNull.VALUE)
                      : BsonNull.VALUE;
              return part.isNull() || hasEmptyField(part, it.getValue());
            });
  }

  /**
   * Returns filters that together find all documents whose date can be in the same period, such as
   * the same day, as {@code value}. The list is empty if the value is neither a date nor null.
   */
  private List<BsonDocument> samePeriodFilters(GroupKey.Dated dated, BsonValue value) {
    String field = dated.field().toString();
    if (!(value instanceof BsonDateTime date)) {
      return value.isNull() ? rules.emptyKeys(field) : List.of();
    }
    long maxDistanceMillis = rules.maxDistanceInGroup(dated.period()).toMillis();
    BsonDocument range =
        Bson.of("$gte", new BsonDateTime(date.getValue() - maxDistanceMillis))
            .append("$lte", new BsonDateTime(date.getValue() + maxDistanceMillis));
    return List.of(Bson.of(field, range), Bson.of(field, DATE_LIKE_TYPES));
  }

  /**
   * Computes the view's rows for these groups. The answer has one {@code Part} for each group, even
   * if the group no longer has rows.
   *
   * @param after the cluster time at or after which to read
   * @throws AffectedRowsUnknownException if MongoDB cannot compute the rows within the limit
   */
  Parts.Answer rows(List<Group> groups, long after, Duration limit) {
    Map<String, Parts.Part> parts = new LinkedHashMap<>();
    groups.forEach(
        it -> parts.put(CanonicalKey.of(it.id()), new Parts.Part(it.id(), new ArrayList<>())));
    RowIds ids = aggregations.rowIds(view);
    List<RowIds.Identified> rows = new ArrayList<>();
    long readAt =
        orAffectedRowsUnknown(() ->
                aggregations.after(
                    after,
                    concern -> {
                      rows.clear();
                      return aggregations
                          .limitedTo(limit)
                          .run(view, pipeline(groups), concern, it -> rows.add(ids.of(it)));
                    }))
            .readAt();
    if (!view.query().joinedViews().isEmpty()) {
      aggregations.requireSameDefinitions();
    }
    for (RowIds.Identified it : rows) {
      parts
          .computeIfAbsent(
              CanonicalKey.of(it.part()),
              any -> new Parts.Part(ExactBson.value(it.part()), new ArrayList<>()))
          .rows()
          .add(it.row());
    }
    return new Parts.Answer(List.copyOf(parts.values()), readAt);
  }

  private List<BsonDocument> pipeline(List<Group> groups) {
    BsonArray filters =
        new BsonArray(groups.stream().flatMap(it -> it.filters().stream()).distinct().toList());
    List<BsonDocument> pipeline =
        new ArrayList<>(List.of(Bson.of("$match", Bson.of("$or", filters))));
    for (BsonDocument stage : view.query().pipeline()) {
      pipeline.add(stage);
      if (stage.containsKey("$group")) {

        // Drop all other groups, because the filter may have found only some of their documents.
        pipeline.addAll(rules.keepingOnly(groups.stream().map(Group::id).toList()));
        if (aggregations.topology() == Topology.REPLICA_SET
            && Bson.mentions(stage, DEPENDS_ON_ORDER)
            && !isSortedByKey()) {
          pipeline.addAll(1, IN_STORED_ORDER);
        }
      }
    }
    return pipeline;
  }

  /**
   * Whether the view begins by sorting by a field of its key. The index that finds a group then
   * also gives the view's order, and MongoDB can stop at the group's first document.
   */
  private boolean isSortedByKey() {
    return view.query().pipeline().stream()
        .dropWhile(it -> it.containsKey("$match"))
        .limit(1)
        .filter(it -> it.containsKey("$sort"))
        .anyMatch(
            it -> key.searched().contains(FieldPath.of(it.getDocument("$sort").getFirstKey())));
  }

  /**
   * Runs a query, and turns a permanent error into an {@link AffectedRowsUnknownException}, after
   * which the whole view is read. Only that read shows whether the view itself fails, or just this
   * query.
   */
  private static <T> T orAffectedRowsUnknown(Supplier<T> query) {
    try {
      return query.get();
    } catch (MongoExecutionTimeoutException e) {
      throw new AffectedRowsUnknownException("MongoDB needs too long for the changed groups");
    } catch (MongoCommandException e) {
      if (e.getCode() != Aggregations.PLAN_KILLED) {
        MongoFailures.throwIfWorthRetrying(e);
      }
      throw new AffectedRowsUnknownException(
          "MongoDB cannot compute a changed group alone (code %d)".formatted(e.getCode()));
    } catch (BsonMaximumSizeExceededException e) {
      throw new AffectedRowsUnknownException("the keys of the changed groups exceed 16 MB");
    }
  }
}
