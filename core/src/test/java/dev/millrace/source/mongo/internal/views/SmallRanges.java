package dev.millrace.source.mongo.internal.views;

import java.util.List;
import java.util.NavigableMap;
import java.util.stream.Stream;
import org.bson.BsonValue;
import org.junit.jupiter.api.Named;

/** Rules under which a handful of documents has several ranges, and several levels of merges. */
class SmallRanges extends ViewRules.WithoutPauses {
  @Override
  long documentsPerRange(long documents) {
    return 2;
  }

  @Override
  int partialsPerMerge() {
    return 2;
  }

  @Override
  int affordableRanges(long wholeNanos, long rangeNanos) {
    return 3;
  }

  /** These rules, each with one mistake that leaves a wrong table. */
  static Stream<Named<ViewRules>> broken() {
    return Stream.of(
        Named.of(
            "a bound ends its range",
            new SmallRanges() {
              @Override
              <R> R rangeOf(BsonValue id, NavigableMap<BsonValue, R> byFirstId) {
                return byFirstId.lowerEntry(id).getValue();
              }
            }),
        Named.of(
            "all ids have one type",
            new SmallRanges() {
              @Override
              boolean hasOneType(BsonValue from, BsonValue to) {
                return true;
              }
            }),
        Named.of(
            "a range without rows has not changed",
            new SmallRanges() {
              @Override
              RangeQueries.Partial replacing(
                  RangeQueries.Partial former, RangeQueries.Partial present) {
                return present == RangeQueries.Partial.EMPTY ? former : present;
              }
            }),
        Named.of(
            "a round computes all outdated ranges",
            new SmallRanges() {
              @Override
              int affordableRanges(long wholeNanos, long rangeNanos) {
                return 1;
              }

              @Override
              boolean mayMerge(int outdatedRanges) {
                return true;
              }
            }),
        Named.of(
            "a joined document keeps its key",
            new SmallRanges() {
              @Override
              List<Long> timesOfJoinKeys(long beforeChanges, long afterChanges) {
                return List.of(afterChanges);
              }
            }));
  }
}
