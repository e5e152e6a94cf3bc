package dev.millrace.targets.nats.message;

import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.bson.BsonDocument;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A message that was read back from the stream.
 *
 * @param headers by their names in lower case
 */
public record StoredMessage(
    long sequence, String subject, Map<String, String> headers, String body) {
  /** Parses the {@code message} field of a reply to {@code STREAM.MSG.GET}. */
  public static StoredMessage of(BsonDocument message) {
    Map<String, String> headers = new HashMap<>();
    for (String line : decoded(message, "hdrs").lines().toList()) {
      int colon = line.indexOf(':');
      if (colon > 0) {
        headers.put(key(line.substring(0, colon)), line.substring(colon + 1).strip());
      }
    }
    return new StoredMessage(
        message.getNumber("seq").longValue(),
        message.getString("subject", LastMessage.NOTHING).getValue(),
        headers,
        decoded(message, "data"));
  }

  public Optional<String> header(String name) {
    return Optional.ofNullable(headers.get(key(name)));
  }

  /** Returns the collection that the body names; empty if it names none. */
  public Optional<Namespace> namespace() {
    JsonNode ns = json().path("ns");
    return ns.path("db").isString() && ns.path("coll").isString()
        ? Optional.of(new Namespace(ns.path("db").asString(), ns.path("coll").asString()))
        : Optional.empty();
  }

  /** Returns the operation if the message is the change of a document. */
  public Optional<Operation> operation() {
    return Operation.named(json().path("operationType").asString(""))
        .filter(Operation::isOnDocument);
  }

  /** Whether the message is an update without its document. */
  public boolean isPatch() {
    JsonNode event = json();
    return event.path("updateDescription").isObject() && !event.path("fullDocument").isObject();
  }

  private JsonNode json() {
    try {
      return JsonMapper.shared().readTree(body);
    } catch (JacksonException notJson) {
      return JsonMapper.shared().missingNode();
    }
  }

  boolean has(String header) {
    return headers.containsKey(key(header));
  }

  public OptionalLong number(String header) {
    try {
      return header(header).stream().mapToLong(Long::parseLong).findAny();
    } catch (NumberFormatException e) {
      return OptionalLong.empty();
    }
  }

  /**
   * Returns this message's stream sequence minus its index in the atomic batch. That equals the
   * stream's last sequence before the batch, unless the server left out earlier messages of the
   * batch: then it is lower.
   */
  public long impliedBatchStart() {
    return sequence - number(MessageHeader.BATCH_SEQUENCE).orElse(1);
  }

  /** Whether this message ends an atomic batch in which the server left out earlier messages. */
  boolean endsBatchWithGap() {
    return has(MessageHeader.BATCH_SEQUENCE)
        && impliedBatchStart() < number(MessageHeader.BATCH_AFTER).orElse(Long.MIN_VALUE);
  }

  private static String key(String header) {
    return header.toLowerCase(Locale.ROOT);
  }

  private static String decoded(BsonDocument message, String field) {
    String base64 = message.getString(field, LastMessage.NOTHING).getValue();
    return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
  }
}
