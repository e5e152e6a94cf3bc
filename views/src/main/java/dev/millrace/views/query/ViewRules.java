package dev.millrace.views.query;

import dev.millrace.model.Change;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.source.mongo.protocol.ReadCommands;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.Copied;
import dev.millrace.views.plan.FieldPath;
import dev.millrace.views.plan.Fields;
import dev.millrace.views.plan.Input;
import dev.millrace.views.plan.Spellings;
import dev.millrace.views.plan.View;
import dev.millrace.views.plan.Way;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.bson.BsonArray;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonNull;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * The rules that find the rows of a MongoDB view which a change affects, and that limit the load of
 * the queries. Even a trivial rule is a method, so that a test can override it with a wrong rule
 * and show that the result is then wrong. {@code views/DESIGN.md} argues why the rules suffice.
 *
 * <p>A document's <em>former</em> {@linkplain Input#keys keys} are those that it had before a
 * change.
 */
public class ViewRules {
  /**
   * A pause is this many times as long as the query before it, so that repeating the query keeps
   * MongoDB busy for at most a tenth of the time.
   */
  private static final int PAUSE_PER_WORK = 9;

  /** A query as quick as this needs no pause. */
  private static final long FREE_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

  /**
   * The rules for a comparison with the target, which needs no pauses because it ends before it can
   * repeat a query often.
   */
  public static class WithoutPauses extends ViewRules {
    @Override
    public long pauseNanos(long workNanos) {
      return 0;
    }

    @Override
    public boolean hasBudget() {
      return false;
    }

    @Override
    public Duration shortestPause() {
      return Duration.ZERO;
    }
  }

  public long nanoTime() {
    return System.nanoTime();
  }

  /** How long to wait before repeating a query that took {@code workNanos}. */
  public long pauseNanos(long workNanos) {
    return PAUSE_PER_WORK * Math.max(0, workNanos - FREE_NANOS);
  }

  public ViewMemory memory() {
    return ViewMemory.OF_PROCESS;
  }

  /** Whether views wait for the {@code ViewBudget}. */
  public boolean hasBudget() {
    return true;
  }

  /** The least time between two reads of a whole view. */
  public Duration shortestPause() {
    return Duration.ofMillis(200);
  }

  /**
   * The time limit of one query. It is below the connection's timeout, so that a slow query is
   * divided into smaller ones, instead of being repeated unchanged after a network error.
   */
  public Duration queryLimit() {
    return Duration.ofSeconds(25);
  }

  /** Whether a write to these fields can change a row. */
  public boolean affectsRows(Input input, List<FieldPath> written) {
    return written.stream().anyMatch(input.used::isChangedAt);
  }

  /**
   * Whether the document had a key before this operation, so that the rows of that former key are
   * affected too.
   */
  public boolean hadFormerKey(Operation operation) {
    return operation != Operation.INSERT;
  }

  /**
   * Whether a document's former key can be read by the query that is already planned for earlier
   * events. That query reads as of a time before those events, so it would return an outdated key
   * if one of them has changed the key.
   *
   * @param hasNewKeySince whether one of those earlier events has changed this document's key
   */
  public boolean sharesRead(boolean hasNewKeySince) {
    return !hasNewKeySince;
  }

  /** The values that a join matches if its key is an array, in addition to the array as a whole. */
  public List<BsonValue> elements(BsonArray key) {
    return key;
  }

  /**
   * The conditions that find the documents in which this field is missing, null or an empty array.
   * A join can treat these as equal.
   */
  public List<BsonDocument> emptyKeys(String field) {
    BsonArray values = new BsonArray(List.of(BsonNull.VALUE, new BsonArray()));
    return List.of(
        new BsonDocument(field, new BsonDocument("$in", values)),
        // A query for null does not match a.b if a is an array that contains no documents.
        new BsonDocument(field, new BsonDocument("$exists", BsonBoolean.FALSE)));
  }

  /**
   * Whether the view needs a new snapshot, because the event adds or removes documents of the
   * collection without an event for each document. A drop is an example.
   */
  public boolean needsSnapshot(Change.Streamed event, Namespace collection) {
    boolean isOfIt = event.namespace().equals(collection);
    return switch (event) {
      case Change.Created it -> isOfIt && it.contents() == Change.Created.Contents.UNREPORTED;
      case Change.Renamed it -> isOfIt || it.to().equals(collection);
      case Change.Dropped it -> isOfIt;
      default -> false;
    };
  }

  /**
   * Returns the cluster time that the resume position must not pass, so that a restart receives all
   * unfinished events again.
   *
   * @param oldestOpenEvent the time of the oldest event whose affected rows have not all been put
   *     into batches for the target
   */
  public long holdsPositionAt(long oldestOpenEvent) {
    return oldestOpenEvent;
  }

  /** Whether the keys of a changed document tell which rows it affects. */
  public boolean leadsToRows(View view, Input input) {
    return switch (view.way()) {
      case Way.ByRow any -> true;
      case Way.ByGroup any -> input.leadsTo(view.inputs().getFirst());
      case Way.ByDifferences any -> true;
      case Way.Whole any -> false;
    };
  }

  /**
   * The fields by which a document is joined or grouped. Updating one can move the document to
   * other rows or groups.
   */
  public Fields keyFields(Input input) {
    return input.keyFields();
  }

