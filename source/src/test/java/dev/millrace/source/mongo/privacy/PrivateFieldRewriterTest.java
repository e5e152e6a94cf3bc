package dev.millrace.source.mongo.privacy;

import static dev.millrace.source.PrivateFields.Treatment.EXCLUDE;
import static dev.millrace.source.PrivateFields.Treatment.HASH;
import static dev.millrace.source.PrivateFields.Treatment.MASK;
import static dev.millrace.source.mongo.Reading.doc;
import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.PrivateFields.Treatment;
import dev.millrace.testing.RandomBson;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Random documents and paths against an implementation on objects that is easy to check. */
class PrivateFieldRewriterTest {
  private static final int ROUNDS = 5_000;
  private static final Namespace USERS = new Namespace("shop", "users");
  private static final String KEY = "a key of the tests";

  private static PrivateFieldRewriter rewriter(Field... fields) {
    return new PrivateFieldRewriter(new PrivateFields(List.of(fields), KEY), false);
  }

  private static Field field(String path, Treatment treatment) {
    return new Field("*", path, treatment);
  }

  private static BsonDocument rewritten(PrivateFieldRewriter rewriter, BsonDocument document) {
    return rewriter.document(USERS, RawValue.of(document)).toDocument();
  }

  private static String hash(String text) {
    return new KeyedHash(KEY).of(text);
  }

  @Test
  void masksHashesAndRemovesFieldsInDocumentsAndArrays() {
    PrivateFieldRewriter rewriter =
        rewriter(
            field("email", MASK),
            field("address.*", MASK),
            field("customer", HASH),
            field("items.card.number", EXCLUDE),
            field("items.buyer", HASH));
    assertThat(
            rewritten(
                rewriter,
                doc(
                    "{_id: 1, email: ['a@b'], address: {city: 'x', at: {n: 1}}, customer: {id: 7, no: null},"
                        + " items: [{card: {number: 1, type: 'v'}, buyer: 'bob'}, 3], n: 1}")))
        .isEqualTo(
            doc(
                "{_id: 1, email: '***', address: {city: '***', at: '***'}, customer: {id: '%s', no: null}, items: [{card: {type: 'v'}, buyer: '%s'}, 3], n: 1}"
                    .formatted(hash("7"), hash("bob"))));
  }

  @Test
  void hashesNumbersAsMongoComparesThemAndOtherTypesApart() {
    PrivateFieldRewriter rewriter = rewriter(field("v", HASH));
    List<BsonValue> hashes = new ArrayList<>();
    for (String value :
        List.of("1", "{$numberLong: '1'}", "1.0", "{$numberDecimal: '1.00'}", "'1'", "true")) {
      hashes.add(rewritten(rewriter, doc("{v: %s}".formatted(value))).get("v"));
    }
    assertThat(hashes.subList(0, 4)).containsOnly(hashes.getFirst());
    assertThat(hashes.subList(3, 6)).doesNotHaveDuplicates();
    assertThat(hashes).allMatch(hash -> hash.asString().getValue().matches("[0-9a-f]{64}"));
  }

  /** People compute it to find somebody's rows: {@code openssl dgst -sha256 -hmac KEY}. */
  @Test
  void theHashOfATextIsItsHmac() {
    assertThat(new KeyedHash("key").of("The quick brown fox jumps over the lazy dog"))
        .isEqualTo("f7bc83f430538424b13298e6aa6fb143ef4d59a14946175997479dbc2d1a3cd8");
  }

  @Test
  void hashesDependOnTheKeyAndNotOnTheCollection() {
    PrivateFields fields = new PrivateFields(List.of(field("v", HASH)), KEY);
    PrivateFields other = new PrivateFields(List.of(field("v", HASH)), KEY + "!");
    RawValue document = RawValue.of(doc("{v: 'bob'}"));
    BsonDocument hashed =
        new PrivateFieldRewriter(fields, false).document(USERS, document).toDocument();
    assertThat(
            new PrivateFieldRewriter(fields, true)
                .document(new Namespace("other", "orders"), document)
                .toDocument())
        .isEqualTo(hashed);
    assertThat(new PrivateFieldRewriter(other, false).document(USERS, document).toDocument())
        .isNotEqualTo(hashed);
  }

