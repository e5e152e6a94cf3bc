package dev.millrace.tap;

import dev.millrace.source.Tables;
import dev.millrace.source.Tables.Found;
import java.util.List;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Lists the collections that the user may read, in the catalog format of tap-mongodb. */
public final class Discovery {
  private static final JsonMapper MAPPER =
      JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

  private Discovery() {}

  /**
   * Returns the catalog as indented JSON. With {@code describe_all_fields} it lists field names, so
   * that orchestrators such as Meltano can select them. It lists no types, because a type in a
   * catalog counts as the user's declaration.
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
