package dev.millrace.verify;

import dev.millrace.json.JsonBuffer;
import dev.millrace.json.MalformedBsonException;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.Leeway;
import dev.millrace.table.MissingPart;
import dev.millrace.table.TableView;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Converts source documents to the target's JSON, to compare them with rows. Not thread-safe. */
final class DocumentComparer {
  private final TableView tables;
  private final JsonBuffer buffer = new JsonBuffer();

  DocumentComparer(TableView tables) {
    this.tables = tables;
  }

  /** Whether the row has the document's content. Invalid BSON equals no row. */
  boolean isSame(Namespace namespace, RawValue document, byte @Nullable [] row, Leeway leeway) {
    if (row == null
        || !spell(namespace, document)
        || !missingParts(namespace, document).isEmpty()) {
      return false;
    }
    // Equal bytes avoid parsing. That is the usual case if the target stores JSON as text.
    if (Arrays.equals(buffer.array(), 0, buffer.size(), row, 0, row.length)) {
      return true;
    }
    OptionalLong expected = JsonFingerprint.of(buffer.array(), buffer.size());
    if (expected.isPresent() && expected.equals(JsonFingerprint.of(row, row.length))) {
      return true;
    }
    return JsonValue.text(buffer.array(), buffer.size()).equals(JsonValue.text(row))
        || (!leeway.equals(Leeway.NONE)
            && new LooseJson(leeway).areEqual(buffer.toByteArray(), row));
  }

  /**
   * Returns the {@link JsonValue#hash} of the expected row. For invalid BSON, no row has the
   * result.
   */
  String hash(Namespace namespace, RawValue document) {
    return spell(namespace, document) ? JsonValue.hash(buffer.array(), buffer.size()) : "no BSON";
  }

  /** Returns the JSON of the expected row; null for invalid BSON. */
  byte @Nullable [] expected(Namespace namespace, RawValue document) {
    return spell(namespace, document) ? buffer.toByteArray() : null;
  }

  /** As {@link TableView#missingParts}; none for invalid BSON. */
  List<MissingPart> missingParts(Namespace namespace, RawValue document) {
    try {
      return tables.missingParts(namespace, document);
    } catch (MalformedBsonException e) {
      return List.of();
    }
  }

  /** As {@link TableView#missingValues}; none for invalid BSON. */
  List<MissingField> missingValues(Namespace namespace, RawValue document) {
    try {
      return tables.missingValues(namespace, document);
    } catch (MalformedBsonException e) {
      return List.of();
    }
  }

  private boolean spell(Namespace namespace, RawValue document) {
    buffer.clear();
    try {
      tables.spell(namespace, document, buffer);
      return true;
    } catch (MalformedBsonException e) {
      return false;
    }
  }
}
