package dev.millrace.http;

import dev.millrace.config.CollectionNames;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The JSON of a request, judged as strictly as a configuration: what is not known is a fault. */
final class RequestBody {
  static final String FAULT = "MR-REQUEST";
  private static final int MOST_MESSAGE_CHARACTERS = 400;

  /** MongoDB stores no deeper document. */
  private static final int MOST_LEVELS = 200;

  private static final JsonMapper MAPPER =
      JsonMapper.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

  private final JsonNode body;
  private final boolean deployment;

  /**
   * @param text nothing at all is as an empty object
   * @param known the keys that there may be
   * @param deployment whether names have to say their database
   */
  RequestBody(String text, Set<String> known, boolean deployment) {
    this.body = parse(text);
    this.deployment = deployment;
    for (String key : body.propertyNames()) {
      if (!known.contains(key)) {
        throw fault("found unknown key " + key + "; expected " + String.join(" or ", known));
      }
    }
  }

  private static JsonNode parse(String text) {
    try {
      JsonNode body = MAPPER.readTree(text.isBlank() ? "{}" : text);
      if (body.isObject()) {
        return body;
      }
    } catch (StreamConstraintsException e) {
      throw fault("the request body is nested too deeply, or has too long a key or number");
    } catch (JacksonException e) {
      throw fault("the request body is not valid JSON");
    }
    throw fault("the request body is not a JSON object");
  }

  boolean has(String key) {
    return body.has(key);
  }

  /**
   * The names under a key; none where it is absent.
   *
   * @param patterns whether those may be among them
   */
  List<String> names(String key, boolean patterns) {
    JsonNode list = body.path(key);
    if (list.isMissingNode()) {
      return List.of();
    }
    if (!list.isArray()) {
      throw fault(key + ": expected a list of collection names");
    }
    List<String> names = new ArrayList<>();
    for (JsonNode element : list.values()) {
      String name = element.isString() ? element.asString().strip() : "";
      if (!CollectionNames.isSound(name, deployment)) {
        throw fault(
            "%s: found %s; expected %s"
                .formatted(
                    key,
                    element,
                    deployment ? "names as database.collection" : "collection names without $"));
      }
      if (!patterns && NamePattern.isPattern(name)) {
        throw fault(
            "%s: found %s; expected complete names (patterns with * are possible only in add)"
                .formatted(key, element));
      }
      names.add(name);
    }
    return names;
  }

  /** The text under a key; empty where it is absent. */
  Optional<String> text(String key) {
    JsonNode text = body.path(key);
    if (!text.isMissingNode() && !text.isString()) {
      throw fault("%s: found %s; expected a string".formatted(key, text));
    }
    return Optional.of(text).filter(JsonNode::isString).map(JsonNode::asString);
  }

  /** What is under a key where a number is expected, to be read. */
  String number(String key) {
    return body.path(key).toString();
  }

  /** False if the key is absent. Any value but true and false is an error. */
  boolean flag(String key) {
    if (has(key) && !body.path(key).isBoolean()) {
      throw fault("%s: found %s; expected true or false".formatted(key, body.path(key)));
    }
    return isTrue(key);
  }

  boolean isTrue(String key) {
    return body.path(key).asBoolean(false);
  }

  /** The one collection under a key, always with its database. */
  Namespace namespace(String key) {
    JsonNode name = body.path(key);
    if (!name.isString() || !CollectionNames.isSound(name.asString(), true)) {
      throw fault(
          "%s: found %s; expected one collection name as database.collection".formatted(key, name));
    }
    return Namespace.parse(name.asString());
  }

  /** The {@code _id}s under a key, each in a text of canonical Extended JSON; one at least. */
  List<BsonValue> ids(String key) {
    JsonNode list = body.path(key);
    if (!list.isArray() || list.isEmpty()) {
      throw fault(
          key + ": expected a list of strings, each in Extended JSON, such as {\"_id\": 7}");
    }
    List<BsonValue> ids = new ArrayList<>();
    for (JsonNode element : list.values()) {
      ids.add(id(key, element));
    }
    return ids;
  }

  private static BsonValue id(String key, JsonNode element) {
    try {
      BsonDocument document = BsonDocument.parse(element.asString(""));
      BsonValue id = document.get("_id");
      if (element.isString() && id != null && document.size() == 1 && fits(id, MOST_LEVELS)) {
        return id;
      }
    } catch (RuntimeException | StackOverflowError e) {
      // The driver has an exception for each way in which it is none, and no limit for nesting.
    }
    throw fault(
        "%s: found %s; expected a string in Extended JSON, such as {\"_id\": 7}"
            .formatted(key, element));
  }

  private static boolean fits(BsonValue value, int levels) {
    Collection<BsonValue> inner =
        value.isDocument()
            ? value.asDocument().values()
            : value.isArray() ? value.asArray() : List.of();
    return levels > 0 && inner.stream().allMatch(each -> fits(each, levels - 1));
  }

  /** Shortens the middle of a long sentence, which is where it quotes the request. */
  static MillraceException fault(String sentence) {
    int half = MOST_MESSAGE_CHARACTERS / 2;
    return Failure.fatal(
        FAULT,
        sentence.length() <= MOST_MESSAGE_CHARACTERS
            ? sentence
            : sentence.substring(0, half) + "…" + sentence.substring(sentence.length() - half));
  }
}
