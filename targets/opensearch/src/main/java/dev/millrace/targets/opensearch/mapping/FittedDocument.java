package dev.millrace.targets.opensearch.mapping;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.json.JsonBuffer;
import dev.millrace.targets.opensearch.client.Json;
import dev.millrace.targets.opensearch.mapping.Field.Fit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A document in a form that its index accepts. Each value stays in its place, unless the server
 * would reject the whole document for it. Such a value is <em>moved</em> into Millrace's own field
 * {@code _millrace}, where searches do not find it. {@link StoredDocument} puts it back when the
 * document is read.
 *
 * <p>A <em>map</em> is a field of the type {@code flattened} or {@code flat_object}, which indexes
 * a whole object without mapping its keys.
 */
public final class FittedDocument {
  /** Elasticsearch's default limit for the objects inside a map. */
  private static final int MAX_MAP_DEPTH = 19;

  /** Stands in for {@code _millrace} if the mapping lacks it. No new fields are mapped in it. */
  private static final Field OWN_FIELD_FALLBACK = new Field(Json.of("{}"), Field.NewFields.USER);

  private final Mapping mapping;
  private final ParsedJson parsed;

  /** The document to send to the server: its {@code _source}. */
  private final Value.Fields source;

  /** The content of {@code _millrace}. */
  private final Value.Fields ownFields = new Value.Fields();

  /** The field names and array indexes that lead to the value that is being tested. */
  private final List<Object> place = new ArrayList<>();

  /** The moved values, each paired with its original place. */
  private final List<Value> moved = new ArrayList<>();

  private final List<String> missedFields = new ArrayList<>();

  /**
   * The place and the two header bytes of each BSON vector that was converted to an array of
   * numbers. A reader needs them to restore the binary value.
   */
  private final List<Value> vectors = new ArrayList<>();

  /** The place and the original of each point that was converted for the server. */
  private final List<Value> points = new ArrayList<>();

  /**
   * The document's fields for which Millrace cannot predict whether the server accepts the value,
   * by path.
   */
  private final Map<List<String>, Field> judgedByServer = new HashMap<>();

  private final Set<List<String>> refused;
  private boolean hasNewFields;

  /**
   * @param json the plain JSON of the row with this key and version
   */
  public FittedDocument(Mapping mapping, String key, String version, byte[] json) {
    this(mapping, key, version, json, Set.of());
  }

  /**
   * @param refused the paths of fields whose values must move, from {@link #suspects}
   */
  public FittedDocument(
      Mapping mapping, String key, String version, byte[] json, Set<List<String>> refused) {
    this.refused = refused;
    this.mapping = mapping;
    this.parsed = new ParsedJson(json);
    this.source = (Value.Fields) parsed.value();
    Value id = source.byName().remove("_id");
    fitFields(mapping.root, source);
    if (id != null && !id.equals(new Value.Text(key))) {
      ownFields.byName().put(StoredDocument.ID, id);
      place.add(StoredDocument.OWN);
      fitFields(mapping.root.inner.getOrDefault(StoredDocument.OWN, OWN_FIELD_FALLBACK), ownFields);
    }
    set(StoredDocument.KEY, key);
    set(StoredDocument.VERSION, version);
    // Store the size of a large document, so that a reader can ask for fewer documents at once.
    if (json.length > StoredDocument.USUAL_BYTES) {
      set(StoredDocument.BYTES, Integer.toString(json.length));
    }
    if (!missedFields.isEmpty()) {
      ownFields
          .byName()
          .put(
              StoredDocument.LACKS,
              new Value.Items(missedFields.stream().<Value>map(Value.Text::new).toList()));
    }
    setUnlessEmpty(StoredDocument.MOVED, moved);
    setUnlessEmpty(StoredDocument.VECTORS, vectors);
    setUnlessEmpty(StoredDocument.POINTS, points);
    source.byName().put(StoredDocument.OWN, ownFields);
  }

  private void setUnlessEmpty(String name, List<Value> entries) {
    if (!entries.isEmpty()) {
      set(name, new String(new Value.Items(entries).toJson(), UTF_8));
    }
  }

  /** Sets one of Millrace's own fields. */
  public void set(String name, String text) {
    ownFields.byName().put(name, new Value.Text(text));
  }

  public Value source() {
    return source;
  }

  /** Appends the JSON of {@link #source}. Most documents fit as they are, and keep their text. */
  public void writeTo(JsonBuffer out) {
    if (moved.isEmpty() && vectors.isEmpty() && points.isEmpty() && parsed.copyWithoutId(out)) {
      ownFields.writeTo(out.ascii(", ").quoted(StoredDocument.OWN).ascii(": "));
      out.ascii('}');
    } else {
      source.writeTo(out);
    }
  }

  /**
   * Returns the paths of the fields in which searches miss a value. Parts of a path that look like
   * data, such as an id that is used as a field name, are hidden.
   */
  public List<String> missedFields() {
    return missedFields;
  }

  public boolean hasMovedValues() {
    return !moved.isEmpty();
  }