  /**
   * Returns the stored values that the view converts into this key. For example, if the view joins
   * by {@code $toString} of a field, a string key may be stored as an ObjectId.
   *
   * @param ofStored the conversion that the view applies to the stored field
   */
  public List<BsonValue> spellings(BsonValue key, Copied.Conversion ofStored) {
    return Spellings.of(key, ofStored);
  }

  /**
   * Whether {@link #emptyKeys} finds all documents whose key is null or missing. It does not if the
   * view can compute such a key from a stored field that has a value.
   *
   * @param stored describes the stored field, and how the view derives the key from it
   */
  public boolean findsEmptyKey(Copied stored) {
    return !stored.mayLack();
  }

  /**
   * For a view that groups dates by a period, such as a day: how far apart two dates of one group
   * can be.
   */
  public Duration maxDistanceInGroup(Duration period) {
    return period;
  }

  /**
   * Returns the stages that follow a {@code $group} and keep only these groups. Other groups may be
   * wrong, because the query has read only some of their documents.
   *
   * <p>The limit keeps MongoDB from moving the filter before the {@code $group}. There it would
   * drop missing keys, and rule out the plan that reads one document for each group.
   */
  public List<BsonDocument> keepingOnly(List<BsonValue> groups) {
    BsonValue key = Bson.reference("_id");
    BsonDocument isWanted =
        Bson.of("$in", Bson.array(key, Bson.of("$literal", new BsonArray(groups))));
    return List.of(
        Bson.of("$limit", new BsonInt64(Long.MAX_VALUE)),
        Bson.of("$match", Bson.of("$expr", isWanted)));
  }

  /**
   * Whether a row of a remembered view has changed, and so must be written to the target. Null
   * stands for no row.
   */
  public boolean differs(byte @Nullable [] former, byte @Nullable [] present) {
    return !Arrays.equals(former, present);
  }

  /**
   * The snapshot that a remembered view needs: one that began after the pipeline's start. The local
   * copy does not survive most restarts, so only a snapshot can remove the obsolete rows of an
   * earlier run.
   */
  public ViewWork.Snapshot snapshotOfRememberedView() {
    return ViewWork.Snapshot.OF_THIS_START;
  }

  /** How many of its best terms a {@code $min} or a {@code $max} keeps. */
  public int reserveOfValues() {
    return 16;
  }

  /** A reserve that was used up once will be again, as in a queue. Few groups can afford more. */
  public int reserveAfterRefill(long groups) {
    return Math.clamp(50_000 / groups, reserveOfValues(), 2_000);
  }

  /** How many candidates a top list keeps beyond its length. */
  public int reserveOfLeaders() {
    return 100;
  }

  /** Whether a candidate that {@code Leaders} does not know can beat a leader that has changed. */
  public boolean hasUnseenRivals(boolean knowsAll) {
    return !knowsAll;
  }

  /** The most heap for the groups that a load or a round works on. */
  public long bytesOfOpenGroups() {
    return 8 << 20;
  }

  /**
   * For changed documents that are joined after the grouping: whether searching for their groups is
   * cheaper than joining all groups again.
   */
  public boolean followsLaterJoins(long groups, long searchNanos, long joinNanos) {
    return groups > 500 || searchNanos + FREE_NANOS < joinNanos;
  }

  /**
   * Whether the stream has fallen so far behind that the changes of its rounds add up to a burst.
   */
  public boolean isBehind(Duration lagOfStream) {
    return lagOfStream.toSeconds() >= 3;
  }

  /** The time limit of a query for some groups. Beyond it, running the whole view is cheaper. */
  public Duration limitOfGroupQuery(long wholeNanos) {
    return Duration.ofNanos(wholeNanos).multipliedBy(2).plusMillis(500);
  }

  /**
   * Returns the key and the terms of a document as MongoDB has sent them for a load. A test changes
   * them here, to falsify the load.
   */
  public BsonDocument loadedTerms(BsonDocument terms) {
    return terms;
  }

  /** Divides ids among queries. Each must be in exactly one. */
  public List<List<BsonValue>> pagesOf(List<BsonValue> ids) {
    int size = ViewQueries.MAX_IDS;
    return IntStream.range(0, Math.ceilDiv(ids.size(), size))
        .mapToObj(i -> ids.subList(i * size, Math.min(ids.size(), (i + 1) * size)))
        .toList();
  }

  /**
   * The latest cluster time at which the documents had the terms that the totals count. After a
   * quiet period, the time of the totals themselves is older than MongoDB's history.
   */
  public long timeOfFormerTerms(long ofTotals, long firstEvent) {
    return ClusterTime.later(ofTotals, ClusterTime.before(firstEvent));
  }

  /** The cluster times at which the keys of a changed, joined document lead to root documents. */
  public List<Long> timesOfJoinKeys(long beforeChanges, long afterChanges) {
    return List.of(beforeChanges, afterChanges);
  }

  /** A read after this time would count a later change, which its own event then counts again. */
  public BsonDocument concernOfTotals(long time) {
    return ReadCommands.concern(time, true);
  }

  /**
   * Whether the view's work must get all events of a cluster time together. The events of a
   * transaction share their time, and so can those of one {@code deleteMany} or {@code insertMany}.
   */
  public boolean needsWholeTimes(View view) {
    return view.way() instanceof Way.ByDifferences;
  }
}
