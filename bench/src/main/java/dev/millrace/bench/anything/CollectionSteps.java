package dev.millrace.bench.anything;

import com.mongodb.client.model.Filters;
import com.mongodb.client.model.InsertManyOptions;
import dev.millrace.bench.anything.Step.Kind;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonDocument;

/** The commands that create, fill, convert, rename or remove a collection on any deployment. */
final class CollectionSteps {
  static final List<Kind> ALL =
      List.of(
          command("drop %s", 1, "{drop: 'NAME'}"),
          new Kind("dropDatabase", 1, CollectionSteps::dropDatabase),
          new Kind(
              "rename %s over %s",
              4,
              turn ->
                  turn.admin("{renameCollection: 'DB.NAME', to: 'DB.OTHER', dropTarget: true}")),
          new Kind(
              "rename %s to another database, and back as %s", 1, CollectionSteps::renameAcross),
          new Kind("restore %s as mongorestore --drop does", 3, CollectionSteps::restore),
          command(
              "$out from %s to %s",
              2, "{aggregate: 'NAME', pipeline: [{$set: {n: 0}}, {$out: 'OTHER'}], cursor: {}}"),
          command(
              "$merge from %s into %s",
              1,
              "{aggregate: 'NAME', pipeline: [{$merge: {into: 'OTHER', on: '_id'}}], cursor: {}}"),
          command(
              "mapReduce from %s to %s",
              1,
              "{mapReduce: 'NAME', map: 'function() { emit(this.n, 1) }', reduce: 'function(n, ones) { return Array.sum(ones) }', out: 'OTHER'}"),
          command("convertToCapped %s", 2, "{convertToCapped: 'NAME', size: 1000000}"),
          command(
              "convertToCapped %s, too small for it", 1, "{convertToCapped: 'NAME', size: 4096}"),
          command(
              "createIndexes on %s",
              1, "{createIndexes: 'NAME', indexes: [{key: {n: 1}, name: 'n'}]}"),
          command(
              "store images of %s",
              2, "{collMod: 'NAME', changeStreamPreAndPostImages: {enabled: true}}"),
          createAgain("capped", "capped: true, size: 1000000, max: 6"),
          createAgain("clustered", "clusteredIndex: {key: {_id: 1}, unique: true}"),
          createAgain("with a collation", "collation: {locale: 'en', strength: 1}"),
          new Kind(
              "make %s a view for a moment",
              1, turn -> withoutStream(turn, "viewOn: 'OTHER', pipeline: []")),
          new Kind(
              "make %s a time series for a moment",
              1, turn -> withoutStream(turn, "timeseries: {timeField: 'at'}")));

  private CollectionSteps() {}

  static Kind command(String name, int weight, String json) {
    return new Kind(name, weight, turn -> turn.run(json));
  }

  private static Kind createAgain(String how, String options) {
    return new Kind(
        "create %s again, " + how,
        1,
        turn -> {
          create(turn, options);
          DocumentSteps.insert(turn);
        });
  }

  private static void create(Turn turn, String options) {
    turn.collection().drop();
    turn.run("{create: 'NAME', " + options + "}");
  }

  private static void withoutStream(Turn turn, String options) {
    create(turn, options);
    if (turn.random().nextBoolean()) {
      turn.walk().compare();
    }
    turn.collection().drop();
  }

  private static void dropDatabase(Turn turn) {
    turn.database().drop();
    turn.walk().fill(turn.random());
  }

  private static void renameAcross(Turn turn) {
    ClusterSteps.createDatabaseBeside(turn, "DB_aside");
    try {
      turn.admin("{renameCollection: 'DB.NAME', to: 'DB_aside.NAME'}");
      turn.admin("{renameCollection: 'DB_aside.NAME', to: 'DB.OTHER', dropTarget: true}");
    } finally {
      turn.walk().mongo().client().getDatabase(turn.database().getName() + "_aside").drop();
    }
  }

  private static void restore(Turn turn) {
    List<BsonDocument> dump = turn.collection().find(Filters.gt("n", 200)).into(new ArrayList<>());
    turn.collection().drop();
    turn.run("{create: 'NAME'}");
    if (!dump.isEmpty()) {
      turn.collection().insertMany(dump, new InsertManyOptions().ordered(false));
    }
  }
}
