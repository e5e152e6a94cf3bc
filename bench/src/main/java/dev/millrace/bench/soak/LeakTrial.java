package dev.millrace.bench.soak;

import dev.millrace.bench.leaks.LeakSearch;
import dev.millrace.bench.setup.UsageException;
import dev.millrace.bench.soak.Soak.Outcome;
import dev.millrace.bench.soak.Soak.TrialRequest;
import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonString;

/** A long {@link LeakSearch}, with views that need temporary files. */
final class LeakTrial {
  private LeakTrial() {}

  static Outcome run(TrialRequest request) throws Exception {
    long rounds = request.roundsOr(3_000);
    if (rounds < LeakSearch.FEWEST_ROUNDS) {
      throw new UsageException(
          "--rounds: found %d; expected at least %d".formatted(rounds, LeakSearch.FEWEST_ROUNDS));
    }
    List<String> leaks = LeakSearch.run(rounds, LeakSearch.LARGE_ATTACHMENT_BYTES, Soak::say);
    BsonDocument figures =
        new BsonDocument("rounds", new BsonInt64(rounds))
            .append("growing", new BsonArray(leaks.stream().map(BsonString::new).toList()));
    return new Outcome(figures, leaks.isEmpty());
  }
}
