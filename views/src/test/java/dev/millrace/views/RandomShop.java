package dev.millrace.views;

import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.ReplaceOptions;
import dev.millrace.lab.Lab;
import dev.millrace.views.plan.Bson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;

/**
 * Draws views and writes over three small collections. Keys are few, so that joins find much, and
 * often null, missing or arrays.
 */
final class RandomShop {
  private static final List<String> COLLECTIONS = List.of("a", "b", "c");
  private static final List<String> KEYS = List.of("k", "j", "n.k");
  private static final int IDS = 7;

  private final Random random;
  private final MongoDatabase database;
  private final List<String> views = new ArrayList<>();

  /** Each view's definition, for the message of a failure. */
  final Map<String, String> definitions = new TreeMap<>();

  private int joins;
  private String lastWritten = "";
  private int lastId;

  RandomShop(long seed, MongoDatabase database) {
    this.random = new Random(seed);
    this.database = database;
    for (String name : COLLECTIONS) {
      List<BsonDocument> documents = IntStream.range(0, IDS - 2).mapToObj(this::document).toList();
      collection(name).insertMany(documents);
    }
  }

  private MongoCollection<BsonDocument> collection(String name) {
    return database.getCollection(name, BsonDocument.class);
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private String oneOf(String... choices) {
    return oneOf(List.of(choices));
  }

  private String key() {
    int id = random.nextInt(IDS);
    return switch (random.nextInt(12)) {
      case 0 -> "null";
      case 1 -> "[]";
      case 2, 3 -> "[%d, %d]".formatted(id, random.nextInt(IDS));
      case 4 -> id + ".0";
      default -> String.valueOf(id);
    };
  }

  private String nested() {
    return oneOf(
        "{k: %s, v: %d}".formatted(key(), random.nextInt(4)),
        "{k: %s}".formatted(key()),
        "[{k: %s, v: 1}, {v: 2}]".formatted(key()),
        "[{k: %s}, {k: %s, v: 3}]".formatted(key(), key()),
        "[]",
        "5");
  }

  /** Around the end of a year, and of its days in both time zones of the views. */
  private String date() {
    return "{$date: '%sT%s:30:00Z'}"
        .formatted(
            oneOf("2025-12-01", "2025-12-31", "2025-12-31", "2026-01-01"), oneOf("00", "22", "23"));
  }

  private String hex() {
    return "abc00000000000000000000" + random.nextInt(3);
  }

  private String spelled(String hex) {
    return oneOf("abc", "abc", "ABC", "aBc", "ABc") + hex.substring(3);
  }

  /** One id is a text, so that ids have several types. */
  private static BsonValue idOf(int number) {
    return number == IDS - 3 ? new BsonString("text") : new BsonInt32(number);
  }

  private BsonDocument document(int id) {
    BsonDocument document =
        BsonDocument.parse(
            "{_id: %d, k: %s, j: %s, n: %s, v: %d, w: %d}"
                .formatted(id, key(), key(), nested(), random.nextInt(4), random.nextInt(4)));
    document.putAll(
        BsonDocument.parse(
            "{t: %s, o: {$oid: '%s'}, s: '%s', d: '%d'}"
                .formatted(date(), hex(), spelled(hex()), random.nextInt(IDS))));
    document.put("_id", idOf(id));
    document.remove(random.nextInt(10) == 0 ? "t" : "");
    document.remove(oneOf("k", "j", "n", "w", "", "", ""));
    return document;
  }

  /** Creates a view whose rows keep their ids. It can read the earlier ones. */
  String drawView() {
    String on = views.isEmpty() || random.nextInt(4) > 0 ? oneOf(COLLECTIONS) : oneOf(views);
    views.add(create(on, stages(2, new ArrayList<>(KEYS))));
    return views.getLast();
  }

  String drawReshapingView() {
    return create(oneOf(COLLECTIONS), new ReshapingStages(random).draw(definitions.size()));
  }

  String drawTotal() {
    return create(oneOf(COLLECTIONS), new TotalStages(random).draw(definitions.size()));
  }

  private String create(String on, String stages) {
    String name = "view" + definitions.size();
    definitions.put(name, on + " [" + stages + "]");
    database.createView(name, on, Bson.stages(BsonArray.parse("[" + stages + "]")));
    return name;
  }

  /**
   * @param keys the fields that can be joined by, which joins and renames add to
   */
  private String stages(int depth, List<String> keys) {
    List<String> stages = new ArrayList<>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      stages.add(depth > 0 && random.nextInt(3) > 0 ? join(depth, keys) : plainStage(keys));
    }
    return String.join(", ", stages);
  }

  private String plainStage(List<String> keys) {
    String key = oneOf(keys);
    keys.add("r");
    return oneOf(
        "{$match: {v: {$gt: 0}}}",
        "{$match: {$or: [{w: 1}, {'n.v': {$ne: 2}}]}}",
        "{$match: {$expr: {$ne: ['$v', '$w']}}}",
        "{$set: {r: '$%s'}}".formatted(key),
        "{$set: {w: {$type: '$n.v'}, 'n.x': '$v'}}",
        "{$unset: ['w', 'n.v']}",
        "{$project: {v: 0}}",
        "{$project: {k: 1, j: 1, n: {k: 1}, r: '$%s'}}".formatted(key),
        "{$project: {v: 1, r: '$%s', all: {$type: '$n'}}}".formatted(key));
  }

