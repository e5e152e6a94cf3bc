package dev.millrace.sql.retype;

import dev.millrace.internal.log.Phrase;
import dev.millrace.sql.database.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Reads a column's rows in short transactions, to find out what a retype would do to their values.
 *
 * @param lookUp returns the column in the open transaction
 */
record RetypeForecast(
    Database database, Database.Work<Optional<StoredColumn>> lookUp, WantedRetype retype) {
  private static final int SHOWN_IDS = 5;

  /**
   * Describes the values that the column would lose. It shows no value, because that can be
   * private.
   *
   * @param mayBeOutdated see {@link dev.millrace.table.TypeChanges#expectOutdatedRows}
   */
  Optional<String> losses(boolean mayBeOutdated) {
    Set<String> examples = new TreeSet<>();
    AtomicLong count = new AtomicLong();
    if (!retype.isWidening()) {
      search(
          (copy, value) ->
              copy.loses(value) && !(mayBeOutdated && value.isLive() && !value.isPlaceholder()),
          value -> {
            if (count.incrementAndGet() <= SHOWN_IDS) {
              examples.add(value.id());
            }
            return true;
          });
    }
    return count.get() == 0
        ? Optional.empty()
        : Optional.of(
            "%s has %s that type %s cannot hold, for example at id %s"
                .formatted(
                    retype.described(),
                    Phrase.counted(count.get(), "value"),
                    RetypeMessages.typeOf(retype.next()),
                    String.join(", ", examples)));
  }

  /**
   * Whether a new column would have more values, as a wider one in SQLite does of numbers as text.
   */
  boolean hasGains() {
    AtomicBoolean isFound = new AtomicBoolean();
    search(
        ValueCopy::gains,
        any -> {
          isFound.set(true);
          return false;
        });
    return isFound.get();
  }

  /**
   * @param found gets each value that passes the test, and returns whether to continue
   */
  private void search(BiPredicate<ValueCopy, StoredValue> test, Predicate<StoredValue> found) {
    for (IdWalk walk = IdWalk.from(null); !walk.isAtEnd(); ) {
      IdWalk at = walk;
      StoredValues.Page page =
          database.read("reading rows from", connection -> page(connection, at, test));
      if (!page.values().stream().allMatch(found)) {
        return;
      }
      walk = walk.beyond(page.ids());
    }
  }

  private StoredValues.Page page(
      Connection connection, IdWalk walk, BiPredicate<ValueCopy, StoredValue> test)
      throws SQLException {
    StoredColumn stored = lookUp.on(connection).orElse(null);
    if (stored == null) {
      return new StoredValues.Page(List.of(), List.of());
    }
    ValueCopy copy = new ValueCopy(stored, retype.next());
    StoredValues.Page page = new StoredValues(stored).read(walk.page(stored));
    return new StoredValues.Page(
        page.ids(), page.values().stream().filter(it -> test.test(copy, it)).toList());
  }
}
