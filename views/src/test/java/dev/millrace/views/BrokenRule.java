package dev.millrace.views;

import dev.millrace.model.Change;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.views.plan.Copied;
import dev.millrace.views.plan.FieldPath;
import dev.millrace.views.plan.Fields;
import dev.millrace.views.plan.Input;
import dev.millrace.views.plan.View;
import dev.millrace.views.query.KeyChanges;
import dev.millrace.views.query.ViewRules;
import dev.millrace.views.query.ViewWork;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.junit.jupiter.api.Named;

/** The {@link ViewRules}, each with one mistake. */
final class BrokenRule {
  /** Random writes hardly ever show this one. */
  static final String RARE = "one read has all former keys";

  private BrokenRule() {}

  static Stream<Named<ViewRules>> all() {
    return Stream.of(
        Named.of(
            "an update has no former key",
            new ViewRules.WithoutPauses() {
              @Override
              public boolean hadFormerKey(Operation operation) {
                return operation == Operation.DELETE || operation == Operation.REPLACE;
              }
            }),
        Named.of(
            "an index in a path hides the field",
            new ViewRules.WithoutPauses() {
              @Override
              public boolean affectsRows(Input input, List<FieldPath> written) {
                return written.stream().anyMatch(it -> !input.used.at(it).isNone());
              }
            }),
        Named.of(
            RARE,
            new ViewRules.WithoutPauses() {
              @Override
              public boolean sharesRead(boolean hasNewKeySince) {
                return true;
              }
            }),
        Named.of(
            "an array is joined only whole",
            new ViewRules.WithoutPauses() {
              @Override
              public List<BsonValue> elements(BsonArray key) {
                return List.of();
              }
            }),
        Named.of(
            "a missing key joins nothing",
            new ViewRules.WithoutPauses() {
              @Override
              public List<BsonDocument> emptyKeys(String field) {
                return List.of();
              }
            }),
        Named.of(
            "$out needs no snapshot",
            new ViewRules.WithoutPauses() {
              @Override
              public boolean needsSnapshot(Change.Streamed event, Namespace collection) {
                return false;
              }
            }),
        Named.of(
            "the position passes unfinished work",
            new ViewRules.WithoutPauses() {
              @Override
              public long holdsPositionAt(long oldestOpenEvent) {
                return KeyChanges.NONE_OPEN;
              }
            }));
  }

  /** The rules for converted and compound keys, for groups, and for remembered views. */
  static Stream<Named<ViewRules>> ofReshapingViews() {
    return Stream.of(
        Named.of(
            "a row that has left the result stays",
            new ViewRules.WithoutPauses() {
              @Override
              public boolean differs(byte[] former, byte[] present) {
                return present != null && super.differs(former, present);
              }
            }),
        Named.of(
            "a start knows the rows of the last one",
            new ViewRules.WithoutPauses() {
              @Override
              public ViewWork.Snapshot snapshotOfRememberedView() {
                return ViewWork.Snapshot.NONE;
              }
            }),
        Named.of(
            "a query returns only whole groups",
            new ViewRules.WithoutPauses() {
              @Override
              public List<BsonDocument> keepingOnly(List<BsonValue> groups) {
                return List.of();
              }
            }),
        Named.of(
            "a date is in the middle of its period",
            new ViewRules.WithoutPauses() {
              @Override
              public Duration maxDistanceInGroup(Duration period) {
                return period.dividedBy(2);
              }
            }),
        Named.of(
            "a joined document leads to its group",
            new ViewRules.WithoutPauses() {
              @Override
              public boolean leadsToRows(View view, Input input) {
                return true;
              }
            }),
        Named.of(
            "only the first key can change",
            new ViewRules.WithoutPauses() {
              @Override
              public Fields keyFields(Input input) {
                return Fields.NONE.with(input.keys.getFirst(), Fields.ALL);
              }
            }),
        Named.of(
            "the text of an ObjectId has one case",
            new ViewRules.WithoutPauses() {
              @Override
              public List<BsonValue> spellings(BsonValue key, Copied.Conversion ofStored) {
                return super.spellings(key, ofStored).stream()
                    .filter(it -> !it.isRegularExpression())
                    .toList();
              }
            }),
        Named.of(
            "a first match always exists",
            new ViewRules.WithoutPauses() {
              @Override
              public boolean findsEmptyKey(Copied stored) {
                return true;
              }
            }));
  }
}