  private String join(int depth, List<String> keys) {
    String as = "j" + joins++;
    String from = views.isEmpty() || random.nextInt(5) > 0 ? oneOf(COLLECTIONS) : oneOf(views);
    String local = random.nextInt(4) == 0 ? "_id" : oneOf(keys);
    String foreign = random.nextBoolean() ? "_id" : oneOf(KEYS);
    // Without an order, two right answers could differ.
    String inner =
        "{$sort: {_id: 1}}"
            + (random.nextBoolean() ? ", " + stages(depth - 1, new ArrayList<>(KEYS)) : "")
            + oneOf("", "", "", ", {$limit: 1}", ", {$group: {_id: null, sum: {$sum: '$v'}}}");
    String lookup =
        random.nextInt(3) > 0
            ? "localField: '%s', foreignField: '%s', pipeline: [%s]"
                .formatted(local, foreign, inner)
            : "let: {key: '$%s', v: '$v'}, pipeline: [{$match: {$expr: {$and: [{$eq: ['$%s', '$$key']}, {$ne: ['$w', '$$v']}]}}}, %s]"
                .formatted(local, foreign, inner);
    keys.add(as + "." + oneOf(KEYS));
    String after =
        inner.endsWith("{$limit: 1}")
            ? ", {$unwind: {path: '$%s', preserveNullAndEmptyArrays: %s}}"
                .formatted(as, random.nextBoolean())
            : oneOf("", "", ", {$set: {%s: {$size: '$%s'}}}".formatted(as, as));
    return "{$lookup: {from: '%s', as: '%s', %s}}%s".formatted(from, as, lookup, after);
  }

  /** One write, a transaction, a batch or, rarely, a change of a whole collection. */
  void write() {
    int kind = random.nextInt(60);
    try (ClientSession session = Lab.mongo().client().startSession()) {
      if (kind == 0) {
        BsonDocument out = new BsonDocument("$out", new BsonString(oneOf(COLLECTIONS)));
        collection(oneOf(COLLECTIONS)).aggregate(List.of(out)).toCollection();
      } else if (kind < 8) {
        session.startTransaction();
        String name = oneOf(COLLECTIONS);
        for (int i = 0; i < 4; i++) {
          write(session, random.nextBoolean() ? name : oneOf(COLLECTIONS), random.nextInt(IDS));
        }
        session.commitTransaction();
      } else if (kind >= 57) {
        // MongoDB can give the events of each of these commands one cluster time.
        MongoCollection<BsonDocument> some = collection(oneOf(COLLECTIONS));
        some.deleteMany(BsonDocument.parse("{_id: {$lt: 4}}"));
        some.insertMany(IntStream.range(random.nextInt(3), 4).mapToObj(this::document).toList());
      } else if (kind < 20 && !lastWritten.isEmpty()) {
        write(session, lastWritten, lastId);
      } else {
        write(session, oneOf(COLLECTIONS), random.nextInt(IDS));
      }
    }
  }

  private void write(ClientSession session, String name, int id) {
    lastWritten = name;
    lastId = id;
    BsonDocument filter = new BsonDocument("_id", idOf(id));
    switch (random.nextInt(6)) {
      case 0 -> collection(name).deleteOne(session, filter);
      case 1, 2 ->
          collection(name)
              .replaceOne(session, filter, document(id), new ReplaceOptions().upsert(true));
      default -> {
        List<String> update = update();
        filter.putAll(BsonDocument.parse(update.getFirst()));
        collection(name).updateOne(session, filter, BsonDocument.parse(update.getLast()));
      }
    }
  }

  /** A condition under which an update cannot fail, and the update. */
  private List<String> update() {
    String isList = "{n: {$type: 'array'}, 'n.0': {$exists: true}}";
    String isNoList = "{n: {$not: {$type: ['array', 'number']}}}";
    int number = random.nextInt(4);
    return oneOf(
        List.of(
            List.of("{}", "{$set: {%s: %s}}".formatted(oneOf("k", "j"), key())),
            List.of("{}", "{$set: {%s: %s}}".formatted(oneOf("k", "j"), key())),
            List.of("{}", "{$set: {%s: %d}}".formatted(oneOf("v", "w"), number)),
            List.of("{}", "{$unset: {%s: 1}}".formatted(oneOf("k", "j", "n", "w"))),
            List.of("{}", "{$set: {n: %s}}".formatted(nested())),
            List.of(isNoList, "{$set: {'n.%s': %d}}".formatted(oneOf("k", "v", "y"), number)),
            List.of(isList, "{$set: {'n.0.%s': %d}}".formatted(oneOf("k", "v", "y"), number)),
            List.of(isList, "{$push: {n: {y: 1}}}"),
            List.of(isList, "{$pop: {n: 1}}"),
            List.of("{}", "{$set: {t: %s}}".formatted(date())),
            List.of("{}", "{$set: {s: '%s', w: %d}}".formatted(spelled(hex()), number)),
            List.of("{k: {$type: 'array'}}", "{$push: {k: %d}}".formatted(number))));
  }
}
