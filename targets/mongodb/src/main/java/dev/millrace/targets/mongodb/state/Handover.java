package dev.millrace.targets.mongodb.state;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.DeleteManyModel;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.UpdateOneModel;
import com.mongodb.client.model.UpdateOptions;
import com.mongodb.client.model.Updates;
import com.mongodb.client.model.WriteModel;
import dev.millrace.model.Namespace;
import dev.millrace.owner.Claim;
import dev.millrace.owner.OwnerMessages;
import dev.millrace.owner.OwnerStore;
import dev.millrace.targets.mongodb.client.CollectionUuids;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonBinary;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.conversions.Bson;

/** What changes besides the claims when collections pass from other pipelines to this one. */
public final class Handover {
  /** The collection that records which indexes and views each pipeline has created. */
  public static final String DEFINITIONS = "definitions";

  private final TargetClient target;
  private final MongoSettings config;
  private final WrittenCollections written;
  private final Map<String, List<OwnerStore.Transfer>> byLoser = new HashMap<>();

  /** The losers' records of having written the collections. */
  private final List<WrittenCollections.Entry> lost = new ArrayList<>();

  /** The same records for the new owner, which would otherwise take the documents for a user's. */
  private final Map<Namespace, Optional<BsonBinary>> inherited = new HashMap<>();

  private Handover(TargetClient target, MongoSettings config, WrittenCollections written) {
    this.target = target;
    this.config = config;
    this.written = written;
  }

  /** Does what a transaction cannot. Sends no request if no pipeline loses a collection. */
  static Handover prepare(
      TargetClient target,
      MongoSettings config,
      WrittenCollections written,
      List<OwnerStore.Transfer> transfers) {
    Handover handover = new Handover(target, config, written);
    for (OwnerStore.Transfer each : transfers) {
      for (String loser : each.losers()) {
        handover.byLoser.computeIfAbsent(loser, any -> new ArrayList<>()).add(each);
      }
    }
    handover.byLoser.forEach((loser, its) -> {
      handover.findRecords(loser, its);
      handover.stateOf(loser).interrupt();
    });
    return handover;
  }

  private void findRecords(String loser, List<OwnerStore.Transfer> transfers) {
    Map<BsonBinary, Namespace> sources = new HashMap<>();
    new WrittenCollections(target, config.database(), loser)
        .read()
        .forEach((source, uuid) -> sources.put(uuid, source));
    Map<Namespace, BsonBinary> uuids = new HashMap<>();
    tables(transfers).stream()
        .map(Namespace::database)
        .distinct()
        .forEach(it -> new CollectionUuids(target).ifAllowedIn(it).ifPresent(uuids::putAll));
    for (OwnerStore.Transfer each : transfers) {
      BsonBinary uuid = uuids.get(Namespace.parse(each.table()));
      Namespace source = sources.get(uuid);
      Claim before = each.before();
      Claim after = each.after();
      if (uuid != null && source != null && after != null) {
        inherited.put(after.collection(), Optional.of(uuid));
        // A record under another name comes from an unfinished rename. It stays, so that the loser
        // finds that collection missing and takes a snapshot.
        if (before == null || before.isShared() || before.collection().equals(source)) {
          lost.add(new WrittenCollections.Entry(loser, source, uuid));
        }
      }
    }
  }

  void store(ClientSession session, String winner) {
    byLoser.forEach((loser, transfers) -> {
      stateOf(loser).lose(session, tables(transfers));
      if (transfers.stream()
          .map(OwnerStore.Transfer::before)
          .anyMatch(it -> it == null || it.state() != Claim.State.LEFT)) {
        new CommitDocument(target, config.database(), loser)
            .withdraw(session, OwnerMessages.takenBy(winner));
      }
    });
    written.delete(session, lost);
    written.save(session, inherited);
    passIndexes(session, winner);
  }

  /** An index that the winner did not know as Millrace's would stay when the source drops it. */
  private void passIndexes(ClientSession session, String winner) {
    if (lost.isEmpty()) {
      return;
    }
    MongoCollection<BsonDocument> records =
        target.collection(new Namespace(config.database(), DEFINITIONS));
    Bson ofLosers =
        Filters.in("_id", lost.stream().map(it -> recordId(it.pipeline(), it.uuid())).toList());
    List<WriteModel<BsonDocument>> writes = new ArrayList<>();
    for (BsonDocument each : records.find(session, ofLosers)) {
      writes.add(
          new UpdateOneModel<>(
              Filters.eq(recordId(winner, each.getDocument("_id").getBinary("on"))),
              Updates.addEachToSet("marks", each.getArray("marks").getValues()),
              new UpdateOptions().upsert(true)));
    }
    if (!writes.isEmpty()) {
      writes.add(new DeleteManyModel<>(ofLosers));
      records.bulkWrite(session, writes);
    }
  }

  private static BsonDocument recordId(String pipeline, BsonBinary collection) {
    return new BsonDocument("pipeline", new BsonString(pipeline)).append("on", collection);
  }

  void committed() {
    written.committed(inherited);
  }

  private StateDocument stateOf(String pipeline) {
    return new StateDocument(target, config.states(), pipeline);
  }

  private static List<Namespace> tables(List<OwnerStore.Transfer> transfers) {
    return transfers.stream().map(it -> Namespace.parse(it.table())).toList();
  }
}
