package dev.millrace.targets.opensearch.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.table.RowKey;
import dev.millrace.targets.opensearch.client.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import tools.jackson.databind.node.ObjectNode;

/**
 * A document as an index has it: plain JSON without {@code _id}, and with the object {@code
 * _millrace}. Another program's document lacks that object. This is format 1.
 */
public record StoredDocument(Value source) {
  public static final String OWN = "_millrace";
  public static final String KEY = "key";
  public static final String VERSION = "version";
  public static final String LACKS = "lacks";
  public static final String HASH = "hash";
  public static final String BYTES = "bytes";
  static final String ID = "id";
  static final String MOVED = "moved";
  static final String VECTORS = "vectors";
  static final String POINTS = "points";

  /**
   * A larger document has its size in {@link #BYTES}, so that a reader can ask for fewer at once.
   */
  public static final int USUAL_BYTES = 8 << 10;

  /** Limits the fields that one document names in {@link #LACKS}. */
  static final int MAX_LACKS = 20;

  /** The mapping of Millrace's own fields. */
  public static ObjectNode ownFields() {
    ObjectNode keyword = Json.of("{'type': 'keyword'}");
    return Json.of(
        "{%s: {'dynamic': false, 'properties': {%s: %s, %s: %s, %s: %s, %s: %s}}}",
        OWN, KEY, keyword, VERSION, keyword, LACKS, keyword, BYTES, keyword);
  }

  /** The path of one of Millrace's own fields, for queries. */
  public static String path(String name) {
    return OWN + "." + name;
  }

  /** Who maps a new field of this object. For the parts of an id, it is always Millrace. */
  static Field.NewFields newFields(Field object, List<String> path) {
    return path.getFirst().equals(OWN) ? Field.NewFields.MILLRACE : object.newFields;
  }

  public Optional<String> own(String name) {
    return source.get(OWN).get(name).asText();
  }

  public List<String> missedFields() {
    return source.get(OWN).get(LACKS).items().stream().flatMap(it -> it.asText().stream()).toList();
  }

  /** Returns the plain JSON of the row that was written. */
  public byte[] restore(String key) {
    forEachPlace(MOVED, this::putBack);
    forEachPlace(VECTORS, this::encodeVector);
    forEachPlace(POINTS, this::restorePoint);
    Value.Fields document = new Value.Fields();
    Value id = new Value.Text(key);
    document
        .byName()
        .put(
            "_id",
            source.get(OWN) instanceof Value.Fields it ? it.byName().getOrDefault(ID, id) : id);
    if (source instanceof Value.Fields(Map<String, Value> fields)) {
      document.byName().putAll(fields);
    }
    document.byName().remove(OWN);
    if (source.get(OWN) instanceof Value.Fields it && it.byName().containsKey(OWN)) {
      document.byName().put(OWN, it.get(OWN));
    }
    return document.toJson();
  }

  private void forEachPlace(String ownField, BiConsumer<List<String>, Value> restore) {
    try {
      for (Value each :
          own(ownField).map(it -> Value.parse(it.getBytes(UTF_8)).items()).orElse(List.of())) {
        restore.accept(steps(each), each.items().getLast());
      }
    } catch (RuntimeException e) {
      // Another program has changed the document, so it rightly differs from the source's.
    }
  }

  private void putBack(List<String> steps, Value moved) {
    // The source's own field of this name must not replace Millrace's.
    put(steps.equals(List.of(OWN)) ? source.get(OWN) : source, steps, moved);
  }

  private void encodeVector(List<String> steps, Value headerAsText) {
    short header = Short.parseShort(headerAsText.asText().orElseThrow());
    // The index may leave a vector out of _source.
    if (parent(source, steps) instanceof Value.Fields object) {
      object
          .byName()
          .computeIfPresent(
              steps.getLast(), (name, numbers) -> new BsonVector(header, numbers.items()).toText());
    }
  }

  /** A point that another program has edited stays as it is, so that a comparison finds it. */
  private void restorePoint(List<String> steps, Value original) {
    if (parent(source, steps) instanceof Value.Fields object) {
      object
          .byName()
          .replace(steps.getLast(), MongoPoint.forServer(MongoPoint.allIn(original)), original);
    }
  }

  private static List<String> steps(Value entry) {
    return entry.items().getFirst().items().stream().map(it -> it.asText().orElseThrow()).toList();
  }

  private static Value parent(Value root, List<String> steps) {
    Value at = root;
    for (String step : steps.subList(0, steps.size() - 1)) {
      at = at instanceof Value.Items it ? it.all().get(Integer.parseInt(step)) : at.get(step);
    }
    return at;
  }

  private static void put(Value root, List<String> steps, Value value) {
    Value into = parent(root, steps);
    String step = steps.getLast();
    if (into instanceof Value.Fields it) {
      it.byName().putIfAbsent(step, value);
    } else if (into.items().get(Integer.parseInt(step)).equals(Value.Literal.NULL)) {
      into.items().set(Integer.parseInt(step), value);
    }
  }

  /** Stands for a document in an index that does not return it as it was sent. */
  public static String hash(byte[] json) {
    return RowKey.sha256(new String(Value.parse(json).toJson(), UTF_8)).substring(0, 32);
  }
}
