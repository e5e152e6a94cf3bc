package dev.millrace.targets.mongodb.writing;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.targets.mongodb.client.CollectionUuids;
import dev.millrace.targets.mongodb.client.DroppedCollections;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.client.TargetCollection;
import dev.millrace.targets.mongodb.client.TargetNames;
import dev.millrace.targets.mongodb.definitions.DefaultViews;
import dev.millrace.targets.mongodb.definitions.SinkDefinitions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds each target collection on first use, and creates it if it is missing. From then on its UUID
 * identifies it, so Millrace notices if another program drops and recreates it.
 */
public final class TargetCollections {
  private static final Logger LOG = LoggerFactory.getLogger(TargetCollections.class);

  private static final int NAMESPACE_EXISTS = 48;

  private static final String WRITTEN_IDS_PREFIX = "touched_";
  private static final Pattern WRITTEN_IDS_NAME =
      Pattern.compile(WRITTEN_IDS_PREFIX + "([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})");

  private final TargetClient target;
  private final TargetNames names;
  private final String ownDatabase;
  private final Supplier<Optional<SinkDefinitions>> definitions;
  private final Runnable guard;
  private final Map<Namespace, TargetCollection> cache = new HashMap<>();

  /** Whether the target is the same deployment as the source. */
  private boolean isSameDeployment;

  /**
   * @param ownDatabase where Millrace's own collections are
   * @param definitions empty if new collections get no indexes and options
   * @param guard throws if this process may no longer change the target
   */
  public TargetCollections(
      TargetClient target,
      TargetNames names,
      String ownDatabase,
      Supplier<Optional<SinkDefinitions>> definitions,
      Runnable guard) {
    this.target = target;
    this.names = names;
    this.ownDatabase = ownDatabase;
    this.definitions = definitions;
    this.guard = guard;
  }

  /**
   * Notes that source and target are one deployment, so that {@code nameOf} rejects a collection
   * whose target name equals its source name.
   */
  public void markSameDeployment() {
    isSameDeployment = true;
  }

  /** Clears the cache of collections. */
  void clearCache() {
    cache.clear();
  }

  /** Returns the target collection for a source collection, and creates it if it is missing. */
  TargetCollection of(Namespace source) {
    TargetCollection known = cache.get(source);
    if (known == null) {
      Namespace targetName = nameOf(source);
      definitions.get().ifPresent(it -> it.removeCap(targetName));
      known = findOrFreeName(targetName).orElseGet(() -> createFor(source, targetName));
      if (definitions.get().isPresent() && isEmpty(targetName)) {
        // Do this for any empty collection: a crash after its creation can leave it without
        // indexes.
        definitions.get().orElseThrow().createInitialIndexes(source, targetName);
      }
      cache.put(source, known);
      target.noteProgress();
    }
    return known;
  }

  /** See {@link SinkDefinitions#renewCollation}. */
  void renewCollation(Namespace source) {
    definitions
        .get()
        .ifPresent(it -> {
          cache.remove(source);
          it.renewCollation(source, nameOf(source));
        });
  }

