package dev.millrace.targets.iceberg.writer;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.table.Cell;
import dev.millrace.table.ColumnType;
import dev.millrace.table.Row;
import dev.millrace.table.RowFields;
import dev.millrace.table.Utf8Text;
import dev.millrace.table.internal.ExactValue;
import dev.millrace.table.internal.FlattenedObject;
import dev.millrace.table.internal.NullValue;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.bson.io.BasicOutputBuffer;
import org.bson.types.Decimal128;
import org.jspecify.annotations.Nullable;

/**
 * Rows as bytes, for the {@link SpillFile}. They never outlive the process, so the format can
 * change.
 */
@SuppressWarnings("EnumOrdinal") // Only this process reads the numbers.
final class RowCodec {
  private enum Kind {
    NULL,
    LONG,
    STRING,
    UTF8,
    BYTES,
    OBJECT,
    EXACT,
    DOUBLE,
    DECIMAL,
    NULL_VALUE,
    INSTANT
  }

  private static final List<Kind> KINDS = List.of(Kind.values());
  private static final List<ColumnType> TYPES = List.of(ColumnType.values());

  private final BasicOutputBuffer out = new BasicOutputBuffer(64 << 10);

  /** A field's name follows its number only the first time. */
  private final Map<String, Integer> fields = new HashMap<>();

  /**
   * The result is valid until the next call. Several results can be joined and decoded together.
   */
  ByteBuffer encode(Map<String, Row.Put> rows) {
    out.truncateToPosition(0);
    fields.clear();
    out.writeInt32(rows.size());
    rows.forEach(this::writeRow);
    return ByteBuffer.wrap(out.getInternalBuffer(), 0, out.getSize());
  }

  private void writeRow(String id, Row.Put row) {
    writeText(id);
    writeText(row.version());
    writeBytes(row.json());
    out.writeInt32(row.fields().cells().size());
    for (Cell cell : row.fields().cells()) {
      Integer known = fields.putIfAbsent(cell.field(), fields.size());
      out.writeInt32(known == null ? fields.size() - 1 : known);
      if (known == null) {
        writeText(cell.field());
      }
      out.writeByte(cell.type().ordinal());
      writeValue(cell.value());
    }
  }

  private void writeValue(@Nullable Object value) {
    switch (value) {
      case null -> begin(Kind.NULL);
      case NullValue it -> begin(Kind.NULL_VALUE);
      case Long it -> begin(Kind.LONG).writeLong(it);
      case String it -> begin(Kind.STRING).writeText(it);
      case Utf8Text it -> begin(Kind.UTF8).writeBytes(it.bytes());
      case byte[] it -> begin(Kind.BYTES).writeBytes(it);
      case FlattenedObject it -> begin(Kind.OBJECT).writeBytes(it.bson());
      case ExactValue it -> {
        begin(Kind.EXACT).writeValue(it.value());
        writeText(it.text());
      }
      case Double it -> begin(Kind.DOUBLE).writeLong(Double.doubleToRawLongBits(it));
      case Decimal128 it -> {
        begin(Kind.DECIMAL).writeLong(it.getHigh());
        writeLong(it.getLow());
      }
      case Instant it -> begin(Kind.INSTANT).writeLong(it.toEpochMilli());
      default -> throw new IllegalArgumentException("a cell has a value of " + value.getClass());
    }
  }

  private RowCodec begin(Kind kind) {
    out.writeByte(kind.ordinal());
    return this;
  }

  private void writeLong(long number) {
    out.writeInt64(number);
  }

  private void writeText(String text) {
    writeBytes(text.getBytes(UTF_8));
  }

  private void writeBytes(byte[] bytes) {
    out.writeInt32(bytes.length);
    out.writeBytes(bytes);
  }

  static void decode(ByteBuffer in, BiConsumer<String, Row.Put> rows) {
    in.order(ByteOrder.LITTLE_ENDIAN);
    while (in.hasRemaining()) {
      List<String> fields = new ArrayList<>();
      for (int left = in.getInt(); left > 0; left--) {
        rows.accept(readText(in), new Row.Put(readText(in), readBytes(in), readCells(in, fields)));
      }
    }
  }

  private static RowFields readCells(ByteBuffer in, List<String> fields) {
    int count = in.getInt();
    List<Cell> cells = new ArrayList<>(count);
    while (cells.size() < count) {
      int field = in.getInt();
      if (field == fields.size()) {
        fields.add(readText(in));
      }
      cells.add(new Cell(fields.get(field), TYPES.get(in.get()), readValue(in)));
    }
    return new RowFields(cells, List.of());
  }

  private static @Nullable Object readValue(ByteBuffer in) {
    return switch (KINDS.get(in.get())) {
      case NULL -> null;
      case NULL_VALUE -> NullValue.INSTANCE;
      case LONG -> in.getLong();
      case STRING -> readText(in);
      case UTF8 -> Utf8Text.of(readBytes(in));
      case BYTES -> readBytes(in);
      case OBJECT -> {
        byte[] bson = readBytes(in);
        yield new FlattenedObject(bson, 0, bson.length);
      }
      case EXACT -> new ExactValue(Objects.requireNonNull(readValue(in)), readText(in));
      case DOUBLE -> in.getDouble();
      case DECIMAL -> Decimal128.fromIEEE754BIDEncoding(in.getLong(), in.getLong());
      case INSTANT -> Instant.ofEpochMilli(in.getLong());
    };
  }

  private static String readText(ByteBuffer in) {
    int length = in.getInt();
    int start = in.position();
    in.position(start + length);
    return new String(in.array(), in.arrayOffset() + start, length, UTF_8);
  }

  private static byte[] readBytes(ByteBuffer in) {
    byte[] bytes = new byte[in.getInt()];
    in.get(bytes);
    return bytes;
  }
}
