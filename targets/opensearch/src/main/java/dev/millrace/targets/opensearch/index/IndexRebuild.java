package dev.millrace.targets.opensearch.index;

import dev.millrace.internal.Refusal;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.targets.Rebuild;
import dev.millrace.targets.opensearch.client.Json;
import dev.millrace.targets.opensearch.client.Reply;
import dev.millrace.targets.opensearch.client.Request;
import dev.millrace.targets.opensearch.mapping.MappingChanges;
import dev.millrace.targets.opensearch.mapping.StoredDocument;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The steps by which a new index replaces the live one. The new index has the alias {@code
 * NAME-Next} and keeps the state in its notes, so the command and the pipeline can each be killed.
 *
 * @param name the index or alias that users search
 * @param isNative the pipeline's format, which only a fresh rebuild applies
 */
public record IndexRebuild(Indexes indexes, String name, boolean isNative) implements Rebuild {
  public static final String FAILED = "MR-SEARCH-REBUILD";

  /** The version of the snapshot from whose start the index gets all rows. */
  private static final String SINCE = "filled_since";

  private static final String FAILURE = "failure";

  private static final String CHANGES = "changes";

  /** The index is full, and only the deletion of the live one has to wait. */
  private static final String POSTPONED = "postponed";

  public static final String BACKUP =
      "the cluster is taking a backup of the old index, and cannot delete it meanwhile";

  /** For the pipeline, which begins no rebuild. */
  public IndexRebuild(Indexes indexes, String name) {
    this(indexes, name, false);
  }

  private Optional<Index> next() {
    return indexes.findAll(name + Index.NEXT).stream().findFirst();
  }

  private Optional<Index> unfailed() {
    return next().filter(it -> !it.notes().has(FAILURE));
  }

  @Override
  public String begin(Optional<String> given, boolean isFresh) {
    Index live = indexes.require(name);
    IndexDefinition definition = new IndexDefinition();
    ObjectNode kept = isFresh ? Json.of("{}") : keptDefinitions(live);
    JsonNode id = kept.path("properties").path(StoredDocument.OWN).at("/properties/id");
    kept.withObjectProperty("properties").remove(StoredDocument.OWN);
    if (!isFresh) {
      definition.add(Json.of("{'settings': %s, 'mappings': %s}", live.userSettings(), kept));
    }
    definition.add(template());
    boolean becomesNative = live.isNative() || (isFresh && isNative);
    if (becomesNative) {
      // The server lists its default as if a user had set it, so only the file can ask for it.
      definition.unset(DerivedVectors.SETTING);
    }
    given.map(IndexDefinition::parse).ifPresent(definition::add);
    ObjectNode body = Indexes.marked(definition.toJson());
    // No template would give this definition to a new index, so a drop must keep it.
    body.withObject("/mappings/_meta/millrace").put("fingerprint", "none");
    if (!live.mapsOwnFields()) {
      // Names with dots must stay searchable. See Mapping.readsDotsAsSteps.
      body.withObject("/mappings/_meta/millrace").put("maps_fields", false);
    }
    if (becomesNative) {
      body.withObject("/mappings/_meta/millrace").setAll(Indexes.nativeNotes());
    }
    String created = name + "-" + UUID.randomUUID().toString().substring(0, 8);
    Optional<String> refusal;
    if (!becomesNative) {
      refusal = indexes.create(created, body);
    } else if (isFresh) {
      refusal = indexes.createForVectors(created, body);
    } else {
      refusal = indexes.createKeepingVectors(created, body);
    }
    refusal.ifPresent(reason -> {
      throw Failure.fatal(
          FAILED,
          "the server refuses the new index for %s: %s. Correct the file or the template"
              .formatted(name, reason));
    });
    try {
      Index index = indexes.prepare(indexes.require(created));
      if (id.isObject()) {
        indexes.addOwnField(index, "id", id);
      }
      live.nativeIds().ifPresent(it -> indexes.noteIds(index, it));
      cancel();
      // A template may have given it aliases, through which searches would find documents twice.
      List<ObjectNode> actions = new ArrayList<>();
      index
          .userAliases()
          .propertyNames()
          .forEach(it -> actions.add(Indexes.alias("remove", index, it)));
      actions.add(Indexes.alias("add", index, name + Index.NEXT));
      indexes.changeAliases(created, actions);
    } catch (MillraceException e) {
      indexes.findAll(created).forEach(indexes::delete);
      throw e;
    }
    return created;
  }

  private ObjectNode keptDefinitions(Index live) {
    ObjectNode kept = live.definitions();
    Documents documents = new Documents(indexes.client(), live.name(), DocumentIds.MILLRACE);
    indexes.refresh(live.name());
    MappingChanges.removeLacking(
        live.mapping(), kept, documents.countMissedFields(), documents::countFitting);
    return kept;
  }

  /** What templates give to the name that users search. Their patterns may miss the new name. */
  private JsonNode template() {
    Reply reply =
        indexes
            .client()
            .call("reading the template of", name)
            .send(
                Request.of("POST", "/_index_template/_simulate_index" + Request.step(name)),
                it -> it.status() < 500 && !it.isBusy());
    reply
        .error()
        .ifPresent(it ->
            new Refusal("the search cluster", "_simulate_index", it.toString())
                .doWithout(
                    "a template applies only if its pattern matches %s-*, and only where the live index defines nothing"
                        .formatted(name)));
    return reply.json().path("template");
  }

