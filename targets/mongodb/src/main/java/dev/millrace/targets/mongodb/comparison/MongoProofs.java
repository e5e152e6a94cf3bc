package dev.millrace.targets.mongodb.comparison;

import com.mongodb.MongoServerException;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.model.ReplaceOneModel;
import com.mongodb.client.model.ReplaceOptions;
import com.mongodb.client.model.WriteModel;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.table.Proof;
import dev.millrace.table.Proofs;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.client.TargetNames;
import dev.millrace.targets.mongodb.definitions.SourceDefinitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonInvalidOperationException;
import org.bson.BsonString;

/**
 * Stores the results of comparisons in the target's collection {@code proofs}, and finds the
 * documents that have changed since then in the source or the target.
 */
public final class MongoProofs implements Proofs, AutoCloseable {
  public static final String NAME = "proofs";

  /** The read timeout. A server does not answer while it searches a long oplog for an event. */
  private static final Duration LONGEST_SEARCH = Duration.ofMinutes(30);

  private final BsonString pipeline;
  private final TargetClient client;
  private final MongoCollection<BsonDocument> stored;
  private final MongoClient sourceClient;
  private final Side source;
  private final Side target;

  /**
   * The source or the target.
   *
   * @param field the field in which a {@code Proof.Mark} stores this side's {@link HistoryMark}
   * @param names maps a source collection to its name on this side
   */
  private record Side(String field, Secret uri, UnaryOperator<Namespace> names) {
    HistoryMark of(Proof.Mark mark) {
      return HistoryMark.of(mark.facts().getDocument(field));
    }

    String title() {
      return "the " + field;
    }
  }

  /**
   * @param client the caller closes it
   */
  MongoProofs(MongoSettings config, String pipeline, TargetClient client) {
    this.pipeline = new BsonString(pipeline);
    this.client = client;
    this.stored = client.collection(new Namespace(config.database(), NAME));
    this.sourceClient = MongoClients.connect(config.source().reveal());
    this.source = new Side("source", config.source(), name -> name);
    this.target = new Side("target", config.uri(), new TargetNames(config.namespaces())::of);
  }

  @Override
  public Map<Namespace, Proof> read() {
    return client.translatingErrors(
        "reading earlier comparisons from",
        () -> {
          Map<Namespace, Proof> all = new HashMap<>();
          for (BsonDocument each : stored.find(new BsonDocument("_id.pipeline", pipeline))) {
            Proof.of(each)
                .ifPresent(it ->
                    all.put(
                        Namespace.parse(each.getDocument("_id").getString("source").getValue()),
                        it));
          }
          return all;
        });
  }

  @Override
  public void save(Map<Namespace, Proof> proofs) {
    List<WriteModel<BsonDocument>> writes = new ArrayList<>();
    proofs.forEach((name, proof) -> {
      BsonDocument id =
          new BsonDocument("pipeline", pipeline).append("source", new BsonString(name.toString()));
      writes.add(
          new ReplaceOneModel<>(
              new BsonDocument("_id", id), proof.toDocument(), new ReplaceOptions().upsert(true)));
    });
    if (!writes.isEmpty()) {
      client.translatingErrors("storing the comparison in", () -> stored.bulkWrite(writes));
    }
  }

  @Override
  public Map<Namespace, Proof.Mark> mark(Set<Namespace> collections, Doubts doubts) {
    Map<Namespace, HistoryMark> inSource =
        SourceDefinitions.readSource(
            "the source's cluster time", () -> mark(source, sourceClient, collections, doubts));
    Map<Namespace, HistoryMark> inTarget =
        client.translatingErrors(
            "reading the cluster time of",
            () -> mark(target, client.client(), collections, doubts));
    Map<Namespace, Proof.Mark> marks = new HashMap<>();
    inSource.forEach((name, original) -> {
      HistoryMark copy = inTarget.get(target.names().apply(name));
      if (copy != null) {
        marks.put(
            name,
            new Proof.Mark(
                original.time(),
                new BsonDocument(source.field(), original.toDocument())
                    .append(target.field(), copy.toDocument())));
      }
    });
    return marks;
  }

  private static Map<Namespace, HistoryMark> mark(
      Side side, MongoClient server, Set<Namespace> collections, Doubts doubts) {
    try {
      return new HistoryMarker(server)
          .mark(collections.stream().map(side.names()).collect(Collectors.toSet()));
    } catch (MongoServerException e) {
      String why =
          ChangedIds.refusal(
              e,
              side.title(),
              "`read` on its databases, and on a sharded cluster `clusterMonitor`");
      collections.forEach(name -> doubts.add(name, why));
      return Map.of();
    }
  }

  @Override
  public void changes(
      Map<Namespace, Proof.Mark> from,
      Map<Namespace, Proof.Mark> to,
      Changes changes,
      Doubts doubts) {
    Map<Namespace, Proof.Mark> left = new HashMap<>(from);
    Doubts leaving =
        (name, why) -> {
          left.remove(name);
          doubts.add(name, why);
        };
    from.forEach((name, mark) ->
        gap(mark, Objects.requireNonNull(to.get(name))).ifPresent(why -> leaving.add(name, why)));
    if (left.isEmpty()) {
      return;
    }
    Proof.Mark present = to.values().iterator().next();
    SourceDefinitions.readSource(
        "the source's changes",
        () -> {
          follow(source, left, present, changes, leaving);
          return true;
        });
    client.translatingErrors(
        "reading the changes of",
        () -> {
          follow(target, left, present, changes, leaving);
          return true;
        });
  }

  private Optional<String> gap(Proof.Mark from, Proof.Mark to) {
    try {
      return Stream.of(source, target)
          .flatMap(side -> side.of(to).gapSince(side.of(from), side.title()).stream())
          .findFirst();
    } catch (BsonInvalidOperationException | IllegalArgumentException e) {
      return Optional.of("the stored comparison is damaged");
    }
  }

  private static void follow(
      Side side, Map<Namespace, Proof.Mark> from, Proof.Mark to, Changes changes, Doubts doubts) {
    Map<Namespace, Namespace> sourceNames = new HashMap<>();
    Map<String, List<HistoryMark>> byDatabase = new TreeMap<>();
    Map.copyOf(from)
        .forEach((name, both) -> {
          HistoryMark mark = side.of(both);
          if (sourceNames.putIfAbsent(mark.name(), name) == null) {
            byDatabase.computeIfAbsent(mark.name().database(), any -> new ArrayList<>()).add(mark);
          } else {
            doubts.add(name, "two collections have the same name in the target");
          }
        });
    UnaryOperator<Namespace> inSource = name -> Objects.requireNonNull(sourceNames.get(name));
    try (MongoClient server = MongoClients.connect(side.uri().reveal(), LONGEST_SEARCH)) {
      byDatabase.forEach((database, marks) ->
          new ChangedIds(
                  server,
                  side.title(),
                  database,
                  (name, id) -> changes.add(inSource.apply(name), id),
                  (name, why) -> doubts.add(inSource.apply(name), why))
              .read(marks, side.of(to).time()));
    }
  }

  @Override
  public void close() {
    MongoClients.closePromptly(sourceClient::close);
  }
}
