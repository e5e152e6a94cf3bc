package dev.millrace.tap;

import dev.millrace.internal.log.WarnOnce;
import dev.millrace.internal.log.Warning;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.MalformedBsonException;
import dev.millrace.model.Failure;
import dev.millrace.model.RawValue;
import dev.millrace.tap.singer.SingerColumns;
import dev.millrace.tap.singer.SingerJson;
import dev.millrace.tap.singer.SingerLosses;
import dev.millrace.tap.singer.SingerSchema;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Writes Singer messages, one per line, in the order of the calls. Output is buffered; a STATE
 * message or {@link #flush} flushes it. Not thread-safe.
 */
final class MessageWriter {
  private static final int BUFFER_BYTES = 256 << 10;
  static final String DELETED_AT = "_sdc_deleted_at";

  private final OutputStream target;
  private final JsonBuffer out = new JsonBuffer(2 * BUFFER_BYTES);
  private final JsonBuffer scratch = new JsonBuffer();
  private final Map<TapStream, SingerSchema> schemas = new HashMap<>();
  private final Map<TapStream, byte[]> beginnings = new HashMap<>();
  private final Map<TapStream, SingerColumns> columns = new HashMap<>();
  private final Map<TapStream, FoundFields> found = new HashMap<>();
  private final Map<TapStream, Set<String>> mixed = new HashMap<>();
  private final Set<TapStream> changed = new HashSet<>();
  private final Set<TapStream> retyped = new HashSet<>();
  private final WarnOnce warnings = new WarnOnce(MessageWriter.class);
  private final Map<TapStream, SingerLosses> losses = new HashMap<>();
  private final Map<TapStream, DeclaredNumbers> numbers = new HashMap<>();
  private long records;

  MessageWriter(OutputStream target) {
    this.target = target;
  }

  long records() {
    return records;
  }

  /** Describes the stream's records by these columns. */
  void describe(TapStream stream, SingerColumns by) {
    SingerSchema schema = new SingerSchema(by);
    if (stream.method() == TapStream.Method.LOG_BASED) {
      schema.time(DELETED_AT);
    }
    columns.put(stream, by);
    schemas.put(stream, schema);
  }

  /** Describes the stream's records by its {@link DeclaredSchema} and these further fields. */
  void describe(TapStream stream, FoundFields further) {
    found.put(stream, further);
  }

  /** Writes a SCHEMA message. It must precede the stream's first record. */
  void schema(TapStream stream) {
    schema(stream, schemaOf(stream));
    write();
  }

  private SingerSchema schemaOf(TapStream stream) {
    return schemas.computeIfAbsent(stream, it -> new SingerSchema(it.fields().described()));
  }

  private void schema(TapStream stream, SingerSchema schema) {
    out.ascii("{\"type\": \"SCHEMA\", \"stream\": ").quoted(stream.name()).ascii(", \"schema\": ");
    FoundFields further = found.get(stream);
    if (further != null) {
      JsonBuffer derived = new JsonBuffer();
      schema.write(derived);
      out.raw(DeclaredSchema.merge(stream, further, derived.toByteArray()));
    } else {
      schema.write(out);
    }
    out.ascii(", \"key_properties\": [\"_id\"]}\n");
    changed.add(stream);
    warnOfFurtherColumns(stream);
  }

  private void warnOfFurtherColumns(TapStream stream) {
    SingerColumns of = columns.get(stream);
    if (of != null) {
      of.takeNewFurtherNames()
          .forEach((field, name) ->
              Warning.of(
                      "MR-TAP-VALUES",
                      "{stream}: some values of the field {field} arrive as text in the column {name}, because they have another type than its column",
                      stream.id(),
                      field,
                      name)
                  .advice("To have all values in one column, correct those documents")
                  .about(stream.namespace())
                  .log(MessageWriter.class));
    }
  }

  /**
   * Writes ACTIVATE_VERSION, which makes the target discard rows of older versions. It must follow
   * all records of the version, also in a run without a state: that may be a full refresh.
   */
  void activate(TapStream stream, long version) {
    out.ascii("{\"type\": \"ACTIVATE_VERSION\", \"stream\": ").quoted(stream.name());
    out.ascii(", \"version\": ").number(version).ascii("}\n");
    write();
  }

  /**
   * Writes a RECORD message.
   *
   * @param extracted when the document was read, in milliseconds since 1970
   */
  void record(TapStream stream, RawValue whole, long version, long extracted) {
    RawValue document = delivered(stream, whole);
    SingerSchema schema = schemaOf(stream);
    int line = out.size();
    begin(stream);
    try {
      SingerJson.document(document.bytes(), document.offset(), schema, out);
    } catch (MalformedBsonException e) {
      out.truncate(line);
      throw Failure.fatal(
          "MR-SINK-MALFORMED",
          "a document in %s is not valid BSON: %s".formatted(stream.namespace(), e.getMessage()),
          e);
    }
    end(version, extracted);
    check(stream, whole);
    grow(stream, schema, line, addFoundFields(stream, document));
  }

  /** Returns whether the document has changed the fields that the tap adds to a declared schema. */
  private boolean addFoundFields(TapStream stream, RawValue document) {
    FoundFields further = found.get(stream);
    if (further == null) {
      return false;
    }
    List<String> added = further.add(document);
    for (String field : added) {
      if (further.kinds().get(field) == FoundFields.Kind.NUMBER) {
        Warning.of(
                "MR-TAP-FIELDS",
                "{stream}: the schema gets the field {field} with its first fraction, so rows that were loaded earlier lack its whole numbers",
                stream.id(),
                field)
            .advice("If they have any, declare the field in the catalog, and run a full refresh")
            .about(stream.namespace())
            .log(MessageWriter.class);
      }
    }
    return further.withhold(document, field -> warnOfSeveralTypes(stream, field))
        || !added.isEmpty();
  }

  private void warnOfSeveralTypes(TapStream stream, String field) {
    if (mixed.computeIfAbsent(stream, any -> new HashSet<>()).add(field)) {
      Warning.of(
              "MR-TAP-FIELDS",
              "{stream}: the field {field} has values of several types, so its column can lack values or keep old ones, or the loader can fail",
              stream.id(),
              field)
          .advice(
              "Correct those documents. Or declare the field as a string in the catalog, drop its column, and run a full refresh")
          .about(stream.namespace())
          .log(MessageWriter.class);
    }
  }

  /** Returns the fields and values of a document that its record has. */
  RawValue delivered(TapStream stream, RawValue whole) {
    return numbers
        .computeIfAbsent(stream, DeclaredNumbers::new)
        .withoutNonFinite(FieldRemover.without(stream.fields(), whole));
  }

  /** Warns if a record loses values of the document, or its key collides with an earlier one. */
  void check(TapStream stream, RawValue document) {
    losses.computeIfAbsent(stream, MessageWriter::lossWarnings).check(document);
  }

  private static SingerLosses lossWarnings(TapStream stream) {
    return new SingerLosses((field, loss) -> {
      if (stream.delivers(field)) {
        Warning.of(
                "MR-TAP-VALUES",
                "{stream}: {} in the target, because of the field {field}: {}",
                stream.id(),
                field.equals("_id") ? "two documents can become one row" : "values change",
                field,
                loss)
            .advice("To prevent this, correct those documents")
            .about(stream.namespace())
            .log(MessageWriter.class);
      }
    });
  }

  /** Writes a RECORD message that marks a document as deleted. */
  void deleted(TapStream stream, RawValue id, long clusterMillis, long version, long extracted) {
    SingerSchema schema = schemaOf(stream);
    schema.time(DELETED_AT);
    int line = out.size();
    begin(stream);
    out.ascii("{\"_id\": ");
    SingerJson.key(id.type(), id.bytes(), id.offset(), schema, out);
    out.ascii(", \"" + DELETED_AT + "\": ");
    SingerJson.time(clusterMillis, out);
    out.ascii('}');
    end(version, extracted);
    FoundFields further = found.get(stream);
    grow(stream, schema, line, further != null && further.add(DELETED_AT, FoundFields.Kind.TIME));
  }

  private void begin(TapStream stream) {
    out.raw(
        beginnings.computeIfAbsent(
            stream,
            it -> {
              JsonBuffer text = new JsonBuffer();
              text.ascii("{\"type\": \"RECORD\", \"stream\": ").quoted(it.name());
              return text.ascii(", \"record\": ").toByteArray();
            }));
  }

  private void end(long version, long extracted) {
    out.ascii(", \"version\": ").number(version).ascii(", \"time_extracted\": ");
    SingerJson.time(extracted, out);
    out.ascii("}\n");
    records++;
  }

  /** If the last record extended the schema, inserts a SCHEMA message before that record. */
  private void grow(TapStream stream, SingerSchema schema, int line, boolean hasOtherFields) {
    if (schema.grew() || hasOtherFields) {
      scratch.clear();
      scratch.raw(out.array(), line, out.size() - line);
      out.truncate(line);
      schema(stream, schema);
      out.raw(scratch.array(), 0, scratch.size());
      scratch.clear();
      noteRetyped(stream);
      if (schema.isFull()) {
        warnings.warn(
            Warning.of(
                "MR-TAP-FIELDS",
                "{collection}: the schema does not describe all fields, because there are too many; the records are complete",
                stream.namespace()));
      }
    }
    write();
  }

  private void noteRetyped(TapStream stream) {
    SingerColumns of = columns.get(stream);
    Set<String> fields = of == null ? Set.of() : of.retyped();
    if (!fields.isEmpty()) {
      retyped.add(stream);
      Warning.of(
              "MR-TAP-VALUES",
              "{collection}: the tap delivers these fields as text from now on, because they have values of another type: {field}. It reads the collection again in full",
              stream.namespace(),
              String.join(", ", fields))
          .advice("If the target cannot change a column, change its type to text there")
          .log(MessageWriter.class);
    }
  }

  /** Records in the state which columns the target has received. */
  void describeIn(TapState state) {
    changed.forEach(stream -> {
      SingerColumns of = columns.get(stream);
      if (of != null) {
        state.columns(stream, of);
      }
      FoundFields further = found.get(stream);
      if (further != null) {
        state.foundFields(stream, further);
      }
    });
    changed.clear();
    retyped.forEach(state::outdated);
    retyped.clear();
  }

  /** Writes a STATE message, which covers all earlier messages, and flushes. */
  void state(TapState state) {
    describeIn(state);
    out.ascii("{\"type\": \"STATE\", \"value\": ");
    state.write(out);
    out.ascii("}\n");
    flush();
  }

  private void write() {
    if (out.size() >= BUFFER_BYTES) {
      drain();
    }
  }

  /** Passes all buffered messages to the target. */
  void flush() {
    drain();
    try {
      target.flush();
    } catch (IOException e) {
      throw closed(e);
    }
  }

  private void drain() {
    try {
      target.write(out.array(), 0, out.size());
    } catch (IOException e) {
      throw closed(e);
    }
    out.clear();
  }

  private static RuntimeException closed(IOException e) {
    return Failure.fatal(
        "MR-STDOUT-CLOSED", "the program that read the output has closed it: " + e.getMessage(), e);
  }
}
