package dev.millrace.model;

import dev.millrace.model.internal.FilterCheck;
import java.util.UUID;
import org.bson.BsonBinary;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * The part of a collection's checkpoint that tells the engine how to repair its table: whether
 * replaying changes is enough, which rows a snapshot may remove, and how outdated the table is.
 *
 * <p>Checkpoints of older versions lack this record. The engine then repairs the table with a
 * snapshot, and does not remove rows that settings such as {@code on_drop: keep} preserve.
 *
 * @param origin the UUID of the collection from which all rows of the table come; null if unknown,
 *     as when rows of a dropped collection with the same name may remain
 * @param removalRequested whether an operator has asked the pending snapshot to remove even the
 *     rows that the settings preserve
 * @param gap the changes that the collection missed while suspended, which the engine replays
 *     instead of taking a snapshot; null if there is nothing to replay
 * @param filled whether the table has had rows, for example from change events, although the
 *     snapshot has copied no document
 * @param behindSince the cluster time since which the table has been out of date; 0 if none is
 *     recorded. It is recorded if the resume position does not show the table's lag: while a
 *     snapshot is pending, and for a MongoDB view whose rows lag behind the change stream
 * @param wasComplete whether the table has all changes before {@code behindSince}
 * @param claimsTable whether the next snapshot may replace rows that the pipeline did not write,
 *     which {@code --overwrite} allows
 * @param repeats whether another snapshot must follow the running one, because this is a view that
 *     has changed meanwhile, and Millrace cannot tell in which rows
 * @param filterCheck unless it has passed, the snapshot waits and the table keeps its rows
 * @param sharedIdsFoundBy the id of the last snapshot that has left out documents, because several
 *     shards have the same {@code _id}; null once a later snapshot has found no such document
 */
public record Recovery(
    @Nullable UUID origin,
    boolean removalRequested,
    @Nullable Gap gap,
    boolean filled,
    long behindSince,
    boolean wasComplete,
    boolean claimsTable,
    boolean repeats,
    FilterCheck filterCheck,
    @Nullable String sharedIdsFoundBy) {
  public static final Recovery NONE =
      new Recovery(
          null,
          false,
          null,
          false,
          ClusterTime.NONE,
          false,
          false,
          false,
          FilterCheck.PASSED,
          null);

  /**
   * The changes that a suspended collection has missed: all after this position, for the collection
   * with this UUID.
   */
  public record Gap(UUID uuid, Position after) {}

  Recovery withGap(@Nullable Gap next) {
    return new Recovery(
        origin,
        removalRequested,
        next,
        filled,
        behindSince,
        wasComplete,
        claimsTable,
        repeats,
        filterCheck,
        sharedIdsFoundBy);
  }

  public Recovery withOrigin(@Nullable UUID uuid) {
    return new Recovery(
        uuid,
        removalRequested,
        gap,
        filled,
        behindSince,
        wasComplete,
        claimsTable,
        repeats,
        filterCheck,
        sharedIdsFoundBy);
  }

  public Recovery withRemovalRequested(boolean requested) {
    return new Recovery(
        origin,
        requested,
        gap,
        filled,
        behindSince,
        wasComplete,
        claimsTable,
        repeats,
        filterCheck,
        sharedIdsFoundBy);
  }

  Recovery claimingTable() {
    return new Recovery(
        origin,
        removalRequested,
        gap,
        filled,
        behindSince,
        wasComplete,
        true,
        repeats,
        filterCheck,
        sharedIdsFoundBy);
  }

  Recovery withFilled(boolean next) {
    return new Recovery(
        origin,
        removalRequested,
        gap,
        next,
        behindSince,
        wasComplete,
        claimsTable,
        repeats,
        filterCheck,
        sharedIdsFoundBy);
  }

  /** Returns a copy with another {@link #behindSince} and {@link #wasComplete}. */
  public Recovery withTime(long since, boolean complete) {
    return new Recovery(
        origin,
        removalRequested,
        gap,
        filled,
        since,
        complete,
        claimsTable,
        repeats,
        filterCheck,
        sharedIdsFoundBy);
  }

  public Recovery withRepeats(boolean next) {
    return new Recovery(
        origin,
        removalRequested,
        gap,
        filled,
        behindSince,
        wasComplete,
        claimsTable,
        next,
        filterCheck,
        sharedIdsFoundBy);
  }

  Recovery with(FilterCheck next) {
    return new Recovery(
        origin,
        removalRequested,
        gap,
        filled,
        behindSince,
        wasComplete,
        claimsTable,
        repeats,
        next,
        sharedIdsFoundBy);
  }

  public Recovery withSharedIdsFoundBy(@Nullable String snapshot) {
    return new Recovery(
        origin,
        removalRequested,
        gap,
        filled,
        behindSince,
        wasComplete,
        claimsTable,
        repeats,
        filterCheck,
        snapshot);
  }

  public Recovery withoutTime() {
    return withTime(ClusterTime.NONE, false);
  }

  /**
   * Adds this record's fields to the collection's entry in a checkpoint. {@code behindSince} is
   * stored as "upto" if the table is complete up to that time, and otherwise as "waits".
   */
  void writeTo(BsonDocument collection) {
    if (origin != null) {
      collection.append("o", new BsonBinary(origin));
    }
    if (gap != null) {
      collection.append("gap", gap.after().token().append("u", new BsonBinary(gap.uuid())));
    }
    if (removalRequested) {
      collection.append("removes", BsonBoolean.TRUE);
    }
    if (claimsTable) {
      collection.append("claims", BsonBoolean.TRUE);
    }
    if (repeats) {
      collection.append("repeats", BsonBoolean.TRUE);
    }
    if (filterCheck != FilterCheck.PASSED) {
      collection.append("filter", new BsonString(filterCheck.name()));
    }
    if (sharedIdsFoundBy != null) {
      collection.append("shared_ids", new BsonString(sharedIdsFoundBy));
    }
    if (filled) {
      collection.append("filled", BsonBoolean.TRUE);
    }
    if (behindSince != ClusterTime.NONE) {
      collection.append(wasComplete ? "upto" : "waits", new BsonTimestamp(behindSince));
    }
  }

  /** Reads what {@code writeTo} wrote. */
  static Recovery in(BsonDocument collection) {
    boolean wasComplete = collection.containsKey("upto");
    return new Recovery(
        collection.containsKey("o") ? collection.getBinary("o").asUuid() : null,
        collection.containsKey("removes"),
        collection.get("gap") instanceof BsonDocument gap
            ? new Gap(gap.getBinary("u").asUuid(), Position.of(gap))
            : null,
        collection.containsKey("filled"),
        collection.getTimestamp(wasComplete ? "upto" : "waits", new BsonTimestamp()).getValue(),
        wasComplete,
        collection.containsKey("claims"),
        collection.containsKey("repeats"),
        collection.get("filter") instanceof BsonString check
            ? FilterCheck.valueOf(check.getValue())
            : FilterCheck.PASSED,
        collection.get("shared_ids") instanceof BsonString snapshot ? snapshot.getValue() : null);
  }
}
