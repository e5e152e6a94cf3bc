package dev.millrace.targets.mongodb;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.CreateCollectionOptions;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.IndexOptions;
import com.mongodb.client.model.Indexes;
import com.mongodb.client.model.ValidationOptions;
import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.lab.Lab;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.targets.mongodb.client.DefinitionScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonString;

/** Databases of a real MongoDB that are fresh for each test. */
final class MongoPlace {
  private static final BsonString BLANK = new BsonString("");

  private final String own = Lab.freshName("millrace");
  private final Map<String, String> names =
      Map.of("shop", Lab.freshName("shop"), "archive", Lab.freshName("archive"));

  MongoTarget config() {
    return config(Lab.mongo().uri());
  }

  /** With the settings of a file that has neither {@code indexes} nor {@code definitions}. */
  MongoTarget byDefault() {
    return new MongoTarget(
        source(),
        source(),
        names,
        own,
        DefinitionScope.DEFAULT,
        MisfitPolicy.DEAD_LETTER,
        AlteredFields.NONE,
        Optional.empty());
  }

  MongoTarget config(MisfitPolicy misfits) {
    return new MongoTarget(
        new Secret(Lab.mongo().uri()), MongoPlace.source(), names, own, false, misfits);
  }

  MongoTarget config(String uri) {
    return new MongoTarget(new Secret(uri), MongoPlace.source(), names, own, false);
  }

  static Secret source() {
    return new Secret(Lab.mongo().uri());
  }

  /** By the source's names. */
  MongoCollection<BsonDocument> collection(Namespace namespace) {
    return database(namespace.database()).getCollection(namespace.collection(), BsonDocument.class);
  }

  MongoDatabase database(String source) {
    return Lab.mongo().client().getDatabase(names.getOrDefault(source, source));
  }

  /** The documents, sorted by id, as {@code 1 a}: the id and the field {@code value}. */
  static List<String> values(MongoCollection<BsonDocument> collection) {
    return collection
        .find()
        .sort(Indexes.ascending("_id"))
        .map(it -> it.getInt32("_id").getValue() + " " + it.getString("value", BLANK).getValue())
        .into(new ArrayList<>());
  }

  /** Millrace's own. */
  MongoCollection<BsonDocument> own(String collection) {
    return Lab.mongo().client().getDatabase(own).getCollection(collection, BsonDocument.class);
  }

  List<String> ownNames() {
    return Lab.mongo().client().getDatabase(own).listCollectionNames().into(new ArrayList<>());
  }

  /** Has a collection take no document whose {@code value} is {@code bad}. */
  void rejectBad(Namespace namespace) {
    database(namespace.database())
        .createCollection(
            namespace.collection(),
            new CreateCollectionOptions()
                .validationOptions(new ValidationOptions().validator(Filters.ne("value", "bad"))));
  }

  /** Has a collection take each {@code value} once. */
  void makeUnique(Namespace namespace) {
    collection(namespace).createIndex(Indexes.ascending("value"), new IndexOptions().unique(true));
  }

  void drop() {
    names.keySet().forEach(name -> database(name).drop());
    Lab.mongo().client().getDatabase(own).drop();
  }
}
