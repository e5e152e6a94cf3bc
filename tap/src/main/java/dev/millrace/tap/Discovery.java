package dev.millrace.tap;

import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.tap.read.Tables;
import dev.millrace.tap.read.Tables.Found;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Lists the collections that the user may read, in the catalog format of tap-mongodb. */
public final class Discovery {
  /** Marks a stream whose fields discovery has listed. Catalogs of tap-mongodb and 1.3 lack it. */
  static final String FIELDS_LISTED = "fields-listed";

  private static final JsonMapper MAPPER =
      JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

  /** Bounds the catalog, because some documents use data, such as ids, as field names. */
  private static final int MAX_FIELDS = 1_500;

  private static final int MAX_DEPTH = 20;

  private Discovery() {}

  /**
   * Returns the catalog as indented JSON. If streams are described, it lists field names, so that
   * orchestrators such as Meltano can select them. It lists no types, because a type in a catalog
   * counts as the user's declaration.
   */
  public static String catalog(Tables tables, TapConfig config, MeltanoSelection selection) {
    ObjectNode catalog = MAPPER.createObjectNode();
    ArrayNode streams = catalog.putArray("streams");
    // tap-mongodb also lists the collections that users have created in admin.
    Set<String> databases = new TreeSet<>(tables.databases(config.login()));
    databases.add("admin");
    for (String database : databases) {
      for (Found found : tables.collections(database)) {
        ObjectNode stream = streams.addObject();
        ObjectNode own = stream(stream, found);
        if (config.describing().listsFields()) {
          own.put(FIELDS_LISTED, true);
          String id = stream.path("tap_stream_id").asString();
          boolean isThorough =
              config.describing() == Describing.ALWAYS || selection.dependsOnFields(id);
          listFields(
              stream,
              each -> sample(tables, found.namespace(), isThorough, each),
              selection.namedFields(id));
        }
      }
    }
    return MAPPER.writeValueAsString(catalog);
  }

  private static void listFields(
      ObjectNode stream, Consumer<Consumer<BsonDocument>> sample, List<List<String>> named) {
    ObjectNode schema = stream.withObjectProperty("schema");
    ArrayNode metadata = stream.withArrayProperty("metadata");
    ArrayNode root = MAPPER.createArrayNode();
    // An empty collection needs the entry for unlisted fields too.
    fields(new BsonDocument(), root, schema, metadata);
    sample.accept(document -> fields(document, root, schema, metadata));
    List<ObjectNode> unseen = new ArrayList<>();
    named.forEach(names -> unseen.addAll(listNamed(names, schema, metadata)));
    fillEmptySchemas(schema);
    // Meltano then still warns of a name that no document has, which may be mistyped.
    unseen.stream().filter(it -> it.path("properties").isEmpty()).forEach(ObjectNode::removeAll);
  }

  /**
   * Lists a field and the objects around it, because Meltano excludes only listed fields. Returns
   * the schemas of those that were missing.
   */
  private static List<ObjectNode> listNamed(
      List<String> names, ObjectNode schema, ArrayNode metadata) {
    List<ObjectNode> added = new ArrayList<>();
    ArrayNode path = MAPPER.createArrayNode();
    ObjectNode object = schema;
    for (String name : names) {
      ObjectNode listed = propertiesOf(object, path, metadata);
      if (name.equals(FieldSelection.OTHERS)) {
        break;
      }
      if (!listed.has(name)) {
        added.add(listed.putObject(name));
        addEntry(path, name, metadata);
      }
      object = (ObjectNode) listed.get(name);
      path.add("properties").add(name);
    }
    return added;
  }

  /** Returns the listed fields of an object. The first call adds the entry for the others. */
  private static ObjectNode propertiesOf(ObjectNode schema, ArrayNode path, ArrayNode metadata) {
    if (!schema.has("properties")) {
      addEntry(path, FieldSelection.OTHERS, metadata);
    }
    return schema.withObjectProperty("properties");
  }

  /** Retries, because a job may drop or replace any collection, also one that nobody selects. */
  private static void sample(
      Tables tables, Namespace collection, boolean isThorough, Consumer<BsonDocument> each) {
    try {
      new TapRetries(false, new CountDownLatch(1), System::nanoTime)
          .answer(() -> {
            if (isThorough) {
              tables.sample(collection, each);
            } else {
              tables.first(collection, each);
            }
            return collection;
          });
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Failure.fatal("MR-TAP-STOPPED", "the discovery was interrupted", e);
    }
  }

  /** Returns a stream's schema with only what the user has added to the listed names. */
  static JsonNode withoutListedFields(JsonNode schema) {
    JsonNode declared = schema.deepCopy();
    removeListed(declared);
    return declared;
  }

  private static void removeListed(JsonNode schema) {
    if (schema.path("properties") instanceof ObjectNode fields) {
      fields.valueStream().filter(it -> it.size() == 1).forEach(Discovery::removeListed);
      fields.removeIf(it -> it.isObject() && it.isEmpty());
      if (fields.isEmpty()) {
        ((ObjectNode) schema).remove("properties");
      }
    }
  }

  /** Meltano warns that a selected or excluded field was not found, if its schema is empty. */
  private static void fillEmptySchemas(JsonNode schema) {
    schema.withObjectProperty("properties").values().forEach(Discovery::fillEmptySchemas);
  }

  /** Returns the stream's own metadata. */
  private static ObjectNode stream(ObjectNode stream, Found found) {
    String collection = found.namespace().collection();
    stream.put("table_name", collection);
    stream.put("stream", collection);
    ObjectNode entry = stream.putArray("metadata").addObject();
    entry.putArray("breadcrumb");
    ObjectNode metadata = entry.putObject("metadata");
    metadata.putArray("table-key-properties").add("_id");
    metadata.put("database-name", found.namespace().database());
    if (found.documents() >= 0) {
      metadata.put("row-count", found.documents());
    }
    metadata.put("is-view", false);
    found.indexed().forEach(it -> metadata.withArrayProperty("valid-replication-keys").add(it));
    stream.put("tap_stream_id", found.namespace().database() + "-" + collection);
    stream.putObject("schema").put("type", "object");
    return metadata;
  }

  /** Adds the fields of an object, or of the objects in an array, that are not listed yet. */
  private static void fields(
      BsonValue value, ArrayNode path, ObjectNode schema, ArrayNode metadata) {
    if (value.isArray()) {
      value.asArray().forEach(element -> fields(element, path, schema, metadata));
    } else if (value.isDocument() && path.size() / 2 < MAX_DEPTH) {
      ObjectNode listed = propertiesOf(schema, path, metadata);
      for (String name : value.asDocument().keySet()) {
        // A nested object gets a fifth of the limit, and all objects together twice the limit.
        int used =
            path.isEmpty() ? listed.size() : Math.max(5 * listed.size(), metadata.size() / 2);
        if (!listed.has(name) && used < MAX_FIELDS) {
          listed.putObject(name);
          addEntry(path, name, metadata);
        }
        if (listed.get(name) instanceof ObjectNode own) {
          ArrayNode inner = path.deepCopy().add("properties").add(name);
          fields(value.asDocument().get(name), inner, own, metadata);
        }
      }
    }
  }

  private static void addEntry(ArrayNode path, String name, ArrayNode metadata) {
    ObjectNode entry = metadata.addObject();
    entry.putArray("breadcrumb").addAll(path).add("properties").add(name);
    boolean isKey = path.isEmpty() && name.equals("_id");
    entry.putObject("metadata").put("inclusion", isKey ? "automatic" : "available");
  }
}
