package dev.millrace.targets.crate.writing;

import dev.millrace.internal.log.Warning;
import dev.millrace.json.BsonJson;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.json.MalformedBsonException;
import dev.millrace.model.MissingField;
import dev.millrace.model.MissingField.Cause;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.FieldRules;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.ServerVersion;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.Document;
import dev.millrace.targets.crate.tables.LackingFields;
import dev.millrace.targets.crate.values.Column;
import dev.millrace.targets.crate.values.ColumnForms;
import dev.millrace.targets.crate.values.Names;
import dev.millrace.targets.crate.values.TableForm;
import dev.millrace.targets.crate.values.TypeSurvey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Replaces those types of a relay's table that do not hold the source's values. The server has
 * inferred each type from a single value, so a first price of 20 has left a {@code BIGINT}.
 */
final class InheritedTypes {
  private static final Set<Column.Type> INTEGERS =
      Set.of(Column.Type.BIGINT, Column.Type.INTEGER, Column.Type.SMALLINT, Column.Type.BYTE);

  private final CrateClient client;
  private final CrateTable table;
  private final boolean hasNumeric;
  private final TypeSurvey survey = new TypeSurvey();
  private final List<Document> sample = new ArrayList<>();

  /**
   * @param table is still empty, and has the old types
   */
  InheritedTypes(CrateClient client, CrateTable table) {
    this.client = client;
    this.table = table;
    this.hasNumeric = ServerVersion.requireSupported(client).hasNumeric();
  }

  /**
   * @param name the name that the table will have, for messages
   */
  void fitTo(DeclaredTypes source, Namespace collection, String name) {
    source.sample(collection).forEach(this::addToSample);
    Map<List<String>, Column> old = leaves(List.of(), table.data());
    Map<List<String>, Column> next = new HashMap<>();
    misfitsIn(table.data())
        .forEach((path, misfits) ->
            survey
                .at(path)
                .column(hasNumeric)
                .filter(
                    it -> old.containsKey(path) && !it.isObject() && holdsMore(path, it, misfits))
                .ifPresent(it -> next.put(path, it)));
    // A sample can miss the few prices that have cents.
    Map<String, List<String>> integers =
        old.entrySet().stream()
            .filter(it -> INTEGERS.contains(it.getValue().type()) && !next.containsKey(it.getKey()))
            .map(Map.Entry::getKey)
            .filter(it -> !hasDates(it))
            .collect(Collectors.toMap(InheritedTypes::fieldAt, it -> it, (one, other) -> one));
    for (String field : source.withFractions(collection, integers.keySet())) {
      Optional.ofNullable(integers.get(field))
          .ifPresent(path -> next.put(path, forFractions(path)));
    }
    next.forEach((path, column) -> replace(path, column, name));
  }

  private void addToSample(RawValue document) {
    try {
      JsonBuffer out = new JsonBuffer();
      BsonJson.document(document.bytes(), document.offset(), JsonMode.CANONICAL, out);
      byte[] json = out.toByteArray();
      survey.add(json, JsonMode.CANONICAL, /* isDeleted= */ false);
      sample.add(new Document("", "", json, json, false, null, null));
    } catch (MalformedBsonException e) {
      // This document becomes a dead letter when it arrives.
    }
  }

  /** Returns the columns that are no objects, and that Millrace could have chosen otherwise. */
  private static Map<List<String>, Column> leaves(List<String> path, Column column) {
    Map<List<String>, Column> found = new HashMap<>();
    if (column.type() == Column.Type.DYNAMIC) {
      column.children().forEach((name, it) -> found.putAll(leaves(Names.append(path, name), it)));
    } else if (!column.isObject()
        && !column.isSpecial()
        && column.type() != Column.Type.UNDEFINED) {
      found.put(path, column);
    }
    return found;
  }

  /** Returns for each column the positions of the documents in the sample whose value it lacks. */
  private Map<List<String>, Set<Integer>> misfitsIn(Column data) {
    TableForm form = new TableForm(data, JsonMode.CANONICAL, /* isNative= */ true);
    Map<List<String>, Set<Integer>> misfits = new HashMap<>();
    for (int i = 0; i < sample.size(); i++) {
      Document document = sample.get(i);
      Document row = document.with(form.fit(document.json(), null, /* hasRoom= */ false));
      for (MissingField field : LackingFields.of(row, form)) {
        if (field.cause() == Cause.RIGHT_TYPE) {
          // Another type would not help these values.
          continue;
        }
        List<String> path =
            FieldRules.steps(field.path()).stream().map(ColumnForms::columnName).toList();
        misfits.computeIfAbsent(path, any -> new HashSet<>()).add(i);
      }
    }
    return misfits;
  }

  /** Whether the column holds every value that the old one does, and some more. */
  private boolean holdsMore(List<String> path, Column column, Set<Integer> oldMisfits) {
    Set<Integer> misfits = misfitsIn(with(table.data(), path, column)).getOrDefault(path, Set.of());
    return misfits.size() < oldMisfits.size() && oldMisfits.containsAll(misfits);
  }

  private static Column with(Column object, List<String> path, Column column) {
    if (path.isEmpty()) {
      return column;
    }
    Map<String, Column> children = new HashMap<>(object.children());
    children.computeIfPresent(
        path.getFirst(), (name, it) -> with(it, path.subList(1, path.size()), column));
    return object.with(object.type(), children);
  }

  /** The relay has stored dates as integers too, and they must stay so. */
  private boolean hasDates(List<String> path) {
    return survey
        .at(path)
        .column(hasNumeric)
        .filter(it -> it.type() == Column.Type.TIMESTAMP)
        .isPresent();
  }

  private Column forFractions(List<String> path) {
    int dimensions = table.data().at(path).orElseThrow().dimensions();
    return survey.at(path).columnWithFractions(hasNumeric, dimensions);
  }

  private static String fieldAt(List<String> path) {
    return path.stream()
        .map(ColumnForms::fieldName)
        .map(FieldRules::escaped)
        .collect(Collectors.joining("."));
  }

  private void replace(List<String> path, Column next, String name) {
    Column old = table.data().at(path).orElseThrow();
    if (NewColumns.drop(client, table, List.of(path)) > 0) {
      new NewColumns(client, table)
          .add(List.of(new NewColumns.Addition(path, next, survey.at(path), false)));
      Warning.of(
              "MR-CRATE-SET-ASIDE",
              "column {column} of the new table {table} has type {type} instead of {type}, because the old type does not hold all values of the source",
              "data" + Names.subscripts(path),
              name,
              next.sql(),
              old.sql())
          .advice("Check the queries that rely on the old type")
          .log(InheritedTypes.class);
    }
  }
}
