package dev.millrace.targets.opensearch.index;

import dev.millrace.json.BsonBytes;
import dev.millrace.json.CanonicalKey;
import dev.millrace.model.RawValue;
import dev.millrace.table.DocumentKey;
import dev.millrace.targets.opensearch.client.Json;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonBinary;
import org.bson.BsonString;
import org.bson.BsonValue;
import tools.jackson.databind.JsonNode;

/**
 * Gives documents in the index the ids that the application uses. Without this class, the id is the
 * document's <em>key</em>, a text form of {@code _id} that shows its type: the number 7 has the key
 * {@code 7}, and the text "7" has the key {@code "7"}, with quotes. An application writes both as
 * {@code 7}, so these two keys are <em>rivals</em> for that <em>plain</em> id.
 *
 * <p>Each index chooses once which type gets the plain id. If it chooses text, the two keys are
 * swapped: the text gets the id {@code 7}, and the number gets the id {@code "7"}. So different
 * documents still have different ids.
 *
 * @param plain the kinds of {@code _id} that get plain ids, by swapping keys with their rivals
 */
public record NativeIds(Set<Kind> plain) implements DocumentIds {
  private static final Pattern UUID_TEXT =
      Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");
  private static final Pattern OBJECT_ID = Pattern.compile("[0-9a-f]{24}");

  /**
   * Matches every text that could be mistaken for another type, and whose key may therefore have
   * quotes. The length limit leaves room for the two quotes within {@link #MAX_BYTES}.
   */
  private static final Pattern QUOTABLE_TEXT = Pattern.compile("[-+.\\w]{1,510}");

  /**
   * The kinds of {@code _id} whose keys have quotes or braces, and so differ from the plain id.
   * Indexes store the names of these constants, so do not rename them.
   */
  public enum Kind {
    /** Text that looks like a number, or like {@code true}, {@code false} or {@code null}. */
    NUMBER_AS_TEXT,
    OBJECT_ID_AS_TEXT,
    UUID
  }

  /**
   * Two keys for which an application writes the same id. {@code bare} is that id, and {@code
   * wrapped} has additional quotes or braces.
   */
  private record Rivals(Kind kind, String bare, String wrapped) {}

  /**
   * Chooses from sample keys which kinds get plain ids. A kind gets them if the sample has more
   * keys of that kind than of its rival, for example more texts like "7" than numbers. If the
   * sample has neither, its other ids decide. If most of them are text, the texts get the plain
   * ids. Otherwise the numbers, ObjectIds or binary UUIDs get them.
   */
  public static NativeIds chosenFor(Collection<String> keys) {
    // Each key of a kind adds one vote for that kind, and each key of its rival subtracts one.
    Map<Kind, Integer> votes = new EnumMap<>(Kind.class);
    for (String key : keys) {
      rivals(key, true)
          .ifPresent(it -> votes.merge(it.kind(), key.equals(it.wrapped()) ? 1 : -1, Integer::sum));
    }
    boolean mostAreText =
        keys.stream()
                .filter(it -> DocumentKey.of(it, null).filter(BsonValue::isString).isPresent())
                .count()
            > keys.size() / 2;
    return new NativeIds(
        Stream.of(Kind.values())
            .filter(kind ->
                votes.containsKey(kind) ? votes.get(kind) > 0 : mostAreText != (kind == Kind.UUID))
            .collect(Collectors.toSet()));
  }

  /**
   * Returns the mapping of a field whose {@code meta} lists the kinds in {@code plain}. This is how
   * an index stores its choice. OpenSearch and Elasticsearch allow at most five keys of 20
   * characters in {@code meta}, which limits the number and the names of the constants of {@link
   * Kind}.
   */
  JsonNode toDefinition() {
    return Json.of(
        "{'type': 'keyword', 'meta': %s}",
        plain.stream().collect(Collectors.toMap(Kind::name, any -> "plain")));
  }

  static NativeIds ofDefinition(JsonNode definition) {
    return new NativeIds(
        definition.path("meta").propertyNames().stream()
            .map(Kind::valueOf)
            .collect(Collectors.toSet()));
  }

  /** The keys of a sample's documents. */
  public static List<String> keysOf(List<RawValue> documents) {
    return documents.stream()
        .map(it -> BsonBytes.valueAt(it, "_id"))
        .filter(Objects::nonNull)
        .map(CanonicalKey::of)
        .toList();
  }

  /**
   * Returns this key together with the key of another type that has the same plain id, such as the
   * number 7 and the text "7". Empty if the key has no rival.
   *
   * @param hasUuids whether to treat the binary UUID as the rival of a text that looks like a UUID
   */
  private static Optional<Rivals> rivals(String key, boolean hasUuids) {
    // The id as an application writes it, which is also how the tool Monstache writes it.
    String bare = MONSTACHE.of(key);
    String asText =
        QUOTABLE_TEXT.matcher(bare).matches() ? CanonicalKey.of(new BsonString(bare)) : bare;
    Rivals rivals;
    if (hasUuids && UUID_TEXT.matcher(bare).matches()) {
      rivals = new Rivals(Kind.UUID, bare, CanonicalKey.of(new BsonBinary(UUID.fromString(bare))));
    } else {
      rivals =
          new Rivals(
              OBJECT_ID.matcher(bare).matches() ? Kind.OBJECT_ID_AS_TEXT : Kind.NUMBER_AS_TEXT,
              bare,
              asText);
    }
    // The key must be exactly one of the two. An ordinary text equals both, and has no rival.
    return Optional.of(rivals).filter(it -> key.equals(it.bare()) != key.equals(it.wrapped()));
  }

  /** Returns the id that the document with this key has in the index. */
  @Override
  public String of(String key) {
    if (key.length() == 24
        && !plain.contains(Kind.OBJECT_ID_AS_TEXT)
        && OBJECT_ID.matcher(key).matches()) {
      // A shortcut for the most common case: the key of an ObjectId that needs no swap.
      return key;
    }
    return rivals(key, plain.contains(Kind.UUID))
        .filter(it -> plain.contains(it.kind()))
        .map(it -> key.equals(it.bare()) ? it.wrapped() : it.bare())
        .orElse(key);
  }

  /**
   * Returns the key for an id of the index. Swapping twice restores the original, so this needs no
   * stored key, and also works for documents that another program wrote.
   */
  @Override
  public String keyOf(String id, Optional<String> storedKey) {
    return of(id);
  }
}