  private Optional<TargetCollection> findOrFreeName(Namespace targetName) {
    try {
      return findByTargetName(targetName);
    } catch (MillraceException e) {
      if (isAboutView(e) && new DefaultViews(target, ownDatabase).drop(targetName, guard)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** Whether the error is only that the name has a view, which {@link #of} would drop. */
  public boolean canFreeName(Namespace source, RuntimeException e) {
    return isAboutView(e) && new DefaultViews(target, ownDatabase).has(nameOf(source));
  }

  private static boolean isAboutView(RuntimeException e) {
    return e instanceof MillraceException it && it.failure().code().equals("MR-MONGODB-VIEW");
  }

  /**
   * Caches many collections with a few round trips. It skips those that are missing, need a change
   * or cause an error: {@link #of} handles these later.
   */
  void preload(List<Namespace> sources) {
    List<Namespace> unknown = sources.stream().filter(it -> !cache.containsKey(it)).toList();
    if (unknown.size() < 2) {
      return;
    }
    try {
      cache.putAll(
          new CollectionFinder(target, definitions.get().isPresent())
              .find(unknown, this::nameOf, this::writtenIdsName));
    } catch (MongoException | MillraceException e) {
      LOG.debug("looking for several collections at once", e);
    }
  }

  /** Like {@link #of}, but bypasses the cache and creates nothing. */
  public Optional<TargetCollection> find(Namespace source) {
    return findByTargetName(nameOf(source));
  }

  /**
   * Finds the target collection. Returns empty if it does not exist, or if its name belongs to a
   * view or a time series.
   */
  Optional<TargetCollection> findUnlessView(Namespace source) {
    try {
      return find(source);
    } catch (MillraceException e) {
      if (isAboutView(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /**
   * Returns the target name of a source collection.
   *
   * @throws MillraceException {@code MR-MONGODB-ITSELF} if that is the source collection itself
   */
  public Namespace nameOf(Namespace source) {
    Namespace targetName = names.of(source);
    if (isSameDeployment && targetName.equals(source)) {
      throw writesToItself(source.toString(), target.name());
    }
    return targetName;
  }

  public static MillraceException writesToItself(String what, String target) {
    return Failure.fatal(
        "MR-MONGODB-ITSELF",
        "Millrace would write %s to itself, because %s is also the source. Set another `sink.uri`, or map the collections to other names with `sink.namespaces`"
            .formatted(what, target));
  }

  private TargetCollection createFor(Namespace source, Namespace targetName) {
    guard.run();
    definitions
        .get()
        .ifPresentOrElse(
            it -> it.create(source, options -> create(targetName, options)),
            () -> create(targetName));
    return findByTargetName(targetName)
        .orElseThrow(() -> DroppedCollections.afterCreation(targetName, target.name()));
  }

  /**
   * Drops the pipeline's indexes that the source has dropped, and returns whether a rejected write
   * is worth retrying. The result is true whenever the pipeline copies indexes, even if this call
   * drops none: the background thread that copies index changes may just have dropped one.
   */
  boolean dropObsoleteIndexes(Namespace source) {
    definitions.get().ifPresent(it -> it.dropObsoleteIndexes(source, nameOf(source)));
    return definitions.get().isPresent();
  }

  /**
   * Runs {@code command}, which renames the collection. If the pipeline copies indexes, also
   * updates the record of the indexes that it owns.
   */
  void rename(TargetCollection from, Namespace to, Runnable command) {
    definitions.get().ifPresentOrElse(it -> it.rename(command, from.uuid(), to), command);
  }

  public boolean isEmpty(Namespace targetName) {
    return target.collection(targetName).find().limit(1).first() == null;
  }

  /** Whether the target collection of each source is empty; omits those that it cannot read. */
  public Map<Namespace, Boolean> areEmpty(Set<Namespace> sources) {
    return new CollectionFinder(target, false).areEmpty(sources, names::of);
  }

  /**
   * Returns the source names whose target collections were written from them.
   *
   * @param written source names, by the UUID of the collection that they were written to
   */
  public Set<Namespace> writtenAmong(Map<BsonBinary, Namespace> written) {
    Map<String, Optional<Map<Namespace, BsonBinary>>> listings = new HashMap<>();
    Set<Namespace> found = new HashSet<>();
    written.forEach((uuid, source) -> {
      Namespace targetName = names.of(source);
      listings
          .computeIfAbsent(targetName.database(), this::listedIfAllowed)
          .filter(listed -> uuid.equals(listed.get(targetName)))
          .ifPresent(listed -> found.add(source));
    });
    return found;
  }

  /** Creates a collection without options, if it is missing. */
  public void create(Namespace targetName) {
    create(targetName, new BsonDocument());
  }

  private void create(Namespace targetName, BsonDocument options) {
    BsonDocument create = new BsonDocument("create", new BsonString(targetName.collection()));
    create.putAll(options);
    try {
      target.database(targetName.database()).runCommand(create);
    } catch (MongoCommandException e) {
      if (e.getErrorCode() != NAMESPACE_EXISTS) {
        throw e;
      }
    }
  }

  /**
   * Looks up a collection by its name in the target. If a view or a time series has the name, this
   * throws {@code MR-MONGODB-VIEW}, unless the pipeline created and still maintains it. In that
   * case, this drops it and returns empty.
   */
  Optional<TargetCollection> findByTargetName(Namespace targetName) {
    return uuidOf(targetName)
        .map(uuid -> {
          Namespace writtenIds = writtenIdsName(uuid);
          return new TargetCollection(
              targetName,
              uuid,
              uuidOf(writtenIds).map(it -> new TargetCollection(writtenIds, it, Optional.empty())));
        });
  }

  private Namespace writtenIdsName(BsonBinary uuid) {
    return new Namespace(ownDatabase, WRITTEN_IDS_PREFIX + uuid.asUuid());
  }

  /**
   * Drops the helper collections that belong to collections no longer in use. A helper collection
   * records the ids that a snapshot writes over existing documents.
   *
   * @param isInUse whether any pipeline writes to the collection with this UUID
   */
  public void dropUnusedIdCollections(Predicate<BsonBinary> isInUse) {
    new CollectionUuids(target)
        .in(ownDatabase)
        .forEach((name, uuid) -> {
          Matcher helper = WRITTEN_IDS_NAME.matcher(name.collection());
          if (helper.matches() && !isInUse.test(new BsonBinary(UUID.fromString(helper.group(1))))) {
            drop(new TargetCollection(name, uuid, Optional.empty()));
          }
        });
  }

  /**
   * Checks that no other source collection is written to the same target collection.
   *
   * @param isWritten whether the pipeline has written a given source collection
   * @throws MillraceException {@code MR-MONGODB-MIXED} if there is another one
   */
  void requireSingleSource(Namespace source, Predicate<Namespace> isWritten) {
    Namespace targetName = nameOf(source);
    for (Namespace other : names.sourcesOf(targetName)) {
      if (!other.equals(source) && isWritten.test(other)) {
        throw Failure.fatal(
            "MR-MONGODB-MIXED",
            "collections %s and %s have the same target collection, %s, so their documents would mix. Map one of them to another name with `sink.namespaces`"
                .formatted(other, source, targetName));
      }
    }
  }

  /**
   * Creates an empty helper collection for the ids that a new snapshot writes, so that all other
   * documents can be deleted at its end. An empty target collection needs none.
   */
  void startRecordingIds(TargetCollection it) {
    it.writtenIds().ifPresent(this::drop);
    if (!isEmpty(it.name())) {
      create(writtenIdsName(it.uuid()));
    }
  }

  /** Drops the collection and its helper collection, if they still exist with these UUIDs. */
  void drop(TargetCollection it) {
    it.writtenIds().ifPresent(this::drop);
    DroppedCollections.ignore(() ->
        target
            .database(it.name().database())
            .runCommand(
                new BsonDocument("drop", new BsonString(it.name().collection()))
                    .append("collectionUUID", it.uuid())));
    definitions.get().ifPresent(all -> all.dropped(it.uuid()));
  }

  private Optional<BsonBinary> uuidOf(Namespace targetName) {
    BsonDocument listed =
        target
            .database(targetName.database())
            .listCollections(BsonDocument.class)
            .filter(new BsonDocument("name", new BsonString(targetName.collection())))
            .first();
    if (listed == null) {
      return Optional.empty();
    }
    BsonValue uuid = listed.getDocument("info", new BsonDocument()).get("uuid");
    if (uuid == null || !listed.getString("type").getValue().equals("collection")) {
      if (definitions.get().filter(it -> it.dropIfOwn(targetName)).isPresent()) {
        return Optional.empty();
      }
      throw notACollection(targetName);
    }
    return Optional.of(uuid.asBinary());
  }

  /** The error for a name that belongs to a view or a time series. */
  MillraceException notACollection(Namespace targetName) {
    return Failure.fatal(
        "MR-MONGODB-VIEW",
        "%s: %s is a view or a time series collection, so Millrace cannot write to it. Drop it, or map the source collection to another name with `sink.namespaces`"
            .formatted(target.name(), targetName));
  }

  /** Returns all source names that map to an existing target collection. */
  public Set<Namespace> sources() {
    Set<Namespace> sources = new HashSet<>();
    new CollectionUuids(target)
        .outside(ownDatabase)
        .keySet()
        .forEach(targetName -> sources.addAll(names.sourcesOf(targetName)));
    return sources;
  }

  /**
   * Returns the collections that were dropped or replaced in the target. Skips databases that the
   * user may not list.
   *
   * @param known the expected UUID in the target, by source name
   */
  public Set<Namespace> missing(Map<Namespace, BsonBinary> known) {
    Map<String, Optional<Map<Namespace, BsonBinary>>> listings = new HashMap<>();
    Set<Namespace> missing = new HashSet<>();
    known.forEach((source, uuid) -> {
      Namespace targetName = nameOf(source);
      listings
          .computeIfAbsent(targetName.database(), this::listedIfAllowed)
          .filter(listed -> !uuid.equals(listed.get(targetName)))
          .ifPresent(listed -> missing.add(source));
    });
    return missing;
  }

  Optional<Map<Namespace, BsonBinary>> listedIfAllowed(String database) {
    return new CollectionUuids(target).ifAllowedIn(database);
  }
}
