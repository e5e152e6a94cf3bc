package dev.millrace.writer.columns;

import dev.millrace.table.ColumnType;
import dev.millrace.table.FieldRules;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Converts the settings that decide which fields have which columns to a BSON document, and back. A
 * target stores that document as JSON, so that the next start can detect changed settings.
 */
public final class StoredRules {
  private StoredRules() {}

  public static BsonDocument write(FieldRules rules) {
    BsonDocument written =
        new BsonDocument("flatten", new BsonInt32(rules.flatten()))
            .append("include", writeList(rules.include()))
            .append("exclude", writeList(rules.exclude()))
            .append("rename", writeMap(rules.names(), BsonString::new))
            .append("types", writeMap(rules.types(), type -> new BsonString(type.word())))
            .append("key", writeList(rules.key()))
            .append("child_tables", writeList(rules.childTables()))
            .append("max_columns", new BsonInt32(rules.maxColumns()));
    // An empty entry would make the settings of an earlier release look changed.
    return rules.sqlTypes().isEmpty()
        ? written
        : written.append("sql_types", writeMap(rules.sqlTypes(), BsonString::new));
  }

  /**
   * Parses a result of {@code write}. The settings {@code snakeCase} and {@code history} are not
   * stored, so they are always false in the result.
   */
  public static FieldRules read(BsonDocument rules) {
    return new FieldRules(
        rules.getInt32("flatten").getValue(),
        /* snakeCase= */ false,
        readList(rules.getArray("include")),
        readList(rules.getArray("exclude")),
        readMap(rules.getArray("rename"), StoredRules::text),
        readMap(rules.getArray("types"), type -> ColumnType.of(text(type))),
        readList(rules.getArray("key")),
        readList(rules.getArray("child_tables")),
        /* history= */ false,
        rules.getInt32("max_columns").getValue(),
        readMap(rules.getArray("sql_types", new BsonArray()), StoredRules::text));
  }

  private static BsonArray writeList(List<String> texts) {
    return new BsonArray(texts.stream().map(BsonString::new).toList());
  }

  private static List<String> readList(BsonArray texts) {
    return texts.stream().map(StoredRules::text).toList();
  }

  /**
   * Writes a map as an array of {@code [key, value]} pairs, sorted by key. If the map were written
   * as an object, the Extended JSON parser would later mistake a key such as {@code $date} for a
   * type marker.
   */
  public static <T> BsonArray writeMap(Map<String, T> map, Function<T, BsonValue> writer) {
    BsonArray pairs = new BsonArray();
    new TreeMap<>(map)
        .forEach((key, value) ->
            pairs.add(new BsonArray(List.of(new BsonString(key), writer.apply(value)))));
    return pairs;
  }

  public static <T> Map<String, T> readMap(BsonArray pairs, Function<BsonValue, T> reader) {
    return pairs.stream()
        .map(BsonValue::asArray)
        .collect(Collectors.toMap(pair -> text(pair.get(0)), pair -> reader.apply(pair.get(1))));
  }

  private static String text(BsonValue value) {
    return value.asString().getValue();
  }
}
