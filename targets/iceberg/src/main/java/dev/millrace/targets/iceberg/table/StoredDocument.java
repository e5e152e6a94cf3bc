package dev.millrace.targets.iceberg.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.Cell;
import dev.millrace.table.CellReader;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import dev.millrace.writer.columns.TextValues;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.apache.iceberg.data.Record;
import org.bson.BSONException;
import org.bson.BsonBinary;
import org.bson.BsonDateTime;
import org.bson.BsonDecimal128;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt64;
import org.bson.BsonObjectId;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.bson.codecs.BsonDocumentCodec;
import org.bson.json.JsonParseException;
import org.bson.types.Decimal128;
import org.bson.types.ObjectId;

/** Reads the values of some fields back from the JSON in the column {@code document}. */
public final class StoredDocument {
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxStringLength(Integer.MAX_VALUE)
                  .maxNameLength(Integer.MAX_VALUE)
                  .build())
          .build();
  private static final Namespace ANY = new Namespace("stored", "document");

  private final CellReader cells = CellReader.withExactValues(ColumnRules.USUAL);
  private final JsonMode mode;
  private final Map<String, Value> values = new LinkedHashMap<>();

  /**
   * @param text of a string, without quotes and escapes
   */
  private record Value(JsonToken token, String json, String text) {}

  public StoredDocument(JsonMode mode) {
    this.mode = mode;
  }

  /** Moves to the document of a row. If another program has damaged it, it has no fields. */
  public void read(Record row, Collection<String> fields) {
    values.clear();
    String json = String.valueOf(row.getField(RowFormat.DOCUMENT));
    try (JsonParser parser = JSON.createParser(json.toCharArray())) {
      parser.nextToken();
      readObject(parser, json, "", fields);
    } catch (IOException e) {
      values.clear();
    }
  }

  private void readObject(JsonParser parser, String json, String prefix, Collection<String> fields)
      throws IOException {
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String path = prefix + FieldRules.escaped(parser.currentName());
      JsonToken token = parser.nextToken();
      int start = (int) parser.currentTokenLocation().getCharOffset();
      if (token == JsonToken.START_OBJECT
          && fields.stream().anyMatch(it -> it.startsWith(path + "."))) {
        readObject(parser, json, path + ".", fields);
      } else {
        parser.skipChildren();
      }
      if (token != JsonToken.VALUE_NULL && fields.contains(path)) {
        String text = parser.getText();
        values.put(
            path,
            new Value(
                token,
                json.substring(start, (int) parser.currentLocation().getCharOffset()),
                text));
      }
    }
  }

  /** Orders fields as the document does. */
  public Comparator<String> order() {
    return Comparator.comparingInt(List.copyOf(values.keySet())::indexOf);
  }

  /**
   * Returns a field's value. Plain JSON has dates, UUIDs, binary data and NaN as strings. A string
   * counts as one of those only if it has exactly the form in which Millrace writes them.
   *
   * @param likely the type to try for such a string
   */
  public Optional<Cell> cell(String field, ColumnType likely) {
    Value value = values.get(field);
    if (value == null) {
      return Optional.empty();
    }
    if (mode != JsonMode.PLAIN) {
      return parsed(() -> BsonDocument.parse("{v: " + value.json() + "}").get("v"));
    }
    String text = value.text();
    return switch (value.token()) {
      case VALUE_TRUE, VALUE_FALSE -> Optional.of(new Cell(field, ColumnType.BOOLEAN, text));
      case VALUE_NUMBER_INT ->
          writtenAs(text, () -> new BsonInt64(Long.parseLong(text))).or(() -> decimal(text));
      case VALUE_NUMBER_FLOAT ->
          writtenAs(text, () -> new BsonDouble(Double.parseDouble(text))).or(() -> decimal(text));
      case VALUE_STRING -> ofString(text, likely).or(() -> parsed(() -> new BsonString(text)));
      default -> Optional.of(new Cell(field, ColumnType.JSON, value.json().getBytes(UTF_8)));
    };
  }

  private Optional<Cell> ofString(String text, ColumnType likely) {
    return switch (likely) {
      case NUMBER -> {
        if (TextValues.mayBeObjectId(text)) {
          yield writtenAs(text, () -> new BsonObjectId(new ObjectId(text)));
        }
        yield text.matches("NaN|-?Infinity")
            ? parsed(() -> new BsonDouble(Double.parseDouble(text)))
            : Optional.empty();
      }
      case TIMESTAMP -> writtenAs(text, () -> new BsonDateTime(Instant.parse(text).toEpochMilli()));
      case UUID -> writtenAs(text, () -> new BsonBinary(UUID.fromString(text)));
      case BINARY -> writtenAs(text, () -> new BsonBinary(Base64.getDecoder().decode(text)));
      case TEXT, OBJECT_ID, BOOLEAN, JSON -> Optional.empty();
    };
  }

  private Optional<Cell> decimal(String text) {
    return parsed(() -> new BsonDecimal128(Decimal128.parse(text)));
  }

  private Optional<Cell> writtenAs(String text, Supplier<BsonValue> parser) {
    return parsed(parser)
        .filter(cell ->
            text.equals(
                cell.value() instanceof byte[] bytes
                    ? Base64.getEncoder().encodeToString(bytes)
                    : String.valueOf(cell.value())));
  }

  private Optional<Cell> parsed(Supplier<BsonValue> parser) {
    try {
      RawValue bson =
          RawValue.of(
              new RawBsonDocument(new BsonDocument("v", parser.get()), new BsonDocumentCodec()));
      return cells.read(ANY, bson.bytes(), bson.offset()).cells().stream().findFirst();
    } catch (IllegalArgumentException
        | ArithmeticException
        | DateTimeException
        | JsonParseException
        | BSONException e) {
      return Optional.empty();
    }
  }
}
