package dev.millrace.targets.iceberg.table;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.millrace.model.Failure;
import dev.millrace.model.Format;
import dev.millrace.model.MillraceException;

/** Stores records as JSON. The names of their components are part of the stored format. */
public final class StoredJson {
  private static final ObjectMapper MAPPER =
      new ObjectMapper(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
                  .build())
          .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  private StoredJson() {}

  public static String write(Object value) {
    ObjectNode json = MAPPER.valueToTree(value);
    return json.put("format", Format.FIRST).toString();
  }

  public static <T> T read(String text, Class<T> type, String table) {
    try {
      JsonNode json = MAPPER.readTree(text);
      Format.demand("table " + table, json.path("format").asInt(), Format.FIRST);
      return MAPPER.treeToValue(json, type);
    } catch (JsonProcessingException e) {
      throw unreadable(table);
    }
  }

  public static MillraceException unreadable(String table) {
    return Failure.fatal(
        "MR-STATE-UNREADABLE",
        "another program changed what Millrace stored in table %s. Restore the table, or drop it for a new snapshot"
            .formatted(table));
  }
}
