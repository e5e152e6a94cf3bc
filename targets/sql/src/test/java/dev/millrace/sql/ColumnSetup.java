package dev.millrace.sql;

import dev.millrace.json.JsonMode;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.FieldRules;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.bson.BsonDocument;
import org.bson.Document;

/** Settings for columns, and what the source knows, as tests need them. */
public final class ColumnSetup {
  private ColumnSetup() {}

  /**
   * @param json the settings of all collections, with the keys of the configuration
   */
  public static TableOptions settings(String json) {
    Document given = Document.parse(json);
    Map<String, ColumnType> types = new HashMap<>();
    Map<String, String> sqlTypes = new HashMap<>();
    given
        .get("types", new Document())
        .forEach((path, type) -> {
          Optional<ColumnType> own = ColumnType.named((String) type);
          types.put(path, own.orElse(ColumnType.JSON));
          if (own.isEmpty()) {
            sqlTypes.put(path, (String) type);
          }
        });
    Map<String, String> names = new HashMap<>();
    given.get("rename", new Document()).forEach((path, name) -> names.put(path, (String) name));
    Function<String, List<String>> paths = key -> given.getList(key, String.class, List.of());
    FieldRules rules =
        new FieldRules(
            given.getInteger("flatten", 0),
            given.getBoolean("snake_case", false),
            paths.apply("include"),
            paths.apply("exclude"),
            names,
            types,
            List.of(),
            paths.apply("child_tables"),
            given.getBoolean("history", false),
            given.getInteger("max_columns", 300),
            sqlTypes);
    boolean isPlain = !"relaxed".equals(given.get("json"));
    ColumnOptions columns =
        new ColumnOptions(Optional.empty(), isPlain, new ColumnRules(rules, Map.of()));
    return new TableOptions(
            JsonMode.RELAXED,
            new TableName(given.get("table", "{collection}")),
            "keep".equals(given.get("on_drop")),
            given.getBoolean("soft_deletes", false))
        .with("rest".equals(given.get("document")) ? columns.withRest() : columns);
  }

  public static DeclaredTypes sample(String... documents) {
    return new Known(List.of(documents), List.of());
  }

  public static DeclaredTypes hiding(String... paths) {
    return new Known(List.of(), List.of(paths));
  }

  static DeclaredTypes notingSamples(List<Namespace> asked) {
    return new DeclaredTypes() {
      @Override
      public Map<String, ColumnType> of(Namespace namespace) {
        return Map.of();
      }

      @Override
      public List<RawValue> sample(Namespace namespace) {
        asked.add(namespace);
        return List.of();
      }
    };
  }

  private record Known(List<String> documents, List<String> paths) implements DeclaredTypes {
    @Override
    public Map<String, ColumnType> of(Namespace namespace) {
      return Map.of();
    }

    @Override
    public List<RawValue> sample(Namespace namespace) {
      return documents.stream().map(it -> RawValue.of(BsonDocument.parse(it))).toList();
    }

    @Override
    public List<String> privatePaths(Namespace namespace) {
      return paths;
    }
  }
}
