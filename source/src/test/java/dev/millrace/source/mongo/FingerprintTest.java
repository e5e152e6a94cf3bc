package dev.millrace.source.mongo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.CopyState;
import dev.millrace.model.Operation;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

/**
 * Stored positions have what was followed as a text. If that changes, every pipeline with a filter
 * or a projection takes a new snapshot after an upgrade. These are the texts of the released
 * version, 53cccbb. The hash is of the driver's JSON: if a new driver spells that differently, keep
 * the old spelling in {@link Subset}, and not the new hash here.
 */
class FingerprintTest {
  private static final String FILTER =
      """
      {$expr: {$and: [
        {$gte: ['$n', 10]}, {$ne: ['$kind', 'm\u00fcnze "\\u0001']},
        {$lt: ['$at', {$date: '2026-01-01T00:00:00.5Z'}]},
        {$in: ['$x', [1.0, 0.1, 1e30, {$numberLong: '7'}, {$numberDecimal: '1.10'}, true, null,
          {$oid: '0123456789abcdef01234567'}, {$binary: {base64: 'AQI=', subType: '00'}},
          {$timestamp: {t: 7, i: 8}}, {$minKey: 1},
          {$regularExpression: {pattern: 'a/b', options: 'i'}}]]}]}}
      """;

  private static String subset(String filter, String projection) {
    return new Subset(BsonDocument.parse(filter), BsonDocument.parse(projection)).fingerprint();
  }

  @Test
  void ofAFilterAndAProjectionStaysAsItWas() {
    assertThat(subset("{}", "{}")).isEmpty();
    assertThat(subset("{$expr: {$eq: ['$status', 'active']}}", "{}")).isEqualTo("03656b1de05fa608");
    assertThat(subset(FILTER, "{pad: 0, 'a.b': 0}")).isEqualTo("80f5e75806062f49");
  }

  @Test
  void ofCollectionsOperationsAndEditsStaysAsItWas() {
    CopyState.Edits edits =
        new CopyState.Edits(
            new TreeSet<>(List.of("extra")), new TreeSet<>(List.of("left")), new TreeSet<>());
    MongoSourceOptions options =
        new MongoSourceOptions(
            "mongodb://h",
            new Scope("shop", List.of("b", "a_*"), Set.of()),
            new Subset(new BsonDocument(), BsonDocument.parse("{pad: 0}")),
            EnumSet.of(Operation.INSERT, Operation.DELETE),
            FullDocument.LOOKUP,
            PreImage.OFF,
            0);
    assertThat(options.scopeOf(edits)).isEqualTo("d0a729c8a4dbd1eb shop/a_*,b,extra/delete,insert");
  }

  @Test
  void ofExclusionsAndRulesForSingleCollectionsStaysAsItWas() {
    Subset narrow = new Subset(new BsonDocument(), BsonDocument.parse("{pad: 0}"));
    MongoSourceOptions options =
        new MongoSourceOptions(
            "mongodb://h",
            new Scope(null, List.of(), Set.of(), Set.of("shop.logs", "hr.*")),
            new Subset(
                new BsonDocument(),
                new BsonDocument(),
                List.of(new Subset.Rule("shop.my orders", narrow))),
            EnumSet.complementOf(EnumSet.of(Operation.DELETE)),
            FullDocument.LOOKUP,
            PreImage.OFF,
            0);
    assertThat(options.scopeOf(CopyState.Edits.NONE))
        .isEqualTo(
            ";shop.my+orders=d0a729c8a4dbd1eb */*/-hr.*,-shop.logs/create,drop,dropDatabase,insert,rename,replace,update");
  }

  @Test
  void ofPrivateFieldsStaysAsItWas() {
    PrivateFields fields =
        new PrivateFields(
            List.of(
                new PrivateFields.Field("*", "email", PrivateFields.Treatment.MASK),
                new PrivateFields.Field("users", "card.*", PrivateFields.Treatment.HASH),
                new PrivateFields.Field("*", "secret", PrivateFields.Treatment.EXCLUDE)),
            "0123456789abcdef");
    MongoSourceOptions options =
        new MongoSourceOptions(
            "mongodb://h",
            new Scope("shop", List.of(), Set.of()),
            new Subset(new BsonDocument(), BsonDocument.parse("{pad: 0}")),
            EnumSet.allOf(Operation.class),
            FullDocument.LOOKUP,
            PreImage.OFF,
            0,
            fields);
    assertThat(options.scopeOf(CopyState.Edits.NONE))
        .isEqualTo("d0a729c8a4dbd1eb+9e0dc4ece49df319 shop/*");
  }
}
