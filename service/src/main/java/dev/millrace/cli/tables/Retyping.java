package dev.millrace.cli.tables;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.config.PipelineConfig;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import dev.millrace.table.ColumnAdvice;
import dev.millrace.table.ColumnType;
import dev.millrace.verify.FieldTypes;
import dev.millrace.wiring.Wiring;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Turns the arguments of {@code --retype} into types that hold every value of their fields. */
final class Retyping {
  private Retyping() {}

  /** Reads the named collections, and returns the types by collection and field path. */
  static Map<Namespace, Map<String, ColumnType>> resolve(
      List<String> arguments, Wiring wiring, PipelineConfig pipeline, PrintStream err) {
    Map<Namespace, Map<String, ColumnType>> types = new TreeMap<>();
    if (arguments.isEmpty()) {
      return types;
    }
    try (CopySource source =
        wiring.changes(pipeline).copying(checkpoint(wiring, pipeline).copy().edits())) {
      FieldTypes documents = new FieldTypes(source);
      for (String argument : arguments) {
        // A field's name can contain "=" too.
        int sign = argument.lastIndexOf('=');
        Optional<ColumnType> given =
            sign < 0 ? Optional.empty() : ColumnType.named(argument.substring(sign + 1));
        String name = given.isPresent() ? argument.substring(0, sign) : argument;
        err.println("Reading all values of " + name);
        Field field = find(name, documents);
        ColumnType type = given.map(field::checked).orElseGet(field::onlyType);
        err.println("%s; its column needs type %s".formatted(field.described(), type.word()));
        if (type == ColumnType.TEXT && !field.hasOnlyText()) {
          err.println(
              "Queries will compare its other values as text. Millrace warns of that until you give the field the type text under `types` in `sink.collections`.");
        }
        types.computeIfAbsent(field.namespace(), any -> new TreeMap<>()).put(field.path(), type);
      }
    }
    return types;
  }

  private static Checkpoint checkpoint(Wiring wiring, PipelineConfig pipeline) {
    try (CheckpointStore store = wiring.store(pipeline)) {
      return store
          .read()
          .flatMap(CheckpointStore.Stored::checkpoint)
          .orElseThrow(() ->
              CommandFailure.usage(
                  "pipeline %s never ran, so it has no columns to change"
                      .formatted(pipeline.name())));
    }
  }

  private static Field find(String name, FieldTypes documents) {
    List<Field> found = matching(name, Namespace::toString, documents);
    if (found.isEmpty()) {
      found = matching(name, Namespace::collection, documents);
    }
    if (found.isEmpty()) {
      throw CommandFailure.usage(
          "--retype %s: no document of the pipeline has a value in such a field. Write COLLECTION.FIELD as in MongoDB, or COLLECTION.FIELD=TYPE with %s"
              .formatted(name, ColumnType.EXPECTED));
    }
    if (found.size() > 1) {
      throw CommandFailure.usage(
          "--retype %s matches several collections %s: begin with the database, or set `types` in `sink.collections`"
              .formatted(name, found.stream().map(Field::namespace).toList()));
    }
    return found.getFirst();
  }

  /**
   * Returns the fields that {@code COLLECTION.FIELD} can mean. Collection names can contain dots,
   * so this tries each matching collection and keeps the fields that have values.
   */
  private static List<Field> matching(
      String name, Function<Namespace, String> spelling, FieldTypes documents) {
    List<Field> found = new ArrayList<>();
    for (Namespace namespace : documents.collections()) {
      String prefix = spelling.apply(namespace) + ".";
      if (name.startsWith(prefix)) {
        String path = name.substring(prefix.length());
        found.add(new Field(namespace, path, documents.count(namespace, path)));
      }
    }
    found.removeIf(it -> it.values().isEmpty());
    return found;
  }

  /** A field, with the number of its values of each type. */
  private record Field(Namespace namespace, String path, Map<ColumnType, Long> values) {
    boolean hasOnlyText() {
      return Set.of(ColumnType.TEXT, ColumnType.OBJECT_ID).containsAll(values.keySet());
    }

    ColumnType onlyType() {
      if (values.size() > 1 && hasOnlyText()) {
        return ColumnType.TEXT;
      }
      if (values.size() > 1) {
        throw refusal("its documents do not agree on a type");
      }
      return values.keySet().iterator().next();
    }

    ColumnType checked(ColumnType type) {
      if (!fits(type)) {
        throw refusal("a column of type %s would lack values".formatted(type.word()));
      }
      return type;
    }

    private boolean fits(ColumnType type) {
      return values.keySet().stream().allMatch(type::accepts);
    }

    private CommandFailure refusal(String reason) {
      String wide = (fits(ColumnType.TEXT) ? ColumnType.TEXT : ColumnType.JSON).word();
      return CommandFailure.usage(
          "%s. Nothing has changed, because %s. Correct the documents, and run the command again. Or store all values as %s, which queries cannot sum: `%s`"
              .formatted(
                  described(),
                  reason,
                  wide,
                  ColumnAdvice.command(namespace + "." + path + "=" + wide)));
    }

    String described() {
      return values.entrySet().stream()
          .map(it -> String.format(Locale.ROOT, "%s (%,d)", it.getKey().word(), it.getValue()))
          .collect(
              Collectors.joining(
                  ", ", "field %s of %s has values of type ".formatted(path, namespace), ""));
    }
  }
}
