package dev.millrace.wiring;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.config.PipelineConfig;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Failure;
import dev.millrace.model.Finding;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.owner.Claim;
import dev.millrace.owner.FilledTable;
import dev.millrace.owner.FilledTables;
import dev.millrace.owner.FirstClaim;
import dev.millrace.owner.OccupiedTables;
import dev.millrace.owner.OwnSource;
import dev.millrace.owner.OwnedTables;
import dev.millrace.owner.OwnerMessages;
import dev.millrace.owner.OwnerStore;
import dev.millrace.owner.Owners;
import dev.millrace.owner.PipelineIdentity;
import dev.millrace.owner.Succession;
import dev.millrace.owner.Writer;
import dev.millrace.sink.Sink;
import dev.millrace.source.Origin;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.Source;
import dev.millrace.source.SourceOpener;
import dev.millrace.source.StartFrom;
import dev.millrace.targets.SinkContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Finds out before a start which of a pipeline's tables belong to other pipelines or programs.
 * Changes nothing.
 */
public record OwnerCheck(Wiring wiring, PipelineConfig pipeline) {

  /**
   * Returns an error for the tables that a start would not get, and a note on those that would
   * pass.
   *
   * @throws MillraceException if the whole target is another pipeline's
   */
  public List<Finding> findings(Optional<Checkpoint> stored) {
    if (pipeline.target().traits().exclusive().isPresent()) {
      refuseOtherPipeline();
    }
    return withView((store, tables) -> findings(store, tables, stored)).orElse(List.of());
  }

  private List<Finding> findings(
      OwnerStore store, FilledTables tables, Optional<Checkpoint> stored) {
    Owners owners = Owners.read(store, stored);
    if (!owners.hasOthers() && !owners.hasPrivateNeighbour() && !pipeline.copy().isOn()) {
      return List.of();
    }
    CopyState progress = stored.map(Checkpoint::copy).orElse(CopyState.NONE);
    Map<Namespace, UUID> listed = list(progress);
    List<Finding> findings = new ArrayList<>(ofOtherPipelines(store, owners, progress, listed));
    Map<Namespace, String> refused = new TreeMap<>();
    occupied(listed, progress, owners, tables)
        .forEach((name, it) -> {
          if (it instanceof FilledTable.Rows rows
              && rows.author() != FilledTable.Author.REPLACED_PROGRAM) {
            refused.put(name, OwnerMessages.occupied(store, rows.place(), pipeline.keepsRows()));
          }
        });
    findings.addAll(errors(refused));
    return findings;
  }

  private Map<Namespace, FilledTable> occupied(
      Map<Namespace, UUID> listed, CopyState progress, Owners owners, FilledTables tables) {
    Set<Namespace> names = new HashSet<>(pipeline.copy().isOn() ? listed.keySet() : Set.of());
    names.removeIf(it -> OccupiedTables.hasConsent(progress.collections().get(it)));
    return OccupiedTables.among(
        names, listed::get, it -> OccupiedTables.isUnlisted(it, progress), owners, tables);
  }

  /**
   * Finds the data of other programs and pipelines that snapshots of these collections would
   * replace or delete.
   *
   * @return where the data is, such as {@code table users}
   */
  public Map<Namespace, String> foreignData(
      Map<Namespace, UUID> listed, Optional<Checkpoint> stored) {
    CopyState progress = stored.map(Checkpoint::copy).orElse(CopyState.NONE);
    Set<Namespace> unwritten = new HashSet<>(listed.keySet());
    unwritten.removeAll(OccupiedTables.begunIn(progress));
    Map<Namespace, String> found = new HashMap<>();
    pipeline
        .target()
        .parts()
        .foreignData()
        .ifPresent(it -> found.putAll(it.find(pipeline.name(), unwritten)));
    withView((store, tables) -> filledByOthers(store, tables, listed, stored))
        .orElse(Map.of())
        .forEach((name, it) -> {
          if (it instanceof FilledTable.Rows rows) {
            found.put(name, rows.place());
          }
        });
    found.keySet().removeIf(it -> OccupiedTables.hasConsent(progress.collections().get(it)));
    return found;
  }

  private Map<Namespace, FilledTable> filledByOthers(
      OwnerStore store,
      FilledTables tables,
      Map<Namespace, UUID> listed,
      Optional<Checkpoint> stored) {
    Owners owners = Owners.read(store, stored);
    Set<Namespace> ofOthers = new HashSet<>(listed.keySet());
    ofOthers.removeIf(it -> owners.othersOf(it).isEmpty());
    if (stored.isEmpty()) {
      ofOthers.addAll(ofOtherSettings(store, owners, listed));
    }
    CopyState progress = stored.map(Checkpoint::copy).orElse(CopyState.NONE);
    Map<Namespace, FilledTable> filled = occupied(listed, progress, owners, tables);
    if (!ofOthers.isEmpty()) {
      filled.putAll(tables.filledTables(ofOthers, /* includesRecorded= */ true));
    }
    return filled;
  }

  /**
   * Finds the tables that a pipeline of this name has filled by other rules, or from another
   * collection. Without its checkpoint, no other check would notice that.
   */
  private List<Namespace> ofOtherSettings(
      OwnerStore store, Owners owners, Map<Namespace, UUID> listed) {
    List<Namespace> own = listed.keySet().stream().filter(owners::isOwn).toList();
    if (own.isEmpty()) {
      return own;
    }
    Succession succession = succession(store, owners, CopyState.NONE, listed);
    return own.stream()
        .filter(it ->
            !owners.hasClaimed(it, listed.get(it)) || !succession.hasRulesOf(owners.self(), it))
        .toList();
  }

