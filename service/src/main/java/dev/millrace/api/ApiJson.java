package dev.millrace.api;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import dev.millrace.model.Failure;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.cfg.MutableConfigOverride;
import tools.jackson.databind.json.JsonMapper;

/**
 * Converts between JSON and the Java records of this package, which are the bodies of the HTTP API.
 * Components appear in their order, in snake case. An empty {@code Optional} is null, unless an
 * annotation omits it.
 */
public final class ApiJson {
  /**
   * The mapper for requests and responses. Client and server may run different versions of
   * Millrace, so it ignores unknown fields, and reads a missing field as empty, 0 or false. A
   * missing nested object has no such default, so declare it as an {@code Optional} if it can be
   * absent.
   */
  public static final JsonMapper MAPPER =
      JsonMapper.builder()
          .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .withConfigOverride(String.class, ApiJson::emptyIfMissing)
          .withConfigOverride(List.class, ApiJson::emptyIfMissing)
          .build();

  private ApiJson() {}

  /**
   * Converts the response of a running Millrace process to a record. Fails if a field's JSON type
   * does not fit the record.
   */
  public static <T> T read(JsonNode answer, Class<T> type) {
    try {
      return MAPPER.treeToValue(answer, type);
    } catch (JacksonException e) {
      throw Failure.fatal(
          "MR-REQUEST",
          "this version cannot read the instance's answer: use the instance's version of Millrace");
    }
  }

  /** The names of a record's components in JSON. */
  public static List<String> keys(Class<?> type) {
    return Stream.of(type.getRecordComponents())
        .map(it -> it.getName().replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT))
        .toList();
  }

  private static void emptyIfMissing(MutableConfigOverride type) {
    type.setNullHandling(JsonSetter.Value.forValueNulls(Nulls.AS_EMPTY));
  }
}
