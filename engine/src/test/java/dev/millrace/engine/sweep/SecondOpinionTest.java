package dev.millrace.engine.sweep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.internal.sweep.SweepCheck;
import dev.millrace.sink.internal.sweep.Verdict;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.testing.Changes;
import dev.millrace.testing.SourceIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SecondOpinionTest {
  private static final Namespace ORDERS = new Namespace("shop", "orders");
  private final Checkpoint through = new Changes().checkpoint(new Term(1));

  private Verdict review(SourceIds source, List<String> stale) {
    return source.secondOpinion().review(ORDERS, through, stale::forEach);
  }

  private static List<String> keys(int count) {
    return IntStream.range(0, count).mapToObj(Integer::toString).toList();
  }

  private static int[] ids(int from, int to) {
    return IntStream.range(from, to).toArray();
  }

  private static SourceIds answering(Supplier<Outcome> answer) {
    return new SourceIds() {
      @Override
      public Outcome find(Wanted wanted) {
        return answer.get();
      }
    };
  }

  private static void assertRefused(Verdict verdict, String... words) {
    assertThat(verdict)
        .isInstanceOfSatisfying(
            Verdict.Refused.class, it -> assertThat(it.reason()).asString().contains(words));
  }

  @Test
  void doesNotConnectWithoutStaleRows() {
    SecondOpinion check =
        new SecondOpinion(edits -> {
          throw new AssertionError("connected");
        });
    assertThat(check.review(ORDERS, through, keys -> {})).isEqualTo(new Verdict.NothingStale());
  }

  @Test
  void allowsASweepOfDeletedDocumentsAfterOneQuery() {
    List<Integer> asked = new ArrayList<>();
    SourceIds source =
        new SourceIds() {
          @Override
          public Outcome find(Wanted wanted) {
            asked.add(wanted.ids().size());
            return super.find(wanted);
          }
        };
    assertThat(review(source.has(-1), keys(50_000))).isEqualTo(new Verdict.All());
    assertThat(asked).containsExactly(SecondOpinion.SAMPLE_SIZE);
  }

  @Test
  void refusesASweepForOneDocumentThatExists() {
    assertRefused(review(new SourceIds().has(7), keys(10)), "shop.orders", "deleted 10", "_id 7");
  }

  @Test
  void findsDocumentsThatAreMissingOnlyAtTheEndOfALargeTable() {
    assertRefused(review(new SourceIds().has(ids(99_000, 100_000)), keys(100_000)), "_id 99");
  }

  @Test
  void allowsASweepIfTheStreamWillDeliverTheDocumentsThatExist() {
    assertThat(review(new SourceIds().insertedMeanwhile(ids(0, 5_000)), keys(5_000)))
        .isEqualTo(new Verdict.All());
  }

  @Test
  void looksUpEveryRowIfTheSourceCannotReadItsPast() {
    SourceIds source = new SourceIds().withoutHistory().has(ids(2, 900));
    List<String> stale = new ArrayList<>(keys(900));
    stale.add("{\"$sha256\":\"00\"}");
    assertThat(review(source, stale)).isEqualTo(new Verdict.Only(Set.of("0", "1")));
  }

  @Test
  void doesNotTakeAnyNumberOfDocumentsForInserts() {
    int count = SecondOpinion.MAX_INSERTED_MEANWHILE + 1;
    assertRefused(review(new SourceIds().withoutHistory().has(ids(0, count)), keys(count)), "_id");
  }

  @Test
  void allowsTheRemovalOfRowsWhoseKeysAreNoIds() {
    assertThat(review(new SourceIds().has(1), List.of("", "another program's key")))
        .isEqualTo(new Verdict.All());
  }

  @Test
  void takesNoRefusedOrPartialAnswerForEvidence() {
    assertRefused(review(answering(() -> new Outcome.Refused("no role")), keys(1)), "no role");
    assertRefused(review(answering(() -> new Outcome.Gone(1)), keys(1)), "changed");
    Outcome cutOff = new CopySource.Outcome.Rows(List.of(), 0, null, false, 1, 0);
    assertRefused(review(answering(() -> cutOff), keys(1)), "incomplete");
  }

  @Test
  void marksAnOutageAsAnErrorOfTheSource() {
    SourceIds away =
        answering(() -> {
          throw Failure.transientFailure("MR-SOURCE", "away", new IllegalStateException());
        });
    assertThatThrownBy(() -> review(away, keys(1)))
        .isInstanceOfSatisfying(
            MillraceException.class,
            it -> {
              assertThat(it.failure()).isInstanceOf(Failure.Transient.class);
              assertThat(SweepCheck.isSourceError(it)).isTrue();
            });
  }
}
