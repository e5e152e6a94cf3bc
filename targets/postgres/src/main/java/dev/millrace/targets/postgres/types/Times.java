package dev.millrace.targets.postgres.types;

import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.writer.columns.internal.types.CellValues;
import dev.millrace.writer.columns.internal.types.IsoTimes;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Conversions to the types for times. They accept dates, and text in ISO 8601. All use UTC. */
final class Times {
  private static final int ALL_DIGITS = 6;

  private Times() {}

  /** Rounds microseconds to this many digits of a second, away from zero as the server does. */
  private static long rounded(long micros, int digits) {
    return BigDecimal.valueOf(micros)
        .setScale(digits - ALL_DIGITS, RoundingMode.HALF_UP)
        .longValue();
  }

  private static int digits(int modifier) {
    return modifier < 0 ? ALL_DIGITS : modifier;
  }

  /**
   * {@code timestamptz} or {@code timestamp}.
   *
   * @param modifier the digits of a second's fraction; negative for all
   */
  record Timestamp(String castType, int modifier) implements PostgresConversion {
    /** The server counts microseconds from here. */
    private static final LocalDateTime ZERO = LocalDateTime.of(2000, 1, 1, 0, 0);

    @Override
    public ColumnType valueType() {
      return ColumnType.TIMESTAMP;
    }

    @Override
    public @Nullable String stored(Cell cell) {
      LocalDateTime time = CellValues.time(cell);
      return time == null ? null : IsoTimes.format(time);
    }

    @Override
    public Object comparable(Object value) {
      LocalDateTime time = IsoTimes.parse(value.toString());
      return time == null
          ? value
          : IsoTimes.format(
              ZERO.plus(
                  rounded(ChronoUnit.MICROS.between(ZERO, time), digits(modifier)),
                  ChronoUnit.MICROS));
    }

    @Override
    public boolean mayRound() {
      return digits(modifier) < 3;
    }
  }

  /** {@code date}. */
  record Day() implements PostgresConversion {
    @Override
    public ColumnType valueType() {
      return ColumnType.TIMESTAMP;
    }

    @Override
    public @Nullable String stored(Cell cell) {
      LocalDateTime time = CellValues.time(cell);
      return time == null ? null : IsoTimes.format(time.truncatedTo(ChronoUnit.DAYS));
    }

    @Override
    public Object comparable(Object value) {
      return Objects.requireNonNullElse(stored(new Cell("", ColumnType.TEXT, value)), value);
    }

    @Override
    public boolean mayRound() {
      return true;
    }

    @Override
    public String castType() {
      return "date";
    }
  }

  /** {@code time}. It also accepts a time of day, such as 08:30. */
  record TimeOfDay(int modifier) implements PostgresConversion {
    @Override
    public ColumnType valueType() {
      return ColumnType.TEXT;
    }

    @Override
    public @Nullable String stored(Cell cell) {
      String text = CellValues.text(cell, ColumnType.TIMESTAMP);
      LocalTime time = text == null ? null : parse(text);
      return time == null ? null : time.toString();
    }

    private static @Nullable LocalTime parse(String text) {
      LocalDateTime time = IsoTimes.parse(text.indexOf(':') == 2 ? "2000-01-01T" + text : text);
      return time == null ? null : time.toLocalTime();
    }

    @Override
    public Object comparable(Object value) {
      // The server can round up to the end of the day.
      LocalTime time = value.equals("24:00:00") ? LocalTime.MIDNIGHT : parse(value.toString());
      return time == null
          ? value
          : LocalTime.MIDNIGHT
              .plus(
                  rounded(time.getLong(ChronoField.MICRO_OF_DAY), digits(modifier)),
                  ChronoUnit.MICROS)
              .toString();
    }

    @Override
    public boolean mayRound() {
      return true;
    }

    @Override
    public String castType() {
      return "time";
    }
  }
}