  @Override
  public Rebuild.State poll(String index) {
    Optional<Index> found = indexes.findAll(index).stream().findFirst();
    if (found.isEmpty()) {
      return new Rebuild.State.Failed(
          "index %s was deleted. The pipeline's log shows whether it had failed".formatted(index));
    }
    if (found.get().aliases().has(name)) {
      return new Rebuild.State.Complete();
    }
    JsonNode failure = found.get().notes().path(FAILURE);
    if (failure.isMissingNode()) {
      return new Rebuild.State.Filling(count(index), count(name));
    }
    indexes.delete(found.get());
    return new Rebuild.State.Failed(failure.asString());
  }

  private long count(String index) {
    return new Documents(indexes.client(), index, DocumentIds.MILLRACE).count();
  }

  @Override
  public boolean cancel() {
    List<Index> unfinished = indexes.findAll(name + Index.NEXT);
    unfinished.forEach(indexes::delete);
    return !unfinished.isEmpty();
  }

  /** Returns the new index, if there is one, which must get all rows from this snapshot on. */
  public Optional<Index> startFilling(String version) {
    Optional<Index> next = unfailed();
    next.ifPresent(it -> indexes.note(it, Json.of("{%s: %s}", SINCE, version)));
    return next;
  }

  /** The new index, if an earlier connection has begun to fill it. */
  public Optional<Index> filling() {
    return unfailed().filter(it -> it.notes().has(SINCE));
  }

  /** False for a snapshot that began before the index got rows, and that a restart has resumed. */
  public boolean isFilledBy(Index index, String version) {
    return filling()
        .filter(it ->
            it.name().equals(index.name())
                && it.notes().path(SINCE).asString().compareTo(version) <= 0)
        .isPresent();
  }

  /** Call it before the index misses a row. */
  public void fail(Index index, String reason) {
    Index present = indexes.require(index.name());
    indexes.note(present, Json.of("{%s: %s}", FAILURE, reason));
    if (isPostponed(present) && present.epoch() > 0) {
      // The command may be moving the name just now. An index without a writer's alias then gets a
      // new snapshot.
      indexes.changeAliases(
          index.name(),
          present.writerAliases().stream()
              .map(it -> Indexes.alias("remove", present, it))
              .toList());
    }
  }

  public static boolean isPostponed(Index index) {
    return index.notes().has(POSTPONED);
  }

  @Override
  public Optional<String> completePostponed() {
    return unfailed().filter(IndexRebuild::isPostponed).filter(it -> !swap(it)).map(it -> BACKUP);
  }

  @Override
  public List<String> changes(String index) {
    return indexes
        .require(index)
        .notes()
        .path(CHANGES)
        .valueStream()
        .map(JsonNode::asString)
        .toList();
  }

  /** Lets the filled index replace the live one. Returns false if that is postponed. */
  public boolean replace(Index live, String filledName) {
    Index filled = indexes.require(filledName);
    List<String> changes =
        new ArrayList<>(MappingChanges.between(live.mapping(), filled.mapping()));
    if (!filled.nativeIds().equals(live.nativeIds())) {
      changes.add("the _id of each hit to the application's own, because of `sink.native`");
    }
    if (DerivedVectors.areIn(live) && !DerivedVectors.areIn(filled)) {
      changes.add("setting %s from true to false".formatted(DerivedVectors.SETTING));
    }
    ObjectNode notes = Json.of("{%s: %s}", CHANGES, changes);
    indexes.note(filled, notes);
    if (swap(filled)) {
      return true;
    }
    indexes.note(filled, notes.put(POSTPONED, true));
    return false;
  }

  /**
   * Moves the name and the user's aliases in one step. A user's old index stays, unless it has the
   * name itself.
   *
   * @return false during a backup
   */
  public boolean swap(Index filled) {
    Index live = indexes.require(name);
    if (live.name().equals(filled.name())) {
      // The command and the pipeline both try a postponed swap, and the other one was first.
      return true;
    }
    boolean deletes = live.name().equals(name) || live.isCreatedByMillrace();
    List<ObjectNode> actions = new ArrayList<>();
    if (deletes) {
      actions.add(Json.of("{'remove_index': {'index': %s}}", live.name()));
    } else {
      live.aliases().propertyNames().forEach(it -> actions.add(Indexes.alias("remove", live, it)));
    }
    ObjectNode aliases = live.userAliases();
    aliases.withObjectProperty(name);
    aliases.forEachEntry((alias, options) -> {
      ObjectNode action = Indexes.alias("add", filled, alias);
      action.withObjectProperty("add").setAll((ObjectNode) options);
      actions.add(action);
    });
    actions.add(Indexes.alias("remove", filled, name + Index.NEXT));
    return indexes.changeAliases(
        name, actions, error -> error.type().equals("snapshot_in_progress_exception"));
  }

  @Override
  public void close() {
    indexes.client().close();
  }
}
