package dev.millrace.targets.mongodb;

import com.mongodb.client.model.Projections;
import dev.millrace.json.CanonicalKey;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.json.KeyReader;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.table.TableView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.ByteBuf;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

/** Reads the target's documents as {@link UnambiguousJson}, for {@code millrace verify}. */
final class MongoTableView implements TableView {
  private final TargetClient target;
  private final TargetNames names;
  private final WrittenCollections written;
  private final StateDocument state;
  private final TargetCollections collections;
  private final SuspendedCollections suspended;
  private final Namespace letters;
  private final String pipeline;
  private final JsonBuffer json = new JsonBuffer();

  /** The last listed key with its {@code _id}. The next page begins after it. */
  private Map.Entry<String, BsonValue> last = Map.entry("", BsonNull.VALUE);

  /** Connects on first use. */
  MongoTableView(MongoTarget config, String pipeline) {
    this.target = new TargetClient(config);
    this.names = new TargetNames(config.namespaces());
    this.written = new WrittenCollections(target, config.database(), pipeline);
    this.state = new StateDocument(target, MongoSink.states(config), pipeline);
    this.collections =
        new TargetCollections(target, names, config.database(), Optional.empty(), () -> {});
    this.suspended = new SuspendedCollections(target, config.database(), pipeline);
    this.letters = new Namespace(config.database(), DeadLetters.NAME);
    this.pipeline = pipeline;
  }

  @Override
  public JsonMode json() {
    return JsonMode.CANONICAL;
  }

  @Override
  public void spell(Namespace namespace, RawValue document, JsonBuffer out) {
    UnambiguousJson.document(document.bytes(), document.offset(), out);
  }

  @Override
  public boolean keepsDropped() {
    return false;
  }

  @Override
  public String key(RawValue id) {
    return CanonicalKey.of(id);
  }

  @Override
  public Set<Namespace> collections() {
    return target.answering("listing the collections in", () -> written.read().keySet());
  }

  @Override
  public List<String> keys(Namespace namespace, @Nullable String after, int most) {
    return target.answering(
        "reading keys from",
        () -> {
          List<String> keys = new ArrayList<>();
          target
              .collection(names.of(namespace))
              .find(
                  after == null ? new BsonDocument() : ExactBson.encode(behind(after)),
                  RawBsonDocument.class)
              .projection(TargetClient.BY_ID)
              .sort(TargetClient.BY_ID)
              .limit(most)
              .forEach(found -> {
                BsonValue id = ExactBson.id(found);
                last = Map.entry(CanonicalKey.of(id), id);
                keys.add(last.getKey());
              });
          return keys;
        });
  }

  /** Matches the ids after this key. A plain {@code $gt} would match only ids of the same type. */
  private BsonDocument behind(String after) {
    BsonValue id = last.getKey().equals(after) ? last.getValue() : KeyReader.read(after);
    BsonArray than =
        new BsonArray(List.of(new BsonString("$_id"), new BsonDocument("$literal", id)));
    return new BsonDocument("$expr", new BsonDocument("$gt", than));
  }

  @Override
  public OptionalLong count(Namespace namespace, long most) {
    return OptionalLong.of(
        target.answering(
            "counting documents in",
            () -> target.collection(names.of(namespace)).estimatedDocumentCount()));
  }

  @Override
  public void rows(Namespace namespace, Collection<String> keys, Shown shown) {
    BsonArray ids = new BsonArray();
    keys.forEach(key -> ids.add(KeyReader.read(key)));
    target.answering(
        "reading documents from",
        () -> {
          target
              .collection(names.of(namespace))
              .withDocumentClass(RawBsonDocument.class)
              .find(ExactBson.encode(new BsonDocument("_id", new BsonDocument("$in", ids))))
              .forEach(found -> shown.row(CanonicalKey.of(ExactBson.id(found)), text(found), null));
          return true;
        });
  }

  private byte[] text(RawBsonDocument document) {
    ByteBuf bytes = document.getByteBuffer();
    json.clear();
    UnambiguousJson.document(bytes.array(), bytes.position(), json);
    return json.toByteArray();
  }

  @Override
  public Set<String> deadLetters(Namespace namespace, Collection<String> keys) {
    return target.answering(
        "reading dead letters from",
        () -> {
          Set<String> found = new HashSet<>();
          target
              .collection(letters)
              .find(DeadLetters.of(pipeline, namespace, keys))
              .projection(Projections.include(DeadLetters.ID))
              .forEach(letter -> found.add(letter.getString(DeadLetters.ID).getValue()));
          return found;
        });
  }

  /** Looks at the steps first, because a step that fails becomes a suspension. */
  @Override
  public boolean isBehind(Namespace namespace) {
    return target.answering(
        "reading the state of the pipeline from",
        () -> {
          if (CollectionSteps.isAnyOpen(state.endings(), namespace, collections)) {
            return true;
          }
          suspended.load();
          return suspended.contains(namespace);
        });
  }

  @Override
  public void close() {
    target.close();
  }
}
