package dev.millrace.cli.tables;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.config.PipelineConfig;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.source.CopySource;
import dev.millrace.table.ColumnType;
import dev.millrace.targets.TargetTraits;
import dev.millrace.verify.FieldTypes;
import dev.millrace.wiring.Wiring;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Turns the arguments of {@code --retype} into types that hold every value of their fields. */
final class Retyping {
  private Retyping() {}

  /**
   * @param types by collection and field path
   * @param mixed the fields that have values of other types too
   */
  record Choices(Map<Namespace, Map<String, ColumnType>> types, List<FieldCensus> mixed) {}

  /** Reads the named collections. */
  static Choices resolve(
      List<String> arguments,
      Wiring wiring,
      PipelineConfig pipeline,
      boolean mayLackValues,
      PrintStream err) {
    Map<Namespace, Map<String, ColumnType>> types = new TreeMap<>();
    List<FieldCensus> mixed = new ArrayList<>();
    if (arguments.isEmpty()) {
      return new Choices(types, mixed);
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
        FieldCensus field = find(name, documents, pipeline.target().parts().columns().isPresent());
        given.filter(any -> !mayLackValues).ifPresent(field::requireFit);
        ColumnType type = given.orElseGet(field::onlyType);
        err.println("%s; its column needs type %s".formatted(field.described(), type.word()));
        if (type == ColumnType.TEXT && !field.hasOnlyText()) {
          err.println(
              "Queries will compare its other values as text."
                  + (pipeline.target().traits().has(TargetTraits.Flag.RETYPES_WHILE_RUNNING)
                      ? ""
                      : " Millrace warns of that until you give the field the type text under `types` in `sink.collections`."));
        }
        types.computeIfAbsent(field.namespace(), any -> new TreeMap<>()).put(field.path(), type);
        if (!field.hasOnly(type)) {
          mixed.add(field);
        }
      }
    }
    return new Choices(types, mixed);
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

  private static FieldCensus find(String name, FieldTypes documents, boolean readsText) {
    List<FieldCensus> found = matching(name, Namespace::toString, documents, readsText);
    if (found.isEmpty()) {
      found = matching(name, Namespace::collection, documents, readsText);
    }
    if (found.isEmpty()) {
      throw CommandFailure.usage(
          "--retype %s: no document of the pipeline has a value in such a field. Write the collection and the field as in MongoDB, such as orders.total. To choose the type, add = and %s"
              .formatted(name, ColumnType.EXPECTED));
    }
    if (found.size() > 1) {
      throw CommandFailure.usage(
          "--retype %s matches several collections %s: begin with the database, or set `types` in `sink.collections`"
              .formatted(name, found.stream().map(FieldCensus::namespace).toList()));
    }
    return found.getFirst();
  }

  /**
   * Returns the fields that {@code COLLECTION.FIELD} can mean. Collection names can contain dots,
   * so this tries each matching collection and keeps the fields that have values.
   */
  private static List<FieldCensus> matching(
      String name, Function<Namespace, String> spelling, FieldTypes documents, boolean readsText) {
    List<FieldCensus> found = new ArrayList<>();
    for (Namespace namespace : documents.collections()) {
      String prefix = spelling.apply(namespace) + ".";
      if (name.startsWith(prefix)) {
        String path = name.substring(prefix.length());
        FieldCensus census = new FieldCensus(namespace, path, readsText);
        documents.read(namespace, path, census::add);
        found.add(census);
      }
    }
    found.removeIf(FieldCensus::isEmpty);
    return found;
  }
}
