package dev.millrace.targets.mongodb.definitions;

import com.mongodb.MongoException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import dev.millrace.checkpoint.internal.scope.FormerNames;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.targets.mongodb.client.DefinitionScope;
import dev.millrace.targets.mongodb.client.DocumentRules;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetNames;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.bson.BsonDocument;

/**
 * Reads the source's definitions, and translates them for the target. Its methods throw {@link
 * MillraceException} with the source's codes. Thread-safe.
 */
public final class SourceDefinitions implements AutoCloseable {
  private final MongoClient client;
  private final Catalog catalog;
  private final TargetNames names;
  private volatile DocumentRules altered;

  /** Takes ownership of the client, and closes it in {@code close}. */
  public SourceDefinitions(MongoSettings config, MongoClient client) {
    this(config, client, DefinitionScope.ALL);
  }

  SourceDefinitions(MongoSettings config, MongoClient client, DefinitionScope scope) {
    this.client = client;
    this.catalog = Catalog.of(client, scope);
    this.names = new TargetNames(config.namespaces());
    this.altered = config.altered();
  }

  DocumentRules altered() {
    return altered;
  }

  /** Keeps the rules of a renamed collection in force, as the pipeline does for its documents. */
  synchronized void noteRenames(Checkpoint checkpoint) {
    if (!altered.altersNothing()) {
      altered = altered.with(FormerNames.in(checkpoint));
    }
  }

  /** Lists a database, without indexes and shard keys. */
  public Map<Namespace, Definition> list(String database) {
    return readSource(
        "the collections of source database " + database, () -> catalog.list(database));
  }

  public Optional<Definition> listed(Namespace name) {
    return readSource("the options of source collection " + name, () -> catalog.listed(name));
  }

  /** Adds indexes and shard key; empty if the collection was dropped meanwhile. */
  public Optional<Definition> withIndexesAndShardKey(Definition listed) {
    return readSource(
        "the indexes of source " + listed, () -> catalog.withIndexesAndShardKey(listed));
  }

  public Translation.Wanted translated(Definition source, Catalog target) {
    return Translation.of(source, names, altered, target.isSharded());
  }

  /** Returns empty if the source has no collection of this name at present. */
  public Optional<Definition> wantedCollection(Namespace name, Catalog target) {
    return listed(name)
        .filter(it -> it.kind() == Definition.Kind.COLLECTION)
        .flatMap(this::withIndexesAndShardKey)
        .flatMap(it -> translated(it, target).definition());
  }

  /**
   * Whether a capped collection is larger than its cap. That happens after {@code collMod} has
   * lowered the cap, until the next insert.
   */
  public boolean exceedsCap(Definition capped) {
    return readSource("the size of source " + capped, () -> catalog.exceeds(capped.name(), capped));
  }

  public String fingerprint(Definition viewOrTimeSeries) {
    return readSource(
        "the UUID of source " + viewOrTimeSeries, () -> catalog.fingerprint(viewOrTimeSeries));
  }

  public MongoClient client() {
    return client;
  }

  public MongoCollection<BsonDocument> collection(Namespace name) {
    return catalog.collection(name);
  }

  /** Runs a read of the source, so that its errors are not taken for the target's. */
  public static <T> T readSource(String what, Supplier<T> read) {
    try {
      return read.get();
    } catch (MongoException e) {
      throw MongoFailures.of(e, "reading " + what);
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
