package dev.millrace.targets.crate;

import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.model.Change;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.sink.Sink;
import dev.millrace.table.ColumnType;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.table.TableView;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.crate.values.SameValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes documents to the table {@code orders}, queries it, and compares it as {@code verify} does.
 */
abstract class ColumnsFixture extends CrateFixture {
  private static final JsonMapper EXACT =
      JsonMapper.builder().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS).build();

  JsonMode mode = JsonMode.RELAXED;
  final Map<String, BsonDocument> documents = new HashMap<>();
  final List<MissingField> missing = new ArrayList<>();

  /** The paths of {@link #missing}. */
  final List<String> lacking = new ArrayList<>();

  void create(String fields, String further) {
    crate.run(
        "CREATE TABLE %s (oid TEXT PRIMARY KEY, data OBJECT(DYNAMIC) AS (%s)%s) CLUSTERED INTO 1 SHARDS"
            .formatted(crate.quoted("orders"), fields, further));
  }

  void write(Sink sink, String... texts) {
    for (String text : texts) {
      BsonDocument document = json(text);
      documents.put(String.valueOf(document.getInt32("_id").getValue()), document);
      deliver(sink, source.update(ORDERS, document));
    }
  }

  List<String> select(String expression) {
    String table = table(ORDERS);
    crate.run("REFRESH TABLE " + table);
    return crate.query("SELECT %s FROM %s ORDER BY oid".formatted(expression, table)).stream()
        .map(row -> String.valueOf(row.getFirst()))
        .toList();
  }

  List<String> differingRows() {
    List<String> differing = new ArrayList<>(documents.keySet());
    try (TableView view = config().parts().tables().orElseThrow().open("orders")) {
      view.rows(
          ORDERS,
          documents.keySet(),
          (key, row, version) -> {
            JsonBuffer out = new JsonBuffer();
            view.spell(ORDERS, RawValue.of(documents.get(key)), out);
            for (MissingField field : view.missingValues(ORDERS, RawValue.of(documents.get(key)))) {
              missing.add(field);
              lacking.add(field.path());
            }
            JsonNode expected = EXACT.readTree(out.toByteArray());
            if (SameValue.of(expected, EXACT.readTree(row))) {
              differing.remove(key);
            }
          });
    }
    return differing;
  }

  CrateTarget config() {
    return config(false);
  }

  /** With soft deletes, so that a table can have rows without documents. */
  CrateTarget config(boolean isNative) {
    return new CrateTarget(
        crate.config().nodes(),
        Optional.empty(),
        crate.schema(),
        new TableOptions(mode, TableName.OF_COLLECTION, false, true),
        CrateObjects.DYNAMIC,
        OnMisfit.TEXT,
        OnForeignTable.SET_ASIDE,
        Optional.of(isNative),
        Optional.of(1));
  }

  /** Returns a fenced sink whose source has this sample, and fractions in these further fields. */
  Sink knowing(boolean isNative, List<String> sample, Set<String> fieldsWithFractions) {
    DeclaredTypes types =
        new DeclaredTypes() {
          @Override
          public Map<String, ColumnType> of(Namespace namespace) {
            return Map.of();
          }

          @Override
          public List<RawValue> sample(Namespace namespace) {
            return sample.stream().map(it -> RawValue.of(json(it))).toList();
          }

          @Override
          public Set<String> withFractions(Namespace namespace, Set<String> paths) {
            return paths.stream().filter(fieldsWithFractions::contains).collect(Collectors.toSet());
          }
        };
    Sink sink = config(isNative).open(SinkContext.of("orders").withTypes(types));
    closing(sink);
    sink.fence(FIRST, Optional.empty());
    return sink;
  }

  void writeTogether(Sink sink, Stream<BsonDocument> all) {
    List<Change> changes = new ArrayList<>();
    all.forEach(it -> {
      documents.put(String.valueOf(it.getInt32("_id").getValue()), it);
      changes.add(source.update(ORDERS, it));
    });
    deliver(sink, changes.toArray(Change[]::new));
  }

  /** The type of each column in {@code data}, by its dotted path. */
  Map<String, String> types() {
    return crate
        .query(
            "SELECT array_to_string(column_details['path'], '.'), replace(data_type, ' with time zone', '') FROM information_schema.columns WHERE table_schema = ? AND table_name = 'orders' AND column_name LIKE 'data[%'",
            crate.schema())
        .stream()
        .collect(Collectors.toMap(it -> it.get(0), it -> it.get(1)));
  }

  String typeOfDecimals() {
    return crate.version().hasNumeric() ? "numeric" : "double precision";
  }
}
