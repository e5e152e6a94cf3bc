package dev.millrace.conformance;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/**
 * Reads a document of a test file, and tracks which fields were read. An unread field is
 * unsupported and fails the case, which might otherwise pass by ignoring it.
 */
final class Fields {
  private final String of;
  private final BsonDocument document;
  private final Set<String> read = new HashSet<>();
  private final List<Fields> parts = new ArrayList<>();

  /**
   * @param of names the document in messages, such as {@code insertOne}
   */
  Fields(String of, BsonDocument document) {
    this.of = of;
    this.document = document;
  }

  /** A test file uses a feature that this runner does not support. */
  static final class NotUnderstood extends RuntimeException {
    private static final long serialVersionUID = 1L;

    NotUnderstood(String what) {
      super(what + " is not supported");
    }
  }

  boolean has(String name) {
    return document.containsKey(name);
  }

  Optional<BsonValue> find(String name) {
    read.add(name);
    return Optional.ofNullable(document.get(name));
  }

  BsonValue value(String name) {
    return find(name).orElseThrow(() -> new NotUnderstood("%s without %s".formatted(of, name)));
  }

  String text(String name) {
    return value(name).asString().getValue();
  }

  Optional<String> findText(String name) {
    return find(name).map(value -> value.asString().getValue());
  }

  boolean flag(String name, boolean otherwise) {
    return find(name).map(value -> value.asBoolean().getValue()).orElse(otherwise);
  }

  BsonDocument document(String name) {
    return value(name).asDocument();
  }

  BsonDocument documentOrNone(String name) {
    return find(name).map(BsonValue::asDocument).orElseGet(BsonDocument::new);
  }

  List<BsonDocument> documents(String name) {
    return find(name).map(Fields::documents).orElse(List.of());
  }

  /**
   * Reads a list of documents. Their unknown fields are refused later, by {@link #finish} of this
   * object, so that a test can be skipped before that.
   */
  List<Fields> parts(String name) {
    List<Fields> found = documents(name).stream().map(each -> new Fields(name, each)).toList();
    parts.addAll(found);
    return found;
  }

  List<String> texts(String name) {
    return find(name)
        .map(list -> list.asArray().stream().map(value -> value.asString().getValue()).toList())
        .orElse(List.of());
  }

  private static List<BsonDocument> documents(BsonValue list) {
    return list.asArray().stream().map(BsonValue::asDocument).toList();
  }

  /**
   * Call it after reading all fields, and before using them.
   *
   * @throws NotUnderstood if a field was not read
   */
  void finish() {
    Set<String> left = new TreeSet<>(document.keySet());
    left.removeAll(read);
    if (!left.isEmpty()) {
      throw new NotUnderstood("%s of %s".formatted(String.join(", ", left), of));
    }
    parts.forEach(Fields::finish);
  }

  /** Reads a document whose only field names its kind, such as {@code {insertOne: {…}}}. */
  static Fields only(String of, BsonDocument document) {
    if (document.size() != 1) {
      throw new NotUnderstood("%s with %d fields for 1".formatted(of, document.size()));
    }
    String name = document.getFirstKey();
    return new Fields(name, document.getDocument(name));
  }

  String of() {
    return of;
  }
}
