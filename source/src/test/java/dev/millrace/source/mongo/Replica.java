package dev.millrace.source.mongo;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoDatabase;
import dev.millrace.model.Change;
import dev.millrace.model.CopyState;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.Source;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.options.EventRules;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.testing.Patience;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.Document;

/** What a target with tables makes of a change stream, without snapshots. */
final class Replica implements AutoCloseable {
  private final MongoDatabase database;
  private final MongoSourceOpener opener;
  private Source source;

  /** Of the last {@link #catchUp}. */
  private final List<Change.Streamed> changes = new ArrayList<>();

  private final Map<String, Map<String, BsonDocument>> tables = new HashMap<>();

  /** How the documents of updates are found. */
  enum Mode {
    LOOKUP,
    FILTER,
    LOOKUP_BY_SERVER,
    IMAGES_IF_STORED
  }

  Replica(String uri, MongoDatabase database, Mode mode) {
    this(options(uri, database.getName(), mode), database);
  }

  Replica(MongoSourceOptions options, MongoDatabase database) {
    this.database = database;
    this.opener = new MongoSourceOpener(options);
    this.source = opener.open(Optional.empty(), new StartFrom.Now(), CopyState.Edits.NONE);
  }

  static MongoSourceOptions options(String uri, String database, Mode mode) {
    BsonDocument always = BsonDocument.parse("{$expr: {$ne: ['$city', 'nowhere']}}");
    return new MongoSourceOptions(
        uri,
        new Scope(database, List.of(), Set.of()),
        mode == Mode.FILTER ? new Subset(always, new BsonDocument()) : Subset.ALL,
        EnumSet.allOf(Operation.class),
        mode == Mode.IMAGES_IF_STORED
            ? FullDocument.POST_IMAGE_WHEN_AVAILABLE
            : FullDocument.LOOKUP,
        PreImage.OFF,
        0,
        PrivateFields.NONE,
        mode == Mode.LOOKUP_BY_SERVER
            ? new EventRules(always, new BsonDocument(), false)
            : EventRules.NONE);
  }

  Source source() {
    return source;
  }

  /** As a restart does. */
  void resumeAfter(Position position) {
    source.close();
    source =
        opener.open(
            Optional.of(Reading.checkpoint(source, position)),
            new StartFrom.Now(),
            CopyState.Edits.NONE);
  }

  /** Applies all changes up to the present, and returns them. */
  List<Change.Streamed> catchUp() {
    BsonValue mark = database.getCollection("marks").insertOne(new Document()).getInsertedId();
    changes.clear();
    BooleanSupplier patient = Patience.begin();
    while (!table("marks").containsKey(mark.toString())) {
      assertThat(patient.getAsBoolean()).as("the last change arrives").isTrue();
      source.poll(100).changes().forEachRemaining(this::apply);
    }
    return changes.stream().filter(it -> !it.namespace().collection().equals("marks")).toList();
  }

  private void apply(Change.Streamed change) {
    changes.add(change);
    String name = change.namespace().collection();
    switch (change) {
      case Change.Upsert it ->
          table(name).put(it.id().toValue().toString(), it.document().toDocument());
      case Change.Delete it -> table(name).remove(it.id().toValue().toString());
      case Change.Renamed it -> tables.put(it.to().collection(), tables.remove(name));
      case Change.Dropped it -> tables.remove(it.namespace().collection());
      default -> {}
    }
  }

  private Map<String, BsonDocument> table(String name) {
    return tables.computeIfAbsent(name, any -> new HashMap<>());
  }

  void assertEqualToSource(String collection, int documents) {
    assertThat(table(collection).values())
        .hasSize(documents)
        .containsExactlyInAnyOrderElementsOf(
            database.getCollection(collection, BsonDocument.class).find().into(new ArrayList<>()));
  }

  @Override
  public void close() {
    source.close();
  }
}
