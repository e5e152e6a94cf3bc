package dev.millrace.source.mongo.fields;

import dev.millrace.model.RawValue;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.bson.BSONException;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/** The fields of some rows of a view. It reads the rows on first use. */
public final class RowSample implements FieldSample {
  private final Supplier<List<RawValue>> reader;
  private @Nullable List<RawValue> rows;

  public RowSample(Supplier<List<RawValue>> reader) {
    this.reader = reader;
  }

  @Override
  public Optional<Set<String>> namesIn(List<String> path) {
    if (rows == null) {
      rows = reader.get();
    }
    Set<String> names = new HashSet<>();
    try {
      rows.forEach(it -> collect(it.toDocument(), path, names));
      return Optional.of(names);
    } catch (BSONException | IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  private static void collect(@Nullable BsonValue value, List<String> path, Set<String> names) {
    if (value instanceof BsonArray elements) {
      elements.forEach(it -> collect(it, path, names));
    } else if (value instanceof BsonDocument fields) {
      if (path.isEmpty()) {
        names.addAll(fields.keySet());
      } else {
        collect(fields.get(path.getFirst()), path.subList(1, path.size()), names);
      }
    } else if (path.isEmpty() && value != null && !value.isNull()) {
      names.add(NOT_AN_OBJECT);
    }
  }
}