  /** Whether the document has unmapped fields that may still be added to the mapping. */
  public boolean hasNewFields() {
    return hasNewFields;
  }

  /**
   * Returns the paths of the fields whose values may have made the server reject this document.
   * Only fields for which Millrace cannot predict the outcome are suspected. Empty if the cause is
   * not a value, as when a strict mapping forbids a new field.
   *
   * @param rejection the server's error message
   */
  public Set<List<String>> suspects(String rejection) {
    if (!rejection.contains("parsing_exception")) {
      return Set.of();
    }
    Set<List<String>> named =
        judgedByServer.keySet().stream()
            .filter(it ->
                Pattern.compile("in field " + Pattern.quote(Mapping.shown(it)) + "(?![-\\w])")
                    .matcher(rejection)
                    .find())
            .collect(Collectors.toSet());
    if (!named.isEmpty()) {
      return named;
    }
    // Elasticsearch's errors for vectors and shapes do not name the field in the usual way.
    Set<List<String>> unnamed =
        judgedByServer.entrySet().stream()
            .filter(it -> it.getValue().isVector() || it.getValue().type.startsWith("geo_"))
            .map(Map.Entry::getKey)
            .collect(Collectors.toSet());
    return unnamed.isEmpty() ? judgedByServer.keySet() : unnamed;
  }

  private void fitFields(Field object, Value.Fields value) {
    value
        .byName()
        .entrySet()
        .removeIf(it -> !stays(it.getKey(), it.getValue(), () -> fitField(object, it)));
  }

  /**
   * Returns a pair of the current {@code place} and the given value, from which a reader can later
   * restore the original at that place.
   */
  private Value withPlace(Value value) {
    List<Value> steps = place.stream().<Value>map(it -> new Value.Text(it.toString())).toList();
    return new Value.Items(List.of(new Value.Items(steps), value));
  }

  /**
   * Tests the value under a field name or array index ({@code step}), and returns whether it stays
   * in place. Records it if it must be moved, or if searches will miss it.
   */
  private boolean stays(Object step, Value value, Supplier<Fit> test) {
    place.add(step);
    Fit fit = test.get();
    if (fit == Fit.REJECTED) {
      moved.add(withPlace(value));
    }
    // Do not report an empty value as missing, even if it was moved: searches lose nothing. For
    // example, OpenSearch before 2.17 rejects null for a map.
    if (fit != Fit.INDEXED && !value.isEmpty(false)) {
      String field = Mapping.shown(path());
      if (!missedFields.contains(field) && missedFields.size() < StoredDocument.MAX_LACKS) {
        missedFields.add(field);
      }
    }
    place.removeLast();
    return fit != Fit.REJECTED;
  }

  /**
   * Returns the field names that lead to the current value, without array indexes. For {@code
   * items[2].sku}, these are {@code items} and {@code sku}.
   */
  private List<String> path() {
    return place.stream().filter(String.class::isInstance).map(String.class::cast).toList();
  }

  private Fit fitField(Field object, Map.Entry<String, Value> entry) {
    String name = entry.getKey();
    // isValid refuses the names that any supported server reserves. If this server has already
    // mapped the name, it evidently allows it.
    boolean isMapped = object.inner.containsKey(name) && !name.equals(StoredDocument.OWN);
    if (!isMapped && !Mapping.isValid(name, place.size() == 1)) {
      return Fit.REJECTED;
    }
    int dot = name.indexOf('.');
    // readsDotsAsSteps means that the name "a.b" is to be indexed as the field b inside a.
    if (dot < 0 || mapping.readsDotsAsSteps) {
      return fitDottedName(object, name, entry);
    }
    // This index keeps "a.b" apart from b inside a. If a is mapped, the server would mix the two,
    // so the value must be moved.
    return object.inner.containsKey(name.substring(0, dot))
        ? Fit.REJECTED
        : fitUnmapped(object, path(), entry.getValue());
  }

  /**
   * Finds the entry's field in the mapping, and tests the value against it. Each dot in the name,
   * if it has any, leads into an inner object.
   *
   * @param name the entry's name, or the part of it that remains after some dots
   */
  private Fit fitDottedName(Field object, String name, Map.Entry<String, Value> entry) {
    Field field = object.inner.get(name);
    if (field != null) {
      return fitMapped(field, entry);
    }
    int dot = name.indexOf('.');
    Field outer = dot < 0 ? null : object.inner.get(name.substring(0, dot));
    if (outer == null) {
      List<String> steps = path().stream().flatMap(it -> Stream.of(it.split("\\.", -1))).toList();
      // For the name "a.b", the server maps an object a even if the value is null. So test an
      // object instead of the value.
      return fitUnmapped(object, steps, dot < 0 ? entry.getValue() : new Value.Fields());
    }
    return switch (outer.type) {
      case "object" -> fitDottedName(outer, name.substring(dot + 1), entry);
      case "disabled" -> Fit.INDEXED;
      default -> Fit.REJECTED;
    };
  }