  @Test
  void leavesOtherCollectionsAsTheyAre() {
    PrivateFieldRewriter one = rewriter(new Field("user*", "v", MASK));
    RawValue document = RawValue.of(doc("{v: 1}"));
    assertThat(one.document(USERS, document).toDocument()).isEqualTo(doc("{v: '***'}"));
    assertThat(one.document(new Namespace("shop", "orders"), document)).isSameAs(document);
    PrivateFieldRewriter deployment =
        new PrivateFieldRewriter(
            new PrivateFields(List.of(new Field("shop.users", "v", MASK)), ""), true);
    assertThat(deployment.document(USERS, document).toDocument()).isEqualTo(doc("{v: '***'}"));
    assertThat(deployment.document(new Namespace("x", "users"), document)).isSameAs(document);
  }

  @Test
  void changesEveryPartOfAnEvent() {
    PrivateFieldRewriter rewriter =
        rewriter(field("a", MASK), field("b", EXCLUDE), field("c", HASH), field("tags.*", MASK));
    BsonDocument event =
        doc(
            """
            {_id: {_data: '82'}, operationType: 'update', ns: {db: 'shop', coll: 'users'},
             documentKey: {'a.zip': 1, b: 2, _id: 3, 'a.city': 'x'},
             updateDescription: {
               updatedFields: {'a.x': 1, 'a.0.y': 2, 'b.x': 3, 'c.k': 4, 'tags.7': 5, n: {a: 6}},
               removedFields: ['a.z', 'a', 'b', 'b.z', 'c.z', 'n'],
               truncatedArrays: [{field: 'a', newSize: 1}, {field: 'c', newSize: 2}, {field: 'b.x', newSize: 2}],
               disambiguatedPaths: {'a.0.y': ['a', '0', 'y'], 'c.0': ['c', '0']}},
             fullDocument: {_id: 3, a: 1, b: 2}, fullDocumentBeforeChange: {_id: 3, a: 4, b: 5}}
            """);
    assertThat(rewriter.event(USERS, RawValue.of(event)).toDocument())
        .isEqualTo(
            doc(
                """
                {_id: {_data: '82'}, operationType: 'update', ns: {db: 'shop', coll: 'users'},
                 documentKey: {a: '***', _id: 3},
                 updateDescription: {
                   updatedFields: {a: '***', 'c.k': '%s', 'tags.7': '***', n: {a: 6}},
                   removedFields: ['a', 'c.z', 'n'],
                   truncatedArrays: [{field: 'c', newSize: 2}],
                   disambiguatedPaths: {'c.0': ['c', '0']}},
                 fullDocument: {_id: 3, a: '***'}, fullDocumentBeforeChange: {_id: 3, a: '***'}}
                """
                    .formatted(hash("4"))));
  }

  /** Drivers of old wrote such, and the server keeps it. */
  @Test
  void readsOldBinaryDataWithAWrongLength() {
    RawValue document =
        RawValue.of(doc("{v: {$binary: {base64: 'AQIDBA==', subType: '02'}}, w: 1}"));
    document.bytes()[document.offset() + 4 + 3 + 5]++;
    assertThat(rewriter(field("v", MASK)).document(USERS, document).toDocument())
        .isEqualTo(doc("{v: '***', w: 1}"));
    assertThat(
            rewriter(field("v", HASH))
                .document(USERS, document)
                .toDocument()
                .getString("v")
                .getValue())
        .hasSize(64);
  }