  private Map<Namespace, UUID> list(CopyState progress) {
    return OwnSource.uuidsIn(wiring.list(pipeline, progress.edits()));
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

  /**
   * A table that its owner will no longer write.
   *
   * @param refusal why this pipeline would not get it; empty if it would
   */
  record Handover(String owner, Namespace collection, Optional<String> refusal) {}

  /**
   * Finds out which tables this pipeline would get after a change of their owners.
   *
   * @param departures returns for an owner and a collection how that owner stops writing the table;
   *     empty if the table is of no interest
   */
  List<Handover> handovers(
      BiFunction<String, Namespace, Optional<Succession.Departure>> departures) {
    return withStore(store -> handovers(store, Owners.read(store), departures)).orElse(List.of());
  }

  private List<Handover> handovers(
      OwnerStore store,
      Owners owners,
      BiFunction<String, Namespace, Optional<Succession.Departure>> departures) {
    List<Claim> released =
        owners.foreign().stream()
            .filter(it -> !it.isShared())
            .filter(it -> departures.apply(it.pipelines().getFirst(), it.collection()).isPresent())
            .toList();
    if (released.isEmpty()) {
      return List.of();
    }
    Map<Namespace, UUID> listed = list(CopyState.NONE);
    Succession succession = succession(store, owners, CopyState.NONE, listed);
    List<Handover> handovers = new ArrayList<>();
    for (Claim each : released) {
      String owner = each.pipelines().getFirst();
      Namespace name = each.collection();
      if (listed.containsKey(name)) {
        Optional<Succession.Obstacle> obstacle =
            succession.obstacle(name, listed.get(name), departures.apply(owner, name).orElse(null));
        handovers.add(new Handover(owner, name, obstacle.map(it -> succession.refusal(name, it))));
      }
    }
    return handovers;
  }

  /** Throws if another pipeline already uses the stream or the state topic of this one. */
  public void refuseOtherPipeline() {
    PipelineIdentity self =
        new PipelineIdentity(
            wiring.source(pipeline), pipeline.source().operations(), /* overwrites= */ false);
    try (Sink sink = wiring.sink(pipeline, SinkContext.of(pipeline.name()).withIdentity(self));
        CheckpointStore store = wiring.store(pipeline)) {
      sink.parts().exclusivity().ifPresent(it -> it.refuseOtherPipeline(store));
    }
  }

  private <T> Optional<T> withStore(Function<OwnerStore, T> work) {
    return withView((store, tables) -> work.apply(store));
  }

  private <T> Optional<T> withView(BiFunction<OwnerStore, FilledTables, T> work) {
    Optional<OwnedTables> opened;
    try {
      opened = pipeline.target().parts().owners().map(it -> it.open(pipeline.name()));
    } catch (MillraceException notCreatedYet) {
      // The check of the target reports every other reason, and the start checks the owners again.
      return Optional.empty();
    }
    try (OwnedTables tables = opened.orElse(null)) {
      return Optional.ofNullable(tables).map(it -> work.apply(it.owners(), it));
    }
  }

  private List<Finding> ofOtherPipelines(
      OwnerStore store, Owners owners, CopyState progress, Map<Namespace, UUID> listed) {
    Map<Namespace, UUID> contested = new TreeMap<>(listed);
    contested.keySet().removeIf(it -> owners.othersOf(it).isEmpty());
    if (contested.isEmpty() && !owners.hasPrivateNeighbour()) {
      return List.of();
    }
    Succession succession = succession(store, owners, progress, listed);
    Map<Namespace, String> refused = new TreeMap<>();
    FirstClaim firstClaim = succession.firstClaim();
    for (Namespace name : listed.keySet()) {
      if (!PrivateFields.isTemporary(name)) {
        firstClaim
            .holderOf(name, listed.get(name))
            .ifPresent(it -> refused.put(name, firstClaim.refusal(it)));
      }
    }
    Map<Namespace, String> shared = new TreeMap<>();
    Map<Namespace, String> passing = new TreeMap<>();
    contested.forEach((name, uuid) -> {
      List<Writer> others = owners.othersOf(name);
      if (owners.isShared(name)) {
        shared.put(name, OwnerMessages.sharing(others));
        return;
      }
      Optional<Succession.Obstacle> obstacle = succession.obstacle(name, uuid);
      if (obstacle.isPresent()) {
        refused.put(name, succession.refusal(name, obstacle.get()));
        return;
      }
      passing.put(
          name,
          "the table passes from %s, which no longer writes it"
              .formatted(OwnerMessages.described(others)));
    });
    List<Finding> findings = new ArrayList<>();
    OwnerMessages.grouped(passing).forEach(it -> findings.add(Finding.ok(it)));
    OwnerMessages.grouped(shared)
        .forEach(it -> findings.add(Finding.warning(OwnerMessages.SHARED, it)));
    findings.addAll(errors(refused));
    return findings;
  }

  private static List<Finding> errors(Map<Namespace, String> refusals) {
    return OwnerMessages.grouped(refusals).stream()
        .map(it -> Finding.fault(new Failure.Fatal(OwnerMessages.FOREIGN, it)))
        .toList();
  }

  private Succession succession(
      OwnerStore store, Owners owners, CopyState progress, Map<Namespace, UUID> listed) {
    SourceOpener opener = wiring.changes(pipeline);
    Origin origin = opener.origin(progress.edits());
    try (Source source = opener.open(Optional.empty(), new StartFrom.Now(), progress.edits())) {
      Writer self = Writer.starting(store, source, origin, pipeline.keepsRows(), "");
      return new Succession(
          store, owners, new OwnSource(self, origin.subset(), () -> Optional.of(listed)));
    }
  }
}
