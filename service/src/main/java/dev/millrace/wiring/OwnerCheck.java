package dev.millrace.wiring;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.config.PipelineConfig;
import dev.millrace.internal.owner.ExclusiveSink;
import dev.millrace.internal.owner.ExclusiveTarget;
import dev.millrace.internal.owner.Origin;
import dev.millrace.internal.owner.OwnSource;
import dev.millrace.internal.owner.OwnedTables;
import dev.millrace.internal.owner.OwnerMessages;
import dev.millrace.internal.owner.OwnerStore;
import dev.millrace.internal.owner.Owners;
import dev.millrace.internal.owner.PipelineIdentity;
import dev.millrace.internal.owner.Succession;
import dev.millrace.internal.owner.Writer;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.source.Source;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.StartFrom;
import dev.millrace.table.TableView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds out before a start which of a pipeline's tables belong to other pipelines. Changes nothing.
 */
public record OwnerCheck(Wiring wiring, PipelineConfig pipeline) {

  /**
   * Returns an error for the tables that a start would not get, and a note on those that would
   * pass.
   *
   * @throws MillraceException if the whole target is another pipeline's
   */
  public List<Finding> findings(Optional<Checkpoint> stored) {
    if (pipeline.target() instanceof ExclusiveTarget) {
      refuseOtherPipeline();
    }
    return withStore(
            store -> {
              Owners owners = Owners.read(store, stored);
              return owners.hasOthers()
                  ? findings(store, owners, stored.map(Checkpoint::copy).orElse(CopyState.NONE))
                  : List.<Finding>of();
            })
        .orElse(List.of());
  }

  /**
   * Describes the other owners of these collections' tables. Leaves out tables that do not exist.
   */
  public Map<Namespace, String> othersAmong(
      Set<Namespace> collections, Optional<Checkpoint> stored) {
    return withStore(
            store -> {
              Owners owners = Owners.read(store, stored);
              return collections.stream()
                  .filter(it -> owners.isForeign(it) && store.hasTable(it))
                  .collect(
                      Collectors.toMap(
                          it -> it, it -> OwnerMessages.described(owners.othersOf(it))));
            })
        .orElse(Map.of());
  }

  private void refuseOtherPipeline() {
    try (Sink sink = wiring.sink(pipeline);
        CheckpointStore store = wiring.store(pipeline)) {
      ExclusiveSink exclusive = (ExclusiveSink) sink;
      exclusive.identify(
          new PipelineIdentity(
              wiring.source(pipeline), pipeline.source().operations(), /* overwrites= */ false));
      exclusive.refuseOtherPipeline(store);
    }
  }

  private <T> Optional<T> withStore(Function<OwnerStore, T> work) {
    Optional<TableView> opened;
    try {
      opened = pipeline.target().tables(pipeline.name());
    } catch (MillraceException notCreatedYet) {
      // The check of the target reports every other reason, and the start checks the owners again.
      return Optional.empty();
    }
    try (TableView tables = opened.orElse(null)) {
      return tables == null ? Optional.empty() : OwnedTables.ownersOf(tables).map(work);
    }
  }

  private List<Finding> findings(OwnerStore store, Owners owners, CopyState progress) {
    Map<Namespace, UUID> listed = OwnSource.uuidsIn(wiring.list(pipeline, progress.edits()));
    Map<Namespace, UUID> contested = new TreeMap<>(listed);
    contested.keySet().removeIf(it -> owners.othersOf(it).isEmpty());
    if (contested.isEmpty()) {
      return List.of();
    }
    Succession succession =
        new Succession(
            store, owners, new OwnSource(self(progress.edits()), () -> Optional.of(listed)));
    Map<Namespace, String> refused = new TreeMap<>();
    Map<Namespace, String> shared = new TreeMap<>();
    Map<Namespace, String> passing = new TreeMap<>();
    contested.forEach((name, uuid) -> {
      List<Writer> others = owners.othersOf(name);
      if (owners.isShared(name)) {
        shared.put(name, OwnerMessages.sharing(others));
      } else {
        succession
            .obstacle(name, uuid)
            .ifPresentOrElse(
                it -> refused.put(name, succession.refusal(name, it)),
                () ->
                    passing.put(
                        name,
                        "the table passes from %s, which no longer writes it"
                            .formatted(OwnerMessages.described(others))));
      }
    });
    List<Finding> findings = new ArrayList<>();
    OwnerMessages.grouped(passing).forEach(it -> findings.add(Finding.ok(it)));
    OwnerMessages.grouped(shared)
        .forEach(it -> findings.add(Finding.warning(OwnerMessages.SHARED, it)));
    OwnerMessages.grouped(refused)
        .forEach(it -> findings.add(Finding.fault(new Failure.Fatal(OwnerMessages.FOREIGN, it))));
    return findings;
  }

  private Writer self(CopyState.Edits edits) {
    SourceOpener opener = wiring.changes(pipeline);
    try (Source source = opener.open(Optional.empty(), new StartFrom.Now(), edits)) {
      return Writer.starting(
          pipeline.name(),
          source,
          Origin.of(opener, edits),
          pipeline.target().softDeletes() || pipeline.keptRows().any(),
          "");
    }
  }
}
