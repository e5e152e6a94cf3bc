package dev.millrace.targets.mongodb.writing;

import com.mongodb.MongoException;
import com.mongodb.client.model.Filters;
import dev.millrace.internal.log.LogContext;
import dev.millrace.model.Namespace;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.client.TargetCollection;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.bson.BsonBinary;
import org.bson.BsonDocument;

/** Looks up many target collections with one request for each database. Changes nothing. */
final class CollectionFinder {
  /** Limited, because each parallel read needs a connection. */
  private static final int READS_AT_ONCE = 16;

  private final TargetClient target;
  private final boolean omitsEmpty;

  /**
   * @param omitsEmpty whether to leave out empty collections, so that the caller looks each up
   *     separately and creates its indexes
   */
  CollectionFinder(TargetClient target, boolean omitsEmpty) {
    this.target = target;
    this.omitsEmpty = omitsEmpty;
  }

  /**
   * Returns the target collections that exist and are not capped, by the source's names. Each comes
   * with its helper collection, if it has one, which records the ids that a repeated snapshot
   * wrote.
   *
   * @param nameOf maps a source's name to the target's
   * @param writtenIdsName maps a target collection's UUID to the name of its helper collection
   */
  Map<Namespace, TargetCollection> find(
      List<Namespace> sources,
      UnaryOperator<Namespace> nameOf,
      Function<BsonBinary, Namespace> writtenIdsName) {
    Map<Namespace, BsonBinary> uuids = uuids(sources.stream().map(nameOf).toList());
    if (omitsEmpty) {
      removeEmpty(uuids);
    }
    Map<Namespace, BsonBinary> writtenIds =
        uuids(uuids.values().stream().map(writtenIdsName).toList());
    Map<Namespace, TargetCollection> found = new HashMap<>();
    for (Namespace source : sources) {
      Namespace targetName = nameOf.apply(source);
      BsonBinary uuid = uuids.get(targetName);
      if (uuid != null) {
        Namespace ids = writtenIdsName.apply(uuid);
        Optional<TargetCollection> itsIds =
            Optional.ofNullable(writtenIds.get(ids))
                .map(it -> new TargetCollection(ids, it, Optional.empty()));
        found.put(source, new TargetCollection(targetName, uuid, itsIds));
      }
    }
    return found;
  }

  private Map<Namespace, BsonBinary> uuids(Collection<Namespace> names) {
    Map<String, List<String>> byDatabase =
        names.stream()
            .collect(
                Collectors.groupingBy(
                    Namespace::database,
                    Collectors.mapping(Namespace::collection, Collectors.toList())));
    Map<Namespace, BsonBinary> uuids = new HashMap<>();
    byDatabase.forEach((database, collections) ->
        target
            .database(database)
            .listCollections(BsonDocument.class)
            .filter(
                Filters.and(
                    Filters.in("name", collections),
                    Filters.eq("type", "collection"),
                    Filters.ne("options.capped", true)))
            .forEach(it ->
                uuids.put(
                    new Namespace(database, it.getString("name").getValue()),
                    it.getDocument("info").getBinary("uuid"))));
    return uuids;
  }

  private void removeEmpty(Map<Namespace, BsonBinary> collections) {
    // A collection whose read has failed, or was interrupted, is left out too.
    read(collections.keySet(), it -> it)
        .forEach((targetName, answer) -> {
          if (!answer.exceptionally(error -> false).getNow(false)) {
            collections.remove(targetName);
          }
        });
  }

  /** Omits the collections that MongoDB refuses to read, and throws if a retry may help. */
  Map<Namespace, Boolean> areEmpty(Set<Namespace> sources, UnaryOperator<Namespace> nameOf) {
    Map<Namespace, Boolean> areEmpty = new HashMap<>();
    read(sources, nameOf)
        .forEach((source, answer) -> {
          if (!answer.isCompletedExceptionally()) {
            areEmpty.put(source, !answer.getNow(true));
          } else if (answer.exceptionNow() instanceof MongoException e) {
            MongoFailures.throwIfWorthRetrying(e);
          }
        });
    return areEmpty;
  }

  /** Reads in parallel whether each collection has documents. */
  private Map<Namespace, CompletableFuture<Boolean>> read(
      Set<Namespace> names, UnaryOperator<Namespace> nameOf) {
    Map<Namespace, CompletableFuture<Boolean>> answers = new HashMap<>();
    try (ExecutorService readers =
        Executors.newFixedThreadPool(READS_AT_ONCE, LogContext.inheriting(Thread.ofVirtual()))) {
      for (Namespace name : names) {
        answers.put(
            name, CompletableFuture.supplyAsync(() -> hasDocuments(nameOf.apply(name)), readers));
      }
    }
    return answers;
  }

  private boolean hasDocuments(Namespace targetName) {
    return target.collection(targetName).find().projection(TargetClient.BY_ID).limit(1).first()
        != null;
  }
}
