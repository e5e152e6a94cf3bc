package dev.millrace.connect.changeover;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoCollection;
import dev.millrace.lab.Lab;
import dev.millrace.model.Namespace;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

/** Compares what a snapshot delivers with what MongoDB finds among the inserts of its documents. */
@NeedsServers
@SystemTest
class EventMatchTest {
  @Test
  void aSnapshotHasTheDocumentsWhoseInsertsMatch() {
    MongoCollection<BsonDocument> documents =
        Lab.mongo()
            .client()
            .getDatabase(Lab.freshName("match"))
            .getCollection("all", BsonDocument.class);
    documents.insertMany(
        Stream.of("{_id: 1, a: 1}", "{_id: 2, a: 2}", "{_id: 3}")
            .map(BsonDocument::parse)
            .toList());
    List<String> conditions =
        """
        {'ns.coll': {$regex: '^ord'}}
        {'ns.coll': {$regex: '^USERS$', $options: 'i'}}
        {'ns.coll': {$not: /ers$/}}
        {'ns.coll': {$nin: [/^o/, 'logs']}, 'ns.db': {$eq: 'shop'}}
        {'ns.coll': {$in: []}}
        {'ns.coll': 'users'}
        {ns: {db: 'shop', coll: 'orders'}}
        {ns: {coll: 'orders', db: 'shop'}}
        {operationType: 'update'}
        {operationType: {$ne: 'delete'}}
        {$or: [{operationType: 'insert'}, {operationType: 'update'}]}
        {'updateDescription.updatedFields.a': {$exists: true}}
        {'updateDescription.updatedFields.a': {$gt: 1}}
        {'updateDescription.updatedFields.a': null}
        {'documentKey._id': {$gt: 1}}
        {fullDocument: {$ne: null}}
        """
            .lines()
            .toList();
    for (String condition : conditions) {
      for (String form :
          List.of(
              "?",
              "{$or: [?, {'fullDocument.a': 1}]}",
              "{$nor: [?, {'fullDocument.a': 1}]}",
              "{$and: [?, {'fullDocument.a': 2}]}")) {
        String stage = "{$match: " + form.replace("?", condition) + "}";
        for (String name : List.of("orders", "users", "logs")) {
          List<BsonDocument> asInserts =
              Stream.of(
                      "{$replaceWith: {operationType: 'insert', ns: {db: 'shop', coll: '%s'}, documentKey: {_id: '$_id'}, fullDocument: '$$ROOT'}}"
                          .formatted(name),
                      stage,
                      "{$replaceWith: '$fullDocument'}")
                  .map(BsonDocument::parse)
                  .toList();
          BsonDocument query =
              EventMatch.of(new Stages("[" + stage + "]"))
                  .inserts()
                  .apply(new Namespace("shop", name));
          assertThat(documents.find(query).into(new ArrayList<BsonDocument>()))
              .as("%s in %s", stage, name)
              .containsExactlyInAnyOrderElementsOf(
                  documents.aggregate(asInserts).into(new ArrayList<>()));
        }
      }
    }
  }
}
