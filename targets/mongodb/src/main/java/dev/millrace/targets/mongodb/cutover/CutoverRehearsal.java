package dev.millrace.targets.mongodb.cutover;

import dev.millrace.model.Namespace;
import dev.millrace.targets.mongodb.client.BsonValues;
import dev.millrace.targets.mongodb.client.DroppedCollections;
import dev.millrace.targets.mongodb.definitions.CollectionRebuild;
import dev.millrace.targets.mongodb.definitions.Definition;
import dev.millrace.targets.mongodb.definitions.DefinitionPlan;
import dev.millrace.targets.mongodb.definitions.DefinitionStep;
import dev.millrace.targets.mongodb.definitions.DefinitionWriter;
import dev.millrace.targets.mongodb.definitions.IndexSpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tries the changes of a cut-over on an empty temporary collection in each target database. So the
 * server shows which definitions it would refuse, and no user's collection changes. This cannot
 * find errors that depend on the documents.
 */
final class CutoverRehearsal {
  private static final List<String> OPTIONS =
      Stream.of(
              Definition.INITIAL_OPTIONS,
              Definition.CAP,
              Definition.VALIDATION,
              List.of(IndexSpec.TTL))
          .flatMap(List::stream)
          .toList();
  private static final Definition.ShardKey UNSHARDED = new Definition.ShardKey.None();

  private final DefinitionWriter writer;
  private final TimeSeriesCopy series;
  private final String temporaryName;
  private final boolean repeats;
  private final Set<String> cleanedDatabases = new HashSet<>();

  /**
   * @param repeats whether to also test definitions that have passed an earlier rehearsal
   */
  CutoverRehearsal(
      DefinitionWriter writer, TimeSeriesCopy series, String pipeline, boolean repeats) {
    this.writer = writer;
    this.series = series;
    this.temporaryName = CollectionRebuild.TEMPORARY + BsonValues.hash(pipeline);
    this.repeats = repeats;
  }

  /** Rehearses one collection, view or time series. Returns what the server has refused. */
  List<String> of(Namespace source, Definition wanted, Optional<Definition> present) {
    Namespace targetName = new Namespace(wanted.name().database(), temporaryName);
    if (cleanedDatabases.add(targetName.database())) {
      // Drop the temporary collection that an earlier rehearsal may have left if it was killed.
      drop(targetName);
    }
    String mark =
        "rehearsed " + BsonValues.hash(text(wanted) + present.map(CutoverRehearsal::text));
    if (isDone(wanted, present) || (!repeats && writer.own().marks(wanted).contains(mark))) {
      return List.of();
    }
    List<String> refusals = attempt(source, wanted.named(targetName), present);
    drop(targetName);
    if (refusals.isEmpty()) {
      writer.own().add(wanted, mark);
    } else {
      writer.own().remove(wanted, mark);
    }
    return refusals.stream()
        .map(it -> it.replace(temporaryName, wanted.name().collection()))
        .distinct()
        .toList();
  }

  private static String text(Definition it) {
    return List.of(it.options(), it.indexes(), it.shardKey()).toString();
  }

  private boolean isDone(Definition wanted, Optional<Definition> present) {
    return switch (wanted.kind()) {
      case VIEW -> DefinitionWriter.isSameView(wanted, present);
      case TIME_SERIES -> false;
      case COLLECTION ->
          present
              .map(it -> writer.plan(wanted, it, DefinitionPlan.Phase.FINAL))
              .filter(plan -> plan.steps().isEmpty() && plan.needingRebuild().isEmpty())
              .isPresent();
    };
  }

  private List<String> attempt(Namespace source, Definition wanted, Optional<Definition> present) {
    if (wanted.kind() == Definition.Kind.VIEW) {
      return create(wanted, Definition.VIEW_OPTIONS);
    }
    if (wanted.kind() == Definition.Kind.TIME_SERIES) {
      List<String> refusals = fromScratch(wanted);
      return refusals.isEmpty() ? series.copySample(source, wanted) : refusals;
    }
    if (present.isEmpty()) {
      return fromScratch(wanted);
    }
    return writer.plan(wanted, present.get(), DefinitionPlan.Phase.FINAL).needingRebuild().isEmpty()
        ? inPlace(wanted, present.get())
        : fromScratch(CollectionRebuild.withExtras(wanted, present.get(), writer.own()));
  }

  private List<String> fromScratch(Definition wanted) {
    List<String> refusals = create(wanted, CollectionRebuild.OPTIONS);
    return refusals.isEmpty() ? align(wanted) : refusals;
  }

  private List<String> inPlace(Definition wanted, Definition present) {
    List<String> refusals =
        writer.attempt(
            wanted,
            "create an empty copy for the rehearsal",
            () -> {
              writer.create(present.named(wanted.name()), OPTIONS);
              Definition empty = read(wanted);
              if (!present.indexes().isEmpty()) {
                writer.createIndexes(empty, present.indexes());
              }
              writer.own().addAll(empty, writer.own().marks(present));
            });
    // If the real collection already has its shard key, do not shard the temporary one. That would
    // require a privilege that the cut-over itself does not need.
    boolean hasKey = wanted.shardKey().equals(present.shardKey());
    return refusals.isEmpty()
        ? align(hasKey ? wanted.with(wanted.options(), wanted.indexes(), UNSHARDED) : wanted)
        : refusals;
  }

  private List<String> create(Definition wanted, List<String> options) {
    return writer.attempt(wanted, "create it", () -> writer.create(wanted, options));
  }

  private List<String> align(Definition wanted) {
    List<String> refusals = new ArrayList<>();
    for (DefinitionPlan.Phase phase : DefinitionPlan.Phase.values()) {
      Definition present = read(wanted);
      refusals.addAll(writer.apply(present, writer.plan(wanted, present, phase).steps()));
    }
    if (refusals.isEmpty()) {
      DefinitionPlan left = writer.plan(wanted, read(wanted), DefinitionPlan.Phase.FINAL);
      refusals.addAll(left.conflicts());
      Stream.concat(
              left.needingRebuild().stream().map(CollectionRebuild::describe),
              left.steps().stream().map(DefinitionStep::what))
          .forEach(it ->
              refusals.add(
                  "%s: the target would still differ from the source in this step: %s"
                      .formatted(wanted, it)));
    }
    return refusals;
  }

  private Definition read(Definition wanted) {
    Definition present =
        writer
            .catalog()
            .read(wanted.name())
            .orElseThrow(() -> DroppedCollections.afterCreation(wanted.name(), "the target"));
    if (present.kind() == Definition.Kind.TIME_SERIES) {
      // The server adds an index to each new time series. Mark the series as Millrace's own, so
      // that the plan may drop that index.
      writer.own().add(present, writer.catalog().fingerprint(present));
    }
    return present;
  }

  private void drop(Namespace targetName) {
    writer.catalog().listed(targetName).ifPresent(writer::drop);
  }
}
