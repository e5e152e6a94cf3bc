package dev.millrace.views;

import com.mongodb.MongoSocketReadException;
import com.mongodb.ServerAddress;
import dev.millrace.views.query.ViewRules;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.junit.jupiter.api.Named;

/** Rules under which a handful of documents uses up reserves, and exceeds the memory for groups. */
class SmallReserves extends ViewRules.WithoutPauses {
  @Override
  public int reserveOfValues() {
    return 1;
  }

  @Override
  public int reserveOfLeaders() {
    return 2;
  }

  @Override
  public int reserveAfterRefill(long groups) {
    return 2;
  }

  @Override
  public long bytesOfOpenGroups() {
    return 3_000;
  }

  @Override
  public boolean followsLaterJoins(long groups, long searchNanos, long joinNanos) {
    return groups % 2 == 0;
  }

  /** These rules, but some requests fail in the middle of a round or a load. */
  static ViewRules failing(long seed) {
    Random random = new Random(seed);
    return new SmallReserves() {
      @Override
      public BsonDocument concernOfTotals(long time) {
        return switch (random.nextInt(300)) {
          case 0 -> throw new MongoSocketReadException(ViewTables.CUT, new ServerAddress());
          case 1, 2, 3 -> super.concernOfTotals(new BsonTimestamp(1, 1).getValue());
          case 4, 5, 6 -> BsonDocument.parse("{level: 'rejected'}");
          default -> super.concernOfTotals(time);
        };
      }
    };
  }

  /** These rules, each with one mistake that leaves a wrong table. */
  static Stream<Named<ViewRules>> broken() {
    return Stream.of(
        Named.of(
            "a change counts twice",
            new SmallReserves() {
              @Override
              public List<List<BsonValue>> pagesOf(List<BsonValue> ids) {
                return List.of(ids, ids);
              }
            }),
        Named.of(
            "the first change of a round does not count",
            new SmallReserves() {
              @Override
              public long timeOfFormerTerms(long ofTotals, long firstEvent) {
                return firstEvent;
              }
            }),
        Named.of(
            "a top list knows all candidates",
            new SmallReserves() {
              @Override
              public int reserveOfLeaders() {
                return 1;
              }

              @Override
              public boolean hasUnseenRivals(boolean knowsAll) {
                return false;
              }
            }),
        Named.of(
            "a joined document keeps its key",
            new SmallReserves() {
              @Override
              public List<Long> timesOfJoinKeys(long beforeChanges, long afterChanges) {
                return List.of(afterChanges);
              }
            }));
  }
}
