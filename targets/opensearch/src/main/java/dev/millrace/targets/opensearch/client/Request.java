package dev.millrace.targets.opensearch.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * @param path with its query, encoded
 * @param body empty for none
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Request(String method, String path, byte[] body) {
  private static final Pattern OF_DEFINITIONS =
      Pattern.compile("(/_aliases|/[^_/][^/?]*(/_alias|/_mapping)?)(\\?.*)?");

  public static Request of(String method, String path) {
    return new Request(method, path, new byte[0]);
  }

  public static Request of(String method, String path, JsonNode body) {
    return new Request(method, path, Json.MAPPER.writeValueAsBytes(body));
  }

  Quoting quoting() {
    if (path.contains("/_bulk") || path.contains("/_doc/")) {
      return Quoting.SENT_DOCUMENTS;
    }
    return OF_DEFINITIONS.matcher(path).matches() ? Quoting.NOTHING : Quoting.STORED_VALUES;
  }

  /** Encodes a name as one step of a path, with its slash. */
  public static String step(String name) {
    return "/" + URLEncoder.encode(name, UTF_8);
  }
}
