package dev.millrace.config;

import dev.millrace.settings.CoreSchema;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.bson.BsonDouble;
import org.bson.BsonNumber;
import org.bson.BsonValue;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * A scalar that YAML reads as a null, a Boolean or a number. Settings parse its text as it is
 * written, because a password or a collection may be {@code True}, {@code 007} or {@code NULL}.
 * Only a query, where any type can be meant, takes its value.
 */
final class YamlScalar extends StringNode {
  private static final long serialVersionUID = 1L;
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final String TAG = "tag:yaml.org,2002:";
  private static final Pattern NUMERAL = Pattern.compile("[-+]?[0-9]");

  /** The keys of queries and of Extended JSON whose value is always text. */
  private static final Set<String> TAKE_TEXT =
      Set.of(
          "$regex",
          "$options",
          "$comment",
          "$regularExpression",
          "$oid",
          "$uuid",
          "$binary",
          "$symbol",
          "$ref",
          "$db",
          "$numberInt",
          "$numberLong",
          "$numberDouble",
          "$numberDecimal");

  private final transient BsonValue value;

  private YamlScalar(String written, BsonValue value) {
    super(written);
    this.value = value;
  }

  static JsonNode of(ScalarNode scalar) {
    String written = scalar.getValue();
    JsonNode text = StringNode.valueOf(written);
    BsonValue value = CoreSchema.resolve(written);
    // A node is "resolved" if the file gives it no tag.
    String tag = !scalar.isResolved() ? scalar.getTag().getValue() : scalar.isPlain() ? "?" : "!";
    return switch (tag) {
      case "?" -> {
        if (written.isEmpty() || written.equals("null")) {
          yield NODES.nullNode();
        }
        yield value.isString() ? text : new YamlScalar(written, value);
      }
      case TAG + "null" -> NODES.nullNode();
      case TAG + "bool" -> {
        BsonValue truth = CoreSchema.resolve(written.toLowerCase(Locale.ROOT));
        yield truth.isBoolean() ? new YamlScalar(written, truth) : text;
      }
      // A word stays text, because it may be a variable.
      case TAG + "int" ->
          NUMERAL.matcher(written).lookingAt() || value.isNumber()
              ? new YamlScalar(written, number(scalar, value))
              : text;
      case TAG + "float" ->
          new YamlScalar(written, new BsonDouble(number(scalar, value).doubleValue()));
      default -> text;
    };
  }

  /** As text, {@code !!int 1_000} would silently make a filter match other documents. */
  private static BsonNumber number(ScalarNode scalar, BsonValue value) {
    if (!value.isNumber()) {
      throw new YamlException(
          scalar.getStartMark(),
          "!!int or !!float before a value that is no number in YAML 1.2",
          "a number such as 1000, 0x1F or 1.5");
    }
    return value.asNumber();
  }

  /** Whether the node is a null in any spelling. */
  static boolean meansNull(JsonNode node) {
    return node.isNull() || (node instanceof YamlScalar scalar && scalar.value.isNull());
  }

  /** Returns a copy as Extended JSON, in which each scalar has the type that YAML gives it. */
  static JsonNode extendedJson(JsonNode node) {
    return copy(node, false);
  }

  private static JsonNode copy(JsonNode node, boolean isText) {
    return switch (node) {
      case ObjectNode mapping -> {
        ObjectNode copy = NODES.objectNode();
        mapping.forEachEntry((key, value) ->
            // Inside $binary, 128 and "128" are different subtypes.
            copy.set(
                key, copy(value, TAKE_TEXT.contains(key) || (isText && !key.equals("subType")))));
        yield copy;
      }
      case ArrayNode list ->
          NODES.arrayNode().addAll(list.valueStream().map(YamlScalar::extendedJson).toList());
      case YamlScalar scalar when !isText -> json(scalar.value);
      default -> node;
    };
  }

  private static JsonNode json(BsonValue value) {
    return switch (value.getBsonType()) {
      case BOOLEAN -> NODES.booleanNode(value.asBoolean().getValue());
      case INT64 -> NODES.numberNode(value.asInt64().getValue());
      case DOUBLE -> {
        double number = value.asDouble().getValue();
        yield Double.isFinite(number)
            ? NODES.numberNode(number)
            : NODES.objectNode().put("$numberDouble", Double.toString(number));
      }
      case DECIMAL128 ->
          NODES.objectNode().put("$numberDecimal", value.asDecimal128().getValue().toString());
      default -> NODES.nullNode();
    };
  }
}
