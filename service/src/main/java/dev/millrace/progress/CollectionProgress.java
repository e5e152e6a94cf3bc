package dev.millrace.progress;

import java.util.List;
import java.util.OptionalInt;
import java.util.StringJoiner;

/**
 * The progress of reading one collection.
 *
 * @param collection as {@code database.collection}
 * @param estimated the number of rows at the start; negative if unknown
 * @param perSecond rows per second; negative if unknown
 */
public record CollectionProgress(
    String pipeline,
    String collection,
    long copied,
    long estimated,
    double perSecond,
    int rangesComplete,
    int ranges) {
  static final String SNAPSHOT = "snapshot of";

  /** The remaining time at the present rate; negative if unknown. */
  public long secondsLeft() {
    return estimated <= 0 || perSecond < 1
        ? -1
        : (long) Math.ceil(Math.max(0, estimated - copied) / perSecond);
  }

  /**
   * {@code pipeline p: snapshot of shop.orders: 1,200,000 of about 3,000,000 (40 %), 85,000/s,
   * about 21 s left, 3 of 8 ranges done}.
   */
  public String line() {
    return line(SNAPSHOT);
  }

  /** Like {@link #line()}, for another activity such as {@code verifying}. */
  String line(String activity) {
    String rows = estimated > 0 ? Wording.rows(copied, estimated) : rowsSoFar();
    StringJoiner line = new StringJoiner(", ");
    line.add("pipeline %s: %s %s: %s".formatted(pipeline, activity, collection, rows));
    if (!rate().isEmpty()) {
      line.add(rate());
    }
    if (!timeLeft().isEmpty()) {
      line.add("about " + timeLeft());
    }
    if (ranges > 1) {
      line.add(Wording.ranges(rangesComplete, ranges) + " done");
    }
    return line.toString();
  }

  /** {@code p shop.orders [=== ] 40% 1,200,000/3,000,000 85,000/s 21 s left}. */
  ProgressRow row() {
    // The pipeline of a copy has the name of its database.
    String name = collection.startsWith(pipeline + ".") ? collection : pipeline + " " + collection;
    if (estimated <= 0) {
      return new ProgressRow(name, List.of("", rowsSoFar(), rate()));
    }
    int percent = Wording.percent(copied, estimated);
    String rows = Wording.number(copied) + "/" + Wording.number(Math.max(copied, estimated));
    return new ProgressRow(
        name, OptionalInt.of(percent), List.of(percent + "%", rows, rate(), timeLeft()));
  }

  private String rowsSoFar() {
    return copied == 0 ? "no rows yet" : Wording.counted(copied, "row");
  }

  private String rate() {
    return perSecond < 0 || copied == 0 ? "" : Wording.rate(perSecond);
  }

  private String timeLeft() {
    return secondsLeft() < 0 ? "" : Wording.time(secondsLeft()) + " left";
  }
}
