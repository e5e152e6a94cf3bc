package dev.millrace.verify.audit;

import dev.millrace.model.Namespace;
import dev.millrace.table.Proof;
import dev.millrace.verify.Place;
import dev.millrace.verify.RetypedFields;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/**
 * All that the audit knows of one collection. It is stored as one unit, so after a crash no range
 * counts as compared whose differences were lost.
 *
 * @param identity identifies the collection and the snapshot that these results apply to
 * @param pass the pass that has begun and not ended
 * @param last the last complete pass
 * @param differences the listed rows that still differ
 * @param repaired the last rows that became equal again, by any means; oldest first
 * @param retypedMillis the time of the last retype whose counts were dropped; 0 if there was none
 */
public record CollectionAudit(
    String identity,
    Urgency urgency,
    Optional<Pass> pass,
    Optional<Result> last,
    List<ConfirmedDifference> differences,
    List<ConfirmedDifference> repaired,
    long retypedMillis) {
  private static final int MAX_REPAIRED = 200;

  /** Limits the stored text. A key can be as large as a document. */
  private static final int MAX_KEY_CHARACTERS = 1 << 20;

  public CollectionAudit {
    differences = List.copyOf(differences);
    repaired = List.copyOf(repaired);
  }

  /** Creates the audit of a collection that has had no retype. */
  public CollectionAudit(
      String identity,
      Urgency urgency,
      Optional<Pass> pass,
      Optional<Result> last,
      List<ConfirmedDifference> differences,
      List<ConfirmedDifference> repaired) {
    this(identity, urgency, pass, last, differences, repaired, 0);
  }

  /** Why a collection is compared before others; the most urgent comes first. */
  public enum Urgency {
    /** The numbers of its documents and rows differ. */
    COUNTS,
    /** It was created, renamed or resharded, or got a new snapshot. */
    CHANGED,
    NONE
  }

  /** A pass under way. Its proof covers only the ranges so far. */
  public record Pass(Place place, Tally tally, Optional<Proof> proof) {
    public Pass(Place place, Tally tally) {
      this(place, tally, Optional.empty());
    }

    Pass with(Tally next) {
      return new Pass(place, next, proof);
    }
  }

  public record Result(Instant ended, Tally tally, Optional<Proof> proof) {
    public Result(Instant ended, Tally tally) {
      this(ended, tally, Optional.empty());
    }

    Result with(Tally next) {
      return new Result(ended, next, proof);
    }
  }

  /** How many more differences may be listed: missing and different rows, and extra ones. */
  record Room(int stale, int extra) {}

  static CollectionAudit unknown(String identity, Urgency urgency) {
    return new CollectionAudit(
        identity, urgency, Optional.empty(), Optional.empty(), List.of(), List.of());
  }

  /** The number of rows that differ, also those that are not listed. */
  public long differing() {
    return differences.size() + unlisted(Tally::unlistedStale) + unlisted(Tally::unlistedExtra);
  }

  /** How many of them have no document. */
  public long extra() {
    return listedExtra().size() + unlisted(Tally::unlistedExtra);
  }

  List<ConfirmedDifference> listedExtra() {
    return differences.stream().filter(ConfirmedDifference::isExtra).toList();
  }

  /** Do not add the counts of two passes, because both find the same rows. */
  private long unlisted(ToLongFunction<Tally> count) {
    return Math.max(
        pass.map(it -> count.applyAsLong(it.tally())).orElse(0L),
        last.map(it -> count.applyAsLong(it.tally())).orElse(0L));
  }

  /** Whether a repair would delete so many rows that a person must decide. */
  public boolean hasTooManyExtra(int maxDeletes) {
    return extra() > Math.min(maxDeletes, listedExtra().size());
  }

  CollectionAudit with(Urgency next) {
    return new CollectionAudit(identity, next, pass, last, differences, repaired, retypedMillis);
  }

  /** Advances the pass, and lists its new differences up to the limit. */
  CollectionAudit advanced(Pass next, List<ConfirmedDifference> found, Room room) {
    Map<String, ConfirmedDifference> listed = new LinkedHashMap<>();
    differences.forEach(it -> listed.put(it.key(), it));
    long characters = listed.keySet().stream().mapToLong(String::length).sum();
    Map<Boolean, Integer> free = new HashMap<>(Map.of(false, room.stale(), true, room.extra()));
    Tally tally = next.tally();
    for (ConfirmedDifference each : found) {
      ConfirmedDifference before = listed.get(each.key());
      if (before != null) {
        listed.put(
            each.key(),
            new ConfirmedDifference(
                each.key(), each.id(), each.how(), each.fields(), before.found(), each.obstacle()));
      } else if (characters + each.key().length() <= MAX_KEY_CHARACTERS
          && free.merge(each.isExtra(), -1, Integer::sum) >= 0) {
        listed.put(each.key(), each);
        characters += each.key().length();
      } else {
        tally = each.isExtra() ? tally.plusUnlisted(0, 1) : tally.plusUnlisted(1, 0);
      }
    }
    return new CollectionAudit(
        identity,
        urgency,
        Optional.of(next.with(tally)),
        last,
        List.copyOf(listed.values()),
        repaired,
        retypedMillis);
  }

  CollectionAudit finished(Instant now) {
    Result result = new Result(now, pass.orElseThrow().tally(), pass.flatMap(Pass::proof));
    return new CollectionAudit(
        identity,
        Urgency.NONE,
        Optional.empty(),
        Optional.of(result),
        differences,
        repaired,
        retypedMillis);
  }

  /** Counts listed rows as dead letters from now on, because the target has rejected them. */
  CollectionAudit afterRejection(Set<String> keys) {
    List<ConfirmedDifference> left =
        differences.stream().filter(it -> !keys.contains(it.key())).toList();
    return new CollectionAudit(identity, urgency, pass, last, left, repaired, retypedMillis)
        .withTallies(it -> it.plusDeadLetters(keys));
  }

  /** Changes the tallies of the running pass and of the last one. */
  CollectionAudit withTallies(UnaryOperator<Tally> change) {
    return new CollectionAudit(
        identity,
        urgency,
        pass.map(it -> it.with(change.apply(it.tally()))),
        last.map(it -> it.with(change.apply(it.tally()))),
        differences,
        repaired,
        retypedMillis);
  }

  /**
   * Drops the missing values of the columns that have got a new type. The noted rows stay, so that
   * a {@link NoticeReview} finds the values that the new type cannot hold either.
   */
  CollectionAudit withoutRetyped(Namespace name, RetypedFields retyped) {
    return new CollectionAudit(
            identity,
            urgency,
            pass,
            last,
            differences,
            repaired,
            Math.max(retypedMillis, retyped.lastMillis(name)))
        .withTallies(
            it -> it.withMissing(retyped.currentOf(name, it.missingValues(), retypedMillis)));
  }

  /**
   * Records a repair.
   *
   * @param rows listed ones, or unlisted ones that the last turn has found
   */
  CollectionAudit afterRepair(List<ConfirmedDifference> rows) {
    Map<String, ConfirmedDifference> left = new LinkedHashMap<>();
    differences.forEach(it -> left.put(it.key(), it));
    long unlisted = rows.stream().filter(it -> !left.containsKey(it.key())).count();
    rows.forEach(it -> left.remove(it.key()));
    List<ConfirmedDifference> all = new ArrayList<>(repaired);
    rows.stream()
        .filter(it -> it.key().length() <= MAX_KEY_CHARACTERS / MAX_REPAIRED)
        .forEach(all::add);
    return new CollectionAudit(
        identity,
        urgency,
        pass.map(it -> it.with(it.tally().plusUnlisted(-unlisted, 0))),
        pass.isPresent() ? last : last.map(it -> it.with(it.tally().plusUnlisted(-unlisted, 0))),
        List.copyOf(left.values()),
        all.subList(Math.max(0, all.size() - MAX_REPAIRED), all.size()),
        retypedMillis);
  }
}