  @Test
  void equalsTheReferenceForRandomDocumentsAndPaths() {
    for (int seed = 0; seed < ROUNDS; seed++) {
      RandomDocuments random = new RandomDocuments(seed);
      List<Field> fields = random.fields();
      BsonDocument document = random.document(0);
      assertThat(rewritten(rewriter(fields.toArray(Field[]::new)), document))
          .as("seed %d: %s in %s", seed, fields, document)
          .isEqualTo(reference(fields, List.of(), document));
    }
  }

  /** Otherwise a target that applies updates would differ from one that gets documents. */
  @Test
  void anUpdateMakesOfARewrittenDocumentTheRewrittenNewOne() {
    for (int seed = 0; seed < ROUNDS; seed++) {
      RandomDocuments random = new RandomDocuments(seed);
      PrivateFieldRewriter rewriter = rewriter(random.fields().toArray(Field[]::new));
      BsonDocument before = random.document(0);
      BsonDocument description = random.update(before);
      BsonDocument after = before.clone();
      apply(description, after);
      RawValue event = RawValue.of(new BsonDocument("updateDescription", description));
      BsonDocument target = rewritten(rewriter, before);
      apply(rewriter.event(USERS, event).toDocument().getDocument("updateDescription"), target);
      assertThat(target)
          .as("seed %d: %s of %s", seed, description, before)
          .isEqualTo(rewritten(rewriter, after));
    }
  }

  private static BsonValue reference(List<Field> fields, List<String> path, BsonValue value) {
    if (value.isDocument()) {
      BsonDocument left = new BsonDocument();
      value
          .asDocument()
          .forEach((name, each) -> {
            BsonValue made = referenceOf(fields, with(path, name), each);
            if (made != null) {
              left.append(name, made);
            }
          });
      return left;
    }
    BsonArray left = new BsonArray();
    for (int i = 0; i < value.asArray().size(); i++) {
      BsonValue made = referenceOf(fields, with(path, Integer.toString(i)), value.asArray().get(i));
      if (made != null) {
        left.add(made);
      }
    }
    return left;
  }

  /** Null for a field that is removed. */
  private static @Nullable BsonValue referenceOf(
      List<Field> fields, List<String> path, BsonValue value) {
    Treatment treatment =
        fields.stream()
            .filter(field -> isIn(field.names(), path))
            .map(Field::treatment)
            .findFirst()
            .orElse(null);
    if (treatment == EXCLUDE) {
      return null;
    }
    if (treatment == MASK) {
      return new BsonString("***");
    }
    if (value.isDocument() || value.isArray()) {
      return reference(fields, path, value);
    }
    return treatment == HASH && !value.isNull() && !value.getBsonType().name().equals("UNDEFINED")
        ? new BsonString(hash(CanonicalKey.of(value)))
        : value;
  }

  private static List<String> with(List<String> path, String name) {
    List<String> longer = new ArrayList<>(path);
    longer.addAll(List.of(name.split("\\.")));
    return longer;
  }

  /** Whether a path is that of the field, or inside it. */
  private static boolean isIn(List<String> field, List<String> path) {
    if (field.isEmpty() || path.isEmpty()) {
      return field.isEmpty();
    }
    List<String> rest = path.subList(1, path.size());
    if (field.getFirst().equals("*") || field.getFirst().equals(path.getFirst())) {
      return isIn(field.subList(1, field.size()), rest);
    }
    return path.getFirst().matches("\\d+") && isIn(field, rest);
  }

  /** As the server applies what {@code updateDescription} says. */
  private static void apply(BsonDocument description, BsonDocument document) {
    description
        .getArray("truncatedArrays")
        .forEach(each -> {
          BsonArray array =
              parent(document, each.asDocument().getString("field").getValue() + ".0").asArray();
          int size = each.asDocument().getInt32("newSize").getValue();
          while (array.size() > size) {
            array.removeLast();
          }
        });
    description
        .getArray("removedFields")
        .forEach(path -> {
          BsonValue parent = parent(document, path.asString().getValue());
          parent.asDocument().remove(last(path.asString().getValue()));
        });
    description
        .getDocument("updatedFields")
        .forEach((path, value) -> {
          BsonValue parent = parent(document, path);
          if (parent.isArray()) {
            parent.asArray().set(Integer.parseInt(last(path)), value);
          } else {
            parent.asDocument().put(last(path), value);
          }
        });
  }

