package dev.millrace.targets.opensearch.client;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** The answer to a request, from the server or from a gateway before it. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Reply(int status, byte[] body) {
  /** The body, or a missing node if it is no JSON. */
  public JsonNode json() {
    try {
      return Json.MAPPER.readTree(body);
    } catch (JacksonException e) {
      return Json.MAPPER.missingNode();
    }
  }

  /** A page of another server is an error too, whatever its status. */
  public Optional<ServerError> error() {
    return status < 300 && body.length > 0 && body[0] == '{'
        ? Optional.empty()
        : Optional.of(errorWith(isThrottledByAmazon() ? 429 : status));
  }

  /** Gateways give only a text, and so do the servers for a path that they do not know. */
  private ServerError errorWith(int meantStatus) {
    JsonNode json = json();
    return json.path("error").isObject()
        ? new ServerError(meantStatus, json.path("error"))
        : ServerError.ofText(
            meantStatus,
            Stream.of("error", "message", "Message")
                .flatMap(it -> json.path(it).stringValueOpt().stream())
                .findFirst()
                .orElse(""));
  }

  /**
   * Amazon OpenSearch Service throttles with status 403 as well as 429. Only the text tells that
   * from a refused login, as its guide to troubleshooting describes under "Request throttling".
   */
  private boolean isThrottledByAmazon() {
    return status == 403
        && !json().path("error").has("type")
        && new String(body, StandardCharsets.UTF_8).contains("Request throttled");
  }
}
