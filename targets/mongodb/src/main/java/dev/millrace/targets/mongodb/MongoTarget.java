package dev.millrace.targets.mongodb;

import static dev.millrace.targets.TargetTraits.Flag.APPLIES_UPDATES;
import static dev.millrace.targets.TargetTraits.Flag.CAN_BE_AUDITED;
import static dev.millrace.targets.TargetTraits.Flag.GATHERS_CHANGES;
import static dev.millrace.targets.TargetTraits.Flag.MIRRORS_DOCUMENTS;
import static dev.millrace.targets.TargetTraits.Flag.NEEDS_DOCUMENTS;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.mongo.MongoCheckpointStore;
import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.model.Finding;
import dev.millrace.model.LastingSetting;
import dev.millrace.model.Namespace;
import dev.millrace.model.Probe;
import dev.millrace.owner.OwnedTables;
import dev.millrace.removal.internal.TargetRecords;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.source.mongo.MongoPing;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.Cutover;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetParts;
import dev.millrace.targets.TargetTraits;
import dev.millrace.targets.Trial;
import dev.millrace.targets.mongodb.client.DefinitionScope;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.client.TargetNames;
import dev.millrace.targets.mongodb.comparison.MongoTableView;
import dev.millrace.targets.mongodb.cutover.MongoCutover;
import dev.millrace.targets.mongodb.state.MongoDeadLetterStore;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The settings of a MongoDB target.
 *
 * @param source the URI of the source, whose indexes and options can be copied
 * @param namespaces maps source names to target names, both as {@code database} or {@code
 *     database.collection}; other collections keep their names
 * @param database the database for Millrace's own collections
 * @param definitions which indexes, options and views of the source the target gets
 * @param misfits what happens to a document that its collection rejects
 * @param altered how the documents that arrive differ from those in the source
 * @param wayBackOf the pipeline whose direction this one reverses after a cut-over, the switch of
 *     the applications to that pipeline's target
 */
public record MongoTarget(
    Secret uri,
    Secret source,
    Map<String, String> namespaces,
    String database,
    DefinitionScope definitions,
    MisfitPolicy misfits,
    AlteredFields altered,
    Optional<String> wayBackOf)
    implements Target {
  public MongoTarget {
    namespaces = Map.copyOf(namespaces);
  }

  /** Creates a target that gets the documents unchanged, and at most the first indexes. */
  public MongoTarget(
      Secret uri,
      Secret source,
      Map<String, String> namespaces,
      String database,
      boolean indexes,
      MisfitPolicy misfits) {
    this(
        uri,
        source,
        namespaces,
        database,
        indexes ? DefinitionScope.INDEXES : DefinitionScope.NONE,
        misfits,
        AlteredFields.NONE,
        Optional.empty());
  }

  /** Creates a target that stores rejected documents as dead letters. */
  public MongoTarget(
      Secret uri, Secret source, Map<String, String> namespaces, String database, boolean indexes) {
    this(uri, source, namespaces, database, indexes, MisfitPolicy.DEAD_LETTER);
  }

  MongoSettings settings() {
    return new MongoSettings(
        uri, source, namespaces, database, definitions, misfits, altered.rules(), wayBackOf);
  }

  @Override
  public String type() {
    return MongoSettings.TYPE;
  }

  @Override
  public Sink open(String pipeline) {
    return open(SinkContext.of(pipeline));
  }

  @Override
  public Sink open(SinkContext context) {
    return new MongoSink(settings(), TableOptions.USUAL.with(context.types()), context);
  }

  @Override
  public List<Finding> check(Trial trial) {
    return MongoTargetCheck.run(this, trial);
  }

  private List<LastingSetting> lastingSettings() {
    return List.of(
        LastingSetting.ofDocuments("sink.namespaces", new TreeMap<>(namespaces)),
        LastingSetting.ofFirstStart(
                "sink.indexes",
                definitions == DefinitionScope.INDEXES || definitions == DefinitionScope.ALL,
                "It has no effect on existing collections. To give them the indexes of the source, set `sink.definitions: true`")
            .atOnceIf(definitions != DefinitionScope.INDEXES),
        LastingSetting.ofFirstStart(
                "sink.way_back_of",
                wayBackOf.orElse(""),
                "It has no effect, because Millrace resumes from the stored position. Remove it")
            .atOnceIf(wayBackOf.isEmpty()));
  }

  @Override
  public Probe probe() {
    return new MongoPing(uri);
  }

  private CheckpointStore positions(String pipeline) {
    return MongoCheckpointStore.besideRows(
        uri.reveal(), settings().states(), pipeline, TargetClient::failure);
  }

  private DeadLetterStore deadLetters(String pipeline) {
    return new MongoDeadLetterStore(new TargetClient(settings()), settings(), pipeline);
  }

  @Override
  public TargetTraits traits() {
    return TargetTraits.USUAL
        .without(NEEDS_DOCUMENTS)
        .with(MIRRORS_DOCUMENTS, APPLIES_UPDATES, CAN_BE_AUDITED, GATHERS_CHANGES)
        .withIf(definitions.followsChanges(), TargetTraits.Flag.COPIES_VIEWS)
        .withNamedCollections(namedCollections())
        .withLastingSettings(lastingSettings());
  }

  @Override
  public TargetParts parts() {
    return TargetParts.NONE
        .withPositions(this::positions)
        .withDeadLetters(this::deadLetters)
        .withOwners(this::openTables)
        .withCutovers(this::cutover)
        .withRemovals(this::recordsToRemove)
        .withNameMapping(this::unusedMappings);
  }

  private OwnedTables openTables(String pipeline) {
    return new MongoTableView(settings(), pipeline);
  }

  private Cutover cutover(String pipeline, Cutover.Followed followed) {
    return new MongoCutover(settings(), pipeline, followed);
  }

  /**
   * Returns the keys of {@code sink.namespaces} as patterns: a database becomes {@code database.*}.
   */
  private Map<String, Set<String>> namedCollections() {
    return Map.of(
        "sink.namespaces",
        new TargetNames(namespaces)
            .configured().keySet().stream()
                .map(name -> name.contains(".") ? name : name + ".*")
                .collect(Collectors.toSet()));
  }

  private Map<String, Set<String>> unusedMappings(Set<Namespace> collections) {
    Set<String> used = new HashSet<>();
    collections.forEach(it -> used.addAll(List.of(it.database(), it.toString())));
    Set<String> unused = new TreeSet<>(namespaces.keySet());
    unused.removeIf(key -> used.contains(TargetNames.plain(key)));
    return unused.isEmpty() ? Map.of() : Map.of("sink.namespaces", unused);
  }

  private Optional<TargetRecords> recordsToRemove(String pipeline) {
    return Optional.of(new MongoRecords(settings(), pipeline));
  }
}