  private static String last(String path) {
    return path.substring(path.lastIndexOf('.') + 1);
  }

  private static BsonValue parent(BsonDocument document, String path) {
    BsonValue at = document;
    String[] names = path.split("\\.");
    for (int i = 0; i < names.length - 1; i++) {
      at = child(at, names[i]);
    }
    return at;
  }

  private static BsonValue child(BsonValue parent, String name) {
    return parent.isArray()
        ? parent.asArray().get(Integer.parseInt(name))
        : Objects.requireNonNull(parent.asDocument().get(name));
  }

  /** Few names, so that paths meet fields, and values of every type. */
  private static final class RandomDocuments {
    private static final List<String> NAMES = List.of("a", "b", "c", "ab", "0", "12");

    private final Random random;
    private final RandomBson values;

    RandomDocuments(long seed) {
      random = new Random(seed);
      values = new RandomBson(seed);
    }

    List<Field> fields() {
      List<Field> fields = new ArrayList<>();
      for (int i = random.nextInt(5); i >= 0; i--) {
        StringBuilder path = new StringBuilder(NAMES.get(random.nextInt(4)));
        while (random.nextInt(2) == 0) {
          path.append('.').append(NAMES.get(random.nextInt(4)));
        }
        path.append(random.nextInt(5) == 0 ? ".*" : "");
        Field next = field(path.toString(), List.of(MASK, HASH, EXCLUDE).get(random.nextInt(3)));
        if (fields.stream().noneMatch(next::overlaps)) {
          fields.add(next);
        }
      }
      return fields;
    }

    BsonDocument document(int depth) {
      BsonDocument document = new BsonDocument();
      for (int i = random.nextInt(6); i > 0; i--) {
        document.put(NAMES.get(random.nextInt(NAMES.size())), value(depth + 1));
      }
      return document;
    }

    private BsonValue value(int depth) {
      int kind = depth > 5 ? 9 : random.nextInt(10);
      if (kind < 4) {
        return document(depth);
      }
      if (kind < 6) {
        BsonArray array = new BsonArray();
        for (int i = random.nextInt(4); i > 0; i--) {
          array.add(value(depth + 1));
        }
        return array;
      }
      BsonValue value = values.value(9);
      return value.isDocument() || value.isArray() ? new BsonInt32(kind) : value;
    }

    /** What the server would say of one update of something in the document. */
    BsonDocument update(BsonDocument document) {
      BsonDocument updated = new BsonDocument();
      BsonArray removed = new BsonArray();
      BsonArray truncated = new BsonArray();
      String path = "";
      BsonValue at = document;
      while (true) {
        int size = at.isArray() ? at.asArray().size() : at.asDocument().size();
        if (size == 0) {
          if (at.isDocument()) {
            updated.append(path + "b", value(3));
          }
          break;
        }
        int chosen = random.nextInt(size);
        String name =
            at.isArray()
                ? Integer.toString(chosen)
                : List.copyOf(at.asDocument().keySet()).get(chosen);
        BsonValue next = child(at, name);
        if ((next.isDocument() || next.isArray()) && random.nextInt(4) > 0) {
          at = next;
          path += name + ".";
        } else if (at.isArray() && random.nextBoolean()) {
          truncated.add(
              new BsonDocument("field", new BsonString(path.substring(0, path.length() - 1)))
                  .append("newSize", new BsonInt32(chosen)));
          break;
        } else if (at.isDocument() && random.nextInt(3) == 0) {
          removed.add(new BsonString(path + name));
          break;
        } else {
          updated.append(path + name, value(3));
          break;
        }
      }
      return new BsonDocument("updatedFields", updated)
          .append("removedFields", removed)
          .append("truncatedArrays", truncated);
    }
  }
}
