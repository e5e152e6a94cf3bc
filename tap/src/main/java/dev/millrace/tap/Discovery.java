package dev.millrace.tap;

import dev.millrace.source.Tables;
import dev.millrace.source.Tables.Found;
import java.util.List;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The catalog of what the user may read, as tap-mongodb makes it. */
public final class Discovery {
  private static final JsonMapper MAPPER =
      JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

  private Discovery() {}

  /**
   * Asks for it.
   *
   * @param config has the database of the login, and whether fields are described: then the catalog
   *     has their names, by which orchestrators such as Meltano select them. It has no types, for
   *     they are those that a person declares
   * @return JSON, in lines
   */
  public static String catalog(Tables tables, TapConfig config) {
    ObjectNode catalog = MAPPER.createObjectNode();
    ArrayNode streams = catalog.putArray("streams");
    for (String database : tables.databases(config.login())) {
      for (Found found : tables.collections(database)) {
        ObjectNode stream = streams.addObject();
        stream(stream, found);
        if (config.everyField()) {
          fields(stream, tables.fields(found.namespace()));
        }
      }
    }
    return MAPPER.writeValueAsString(catalog);
  }

  private static void stream(ObjectNode stream, Found found) {
    String collection = found.namespace().collection();
    stream.put("table_name", collection);
    stream.put("stream", collection);
    ObjectNode entry = stream.putArray("metadata").addObject();
    entry.putArray("breadcrumb");
    ObjectNode metadata = entry.putObject("metadata");
    metadata.putArray("table-key-properties").add("_id");
    metadata.put("database-name", found.namespace().database());
    metadata.put("row-count", found.documents());
    metadata.put("is-view", false);
    ArrayNode keys = metadata.putArray("valid-replication-keys");
    found.indexed().forEach(keys::add);
    stream.put("tap_stream_id", found.namespace().database() + "-" + collection);
    stream.putObject("schema").put("type", "object");
  }

  private static void fields(ObjectNode stream, List<String> names) {
    ObjectNode properties = stream.withObjectProperty("schema").putObject("properties");
    ArrayNode metadata = stream.withArrayProperty("metadata");
    for (String name : names) {
      properties.putObject(name);
      ObjectNode entry = metadata.addObject();
      entry.putArray("breadcrumb").add("properties").add(name);
      entry.putObject("metadata").put("inclusion", name.equals("_id") ? "automatic" : "available");
    }
  }
}