  private Fit fitMapped(Field field, Map.Entry<String, Value> entry) {
    if (field.isJudgedByServer) {
      List<String> path = path();
      if (refused.contains(path)) {
        return Fit.REJECTED;
      }
      judgedByServer.put(path, field);
    }
    Optional<BsonVector> vector = field.vectorIn(entry.getValue());
    int length = vector.map(BsonVector::numbers).orElse(entry.getValue().items()).size();
    if ((vector.isPresent() || entry.getValue() instanceof Value.Items)
        && field.hasOtherDimensions(length)
        && !mapping.hasIngestPipeline()) {
      return Fit.REJECTED;
    }
    if (vector.isPresent()) {
      vectors.add(withPlace(new Value.Text(Short.toString(vector.get().header()))));
      entry.setValue(new Value.Items(vector.get().numbers()));
      return Fit.INDEXED;
    }
    if (field.isPoint() && mapping.convertsPoints && !Points.isOneOrSeveral(entry.getValue())) {
      convertPoints(entry);
    }
    return fitValue(field, entry.getValue());
  }

  private void convertPoints(Map.Entry<String, Value> entry) {
    Value original = entry.getValue();
    List<MongoPoint> read = MongoPoint.allIn(original);
    if (!read.isEmpty()) {
      points.add(withPlace(original));
      entry.setValue(MongoPoint.forServer(read));
      read.stream()
          .flatMap(it -> it.furtherFields().stream())
          .forEach(name -> stays(name, original, () -> Fit.MISSED));
    }
  }

  /**
   * Moves extra fields, such as an address, out of a geographic point, so that the point itself can
   * be indexed. MongoDB allows such fields, but the search server does not.
   */
  private void trimPoint(Value.Fields point) {
    Set<String> parts = Points.parts(point);
    if (!parts.isEmpty()) {
      point
          .byName()
          .entrySet()
          .removeIf(it ->
              !parts.contains(it.getKey())
                  && !stays(it.getKey(), it.getValue(), () -> Fit.REJECTED));
    }
  }

  private Fit fitValue(Field field, Value value) {
    if (field.isPoint() && Points.isOffTheEarth(value) && !mapping.hasIngestPipeline()) {
      return Fit.REJECTED;
    }
    if (value instanceof Value.Items(List<Value> all)) {
      // OpenSearch applies its depth limit for objects to arrays inside arrays too. The difference
      // of the two sizes is the number of arrays around this value.
      if (place.size() > mapping.maxDepth && place.size() - path().size() >= mapping.maxDepth - 1) {
        return Fit.REJECTED;
      }
      for (int i = 0; i < all.size(); i++) {
        Value item = all.get(i);
        if (!stays(i, item, () -> fitValue(field, item))) {
          all.set(i, Value.Literal.NULL);
        }
      }
      return Fit.INDEXED;
    }
    if (value.equals(Value.Literal.NULL)) {
      return Fit.INDEXED;
    }
    if (value instanceof Value.Fields fields) {
      if (field.isObject()) {
        fitFields(field, fields);
      } else if (field.isPoint() && !mapping.hasIngestPipeline()) {
        trimPoint(fields);
      } else if (field.isMap() && !fitsMap(fields, 0, 0)) {
        return Fit.REJECTED;
      }
    }
    Fit fit = field.fit(value, mapping.hasIngestPipeline());
    return fit == Fit.INDEXED && mapping.isNative && field.escapesExactSearch(value)
        ? Fit.MISSED
        : fit;
  }

  /**
   * Whether a map accepts this value. The server indexes each inner value together with its path as
   * one search term, so the length limit applies to their sum.
   */
  private static boolean fitsMap(Value value, int depth, int pathLength) {
    return switch (value) {
      case Value.Fields(Map<String, Value> byName) ->
          depth < MAX_MAP_DEPTH
              && byName.entrySet().stream()
                  .allMatch(it ->
                      Mapping.isValid(it.getKey(), false)
                          && it.getKey().indexOf(0) < 0
                          && fitsMap(it.getValue(), depth + 1, pathLength + it.getKey().length()));
      case Value.Items(List<Value> all) ->
          all.stream().allMatch(it -> fitsMap(it, depth, pathLength));
      default -> pathLength + value.asText().orElse("").length() <= FieldType.MAX_TERM_CHARACTERS;
    };
  }

  /**
   * Predicts what happens to a value whose field is not in the mapping. Sets {@code hasNewFields}
   * if Millrace may add that field.
   */
  private Fit fitUnmapped(Field object, List<String> path, Value value) {
    Field.NewFields rule = StoredDocument.newFields(object, path);
    boolean serverMaps = rule == Field.NewFields.MILLRACE_OR_SERVER;
    if (rule == Field.NewFields.USER
        || (value.isEmpty(!serverMaps) && path.getLast().indexOf('.') < 0)) {
      return Fit.INDEXED;
    }
    if (!MappingPlan.mayAdd(mapping, object, path)) {
      return serverMaps ? Fit.REJECTED : Fit.MISSED;
    }
    hasNewFields = true;
    return serverMaps ? Fit.INDEXED : Fit.MISSED;
  }
}
