package dev.millrace.sql.batch;

import dev.millrace.sink.batch.Parcel;
import dev.millrace.sql.catalog.Catalog;
import dev.millrace.sql.database.ReadAhead;
import dev.millrace.sql.database.RowWriter;
import dev.millrace.sql.table.Table;
import dev.millrace.table.Row;
import dev.millrace.table.TableParcel;
import dev.millrace.table.TableStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A batch that uses the time in which the previous one is written. As soon as it is complete, it
 * announces its rows to the {@link ReadAhead}, and converts them for their tables. So the server
 * does not wait for that between two transactions.
 */
public final class AnnouncedBatch extends ForwardingBatch {
  /**
   * A larger batch is not converted ahead, because the heap may have no room for two such copies.
   */
  private static final long MOST_CONVERTED_BYTES = 12L << 20;

  /**
   * Limits rows times columns. A converted row has a slot for each column, even for a missing
   * field, so wide tables need more memory than the batch's bytes show.
   */
  private static final long MOST_CONVERTED_CELLS = 500_000;

  private final ReadAhead readAhead;
  private final Supplier<Optional<Catalog>> busyTables;
  private final TableParcel batch;
  private final List<RowWriter.Preparation> converted = new ArrayList<>();
  private long cellsLeft = MOST_CONVERTED_CELLS;
  private @Nullable Announcement announced;

  /**
   * @param busyTables the tables, if the thread that writes them has work. Otherwise that thread
   *     converts the rows, so that the caller can fill the next batch
   * @param newBatch creates the batch that takes the changes. When that is sent, it must get the
   *     announcement, and report its write to it
   */
  public AnnouncedBatch(
      ReadAhead readAhead,
      Supplier<Optional<Catalog>> busyTables,
      Function<Supplier<ReadAhead.Batch>, TableParcel> newBatch) {
    this.readAhead = readAhead;
    this.busyTables = busyTables;
    this.batch = newBatch.apply(() -> announce(isFull()));
  }

  @Override
  Parcel batch() {
    return batch;
  }

  /** The engine sends only full batches ahead, but it has limits of its own too. */
  @Override
  public void sendAhead() {
    announce(true);
    if (batch.bytes() <= MOST_CONVERTED_BYTES) {
      busyTables.get().ifPresent(this::convert);
    }
  }

  private void convert(Catalog tables) {
    for (TableStep step : batch.steps()) {
      if (step instanceof TableStep.Rows rows) {
        rows.byNamespace()
            .forEach((name, its) -> tables.peek(name).ifPresent(table -> convert(table, its)));
      }
    }
  }

  private void convert(Table table, Map<String, Row> rows) {
    long cells = (long) rows.size() * table.shape().fields().map(List::size).orElse(0);
    if (cells <= cellsLeft) {
      cellsLeft -= cells;
      converted.add(table.convertAhead(rows));
    }
  }

  private ReadAhead.Batch announce(boolean isFull) {
    if (announced == null) {
      announced = new Announcement(readAhead.announce(batch.steps(), isFull), converted);
    }
    return announced;
  }

  private record Announcement(ReadAhead.Batch reads, List<RowWriter.Preparation> converted)
      implements ReadAhead.Batch {
    @Override
    public void beforeWrite() {
      reads.beforeWrite();
    }

    @Override
    public void afterCommit() {
      converted.forEach(RowWriter.Preparation::close);
      converted.clear();
      reads.afterCommit();
    }
  }
}
