package dev.millrace.source.mongo.privacy;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.millrace.json.BsonBytes;
import dev.millrace.json.CanonicalKey;
import dev.millrace.json.MalformedBsonException;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.PrivateFields.Treatment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * Masks, hashes and removes {@link PrivateFields} in the raw BSON of documents and change events,
 * in one pass. Not thread-safe.
 *
 * <p>Numbers in a path are ignored, because an update does not distinguish an array index from a
 * field named {@code 0}. Whole documents follow the same rule, so that both give the same result.
 */
public final class PrivateFieldRewriter {
  /** Changes from before a rename carry the old name, so they need its rule. */
  static final String MASKED = "***";

  private static final byte[] FULL = "fullDocument".getBytes(US_ASCII);
  private static final byte[] BEFORE = "fullDocumentBeforeChange".getBytes(US_ASCII);
  private static final byte[] KEY = "documentKey".getBytes(US_ASCII);
  private static final byte[] DESCRIPTION = "updateDescription".getBytes(US_ASCII);
  private static final byte[] UPDATED = "updatedFields".getBytes(US_ASCII);

  private final PrivateFields fields;
  private final boolean deployment;
  private final KeyedHash hash;
  private final Map<Namespace, Node> roots = new HashMap<>();

  /** The offset in the path at which the last {@link #find} stopped. */
  private int reached;

  /**
   * @param deployment whether names of collections begin with their database
   */
  public PrivateFieldRewriter(PrivateFields fields, boolean deployment) {
    this.fields = fields;
    this.deployment = deployment;
    this.hash = new KeyedHash(fields.hashKey());
  }

  /** Returns the document with its private fields hidden; the same object if none apply. */
  public RawValue document(Namespace namespace, RawValue document) {
    Node root = root(namespace);
    if (root.isEmpty()) {
      return document;
    }
    Output out = new Output(document.length());
    fields(root, null, document.bytes(), document.offset(), out);
    return RawValue.document(out.bytes, 0, out.size);
  }

  /** As {@link #document}, for all documents, keys and changed fields of a change event. */
  public RawValue event(Namespace namespace, RawValue event) {
    Node root = root(namespace);
    if (root.isEmpty()) {
      return event;
    }
    byte[] from = event.bytes();
    Output out = new Output(event.length());
    int start = out.begin();
    for (int field = event.offset() + 4; from[field] != 0; ) {
      int name = field + 1;
      int value = BsonBytes.cstringEnd(from, name, from.length) + 1;
      int end = end(from[field], from, value);
      if (from[field] != BsonBytes.DOCUMENT) {
        out.write(from, field, end);
      } else {
        out.write(from, field, value);
        if (isNamed(FULL, from, name, value) || isNamed(BEFORE, from, name, value)) {
          fields(root, null, from, value, out);
        } else if (isNamed(KEY, from, name, value)) {
          fields(root, new HashSet<>(), from, value, out);
        } else if (isNamed(DESCRIPTION, from, name, value)) {
          description(root, from, value, out);
        } else {
          out.write(from, value, end);
        }
      }
      field = end;
    }
    out.end(start);
    return RawValue.document(out.bytes, 0, out.size);
  }

  private Node root(Namespace namespace) {
    return roots.computeIfAbsent(
        namespace,
        any -> {
          Node root = new Node();
          fieldsOf(namespace).forEach(root::add);
          return root;
        });
  }

  private Stream<Field> fieldsOf(Namespace namespace) {
    return fields.of(namespace, deployment).stream();
  }

  /**
   * Whether the target may keep a renamed collection's rows under the new name. The rows were
   * written with the private fields of {@code from}, which must include all those of {@code to}. If
   * {@code from} is a temporary collection, both must have exactly the same private fields.
   */
  public boolean mayMove(Namespace from, Namespace to) {
    return hidesAllOf(from, to) && (!PrivateFields.isTemporary(from) || hidesAllOf(to, from));
  }

  /**
   * Whether each private field of {@code other} is also private in {@code one}, and hidden in the
   * same way.
   */
  public boolean hidesAllOf(Namespace one, Namespace other) {
    return fieldsOf(other)
        .allMatch(wanted ->
            fieldsOf(one)
                .anyMatch(
                    it -> it.path().equals(wanted.path()) && it.treatment() == wanted.treatment()));
  }

  /** Whether this part of an event, or of its update's description, has a document's values. */
  public static boolean hasFieldsOfDocument(byte[] bytes, int name, int value) {
    return isNamed(FULL, bytes, name, value)
        || isNamed(BEFORE, bytes, name, value)
        || isNamed(KEY, bytes, name, value)
        || isNamed(UPDATED, bytes, name, value);
  }

  public static boolean isDescription(byte[] bytes, int name, int value) {
    return isNamed(DESCRIPTION, bytes, name, value);
  }

  private static boolean isNamed(byte[] expected, byte[] bytes, int name, int value) {
    return Arrays.equals(expected, 0, expected.length, bytes, name, value - 1);
  }

  /**
   * Rewrites a document or an array.
   *
   * @param masked null unless the field names are dotted paths, as in {@code updatedFields}. It
   *     collects the masked fields, so that several updates inside one of them become a single
   *     update of the whole field.
   */
  private void fields(Node node, @Nullable Set<String> masked, byte[] from, int at, Output out) {
    int start = out.begin();
    int copied = at + 4;
    int field = copied;
    while (from[field] != 0) {
      int name = field + 1;
      int value = BsonBytes.cstringEnd(from, name, from.length) + 1;
      int end = end(from[field], from, value);
      Node found = find(node, from, name, value - 1);
      if (found != null && found.changes(from[field])) {
        out.write(from, copied, field);
        copied = end;
        if (found.treatment == Treatment.MASK) {
          int nameEnd = masked == null ? value - 1 : reached;
          if (masked == null || masked.add(text(from, name, nameEnd))) {
            out.text(from, name, nameEnd, MASKED);
          }
        } else if (found.treatment != Treatment.EXCLUDE && isNested(from[field])) {
          out.write(from, field, value);
          fields(found, null, from, value, out);
        } else if (found.treatment == Treatment.HASH) {
          out.text(from, name, value - 1, hash(from[field], from, value, end));
        }
      }
      field = end;
    }
    out.write(from, copied, field);
    out.end(start);
  }

  /** Returns the rule for a name or a dotted path; null if it contains nothing private. */
  private @Nullable Node find(Node node, byte[] bytes, int from, int to) {
    Node found = node;
    int at = from;
    do {
      int end = at;
      while (end < to && bytes[end] != '.') {
        end++;
      }
      found = found.child(bytes, at, end);
      reached = end;
      at = end + 1;
    } while (found != null && found.treatment == null && at <= to);
    return found;
  }

  private static boolean isNested(byte type) {
    return type == BsonBytes.DOCUMENT || type == BsonBytes.ARRAY;
  }

  /**
   * Returns the first position after a value. It ignores the inner length of the old binary
   * subtype, which the server does not validate.
   */
  public static int end(byte type, byte[] bytes, int value) {
    return type == BsonBytes.BINARY
        ? value + 5 + BsonBytes.readInt32(bytes, value)
        : BsonBytes.skipValue(type, bytes, value);
  }

  private static String text(byte[] bytes, int from, int to) {
    return new String(bytes, from, to - from, StandardCharsets.UTF_8);
  }

  /** Values that MongoDB treats as equal, such as 1 and 1.0, have the same hash. */
  private String hash(byte type, byte[] bytes, int value, int end) {
    try {
      return hash.of(CanonicalKey.of(type, bytes, value));
    } catch (MalformedBsonException e) {
      return hash.of(bytes, value, end);
    }
  }

  private void description(Node root, byte[] from, int at, Output out) {
    int start = out.begin();
    for (int field = at + 4; from[field] != 0; ) {
      int name = field + 1;
      int value = BsonBytes.cstringEnd(from, name, from.length) + 1;
      int end = end(from[field], from, value);
      out.write(from, field, value);
      if (isNamed(UPDATED, from, name, value)) {
        fields(root, new HashSet<>(), from, value, out);
      } else if (isNested(from[field]) && end - value > Output.EMPTY) {
        RawValue left =
            RawValue.of(
                visible(root, new RawValue(from[field], from, value, end - value).toValue()));
        out.write(left.bytes(), left.offset(), left.offset() + left.length());
      } else {
        out.write(from, value, end);
      }
      field = end;
    }
    out.end(start);
  }

  /**
   * Filters an update's removed fields, truncated arrays or ambiguous paths: drops the paths inside
   * masked or removed private fields. Those of hashed fields stay.
   */
  private BsonValue visible(Node root, BsonValue paths) {
    if (paths.isDocument()) {
      paths.asDocument().keySet().removeIf(path -> isHidden(root, path, false));
    } else {
      paths
          .asArray()
          .removeIf(each ->
              each.isString()
                  ? isHidden(root, each.asString().getValue(), false)
                  : isHidden(root, each.asDocument().getString("field").getValue(), true));
    }
    return paths;
  }

  /**
   * Whether to omit this path from an update's description: it is in a removed private field, or
   * below a masked one.
   *
   * @param array whether the path names a truncated array. It is then omitted even if it names the
   *     masked field itself, because the target has a string there.
   */
  private boolean isHidden(Node root, String path, boolean array) {
    byte[] name = path.getBytes(StandardCharsets.UTF_8);
    Node found = find(root, name, 0, name.length);
    return found != null
        && (found.treatment == Treatment.EXCLUDE
            || (found.treatment == Treatment.MASK && (array || reached < name.length)));
  }

  /** A node in the tree of private paths. */
  private static final class Node {
    private final List<byte[]> names = new ArrayList<>();
    private final List<Node> children = new ArrayList<>();

    /** The child for the wildcard; null if there is none. */
    private @Nullable Node every;

    /** How this field is hidden; null if only nested fields are private. */
    private @Nullable Treatment treatment;

    boolean isEmpty() {
      return children.isEmpty();
    }

    void add(Field field) {
      Node node = this;
      for (String name : field.names()) {
        node = node.getOrAddChild(name);
      }
      node.treatment = field.treatment();
    }

    private Node getOrAddChild(String name) {
      byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
      Node child = child(bytes, 0, bytes.length);
      if (child == null) {
        child = new Node();
        names.add(bytes);
        children.add(child);
        if (name.equals(PrivateFields.EVERY)) {
          every = child;
        }
      }
      return child;
    }

    /** Whether a value of this BSON type must be rewritten. */
    boolean changes(byte type) {
      return switch (treatment) {
        case null -> isNested(type);
        case MASK, EXCLUDE -> true;
        // Null is not hashed, or rows without a value would match each other in a join.
        case HASH -> type != BsonBytes.NULL && type != BsonBytes.UNDEFINED;
      };
    }

    @Nullable Node child(byte[] bytes, int from, int to) {
      if (treatment != null) {
        return this;
      }
      if (every != null) {
        return every;
      }
      for (int i = 0; i < names.size(); i++) {
        byte[] name = names.get(i);
        if (Arrays.equals(name, 0, name.length, bytes, from, to)) {
          return children.get(i);
        }
      }
      return isNumber(bytes, from, to) ? this : null;
    }

    private static boolean isNumber(byte[] bytes, int from, int to) {
      for (int i = from; i < to; i++) {
        if (bytes[i] < '0' || bytes[i] > '9') {
          return false;
        }
      }
      return from < to;
    }
  }

  /** The bytes of a new document. */
  private static final class Output {
    /** The size of an empty document or array. */
    static final int EMPTY = 5;

    private static final int SPARE_BYTES = 256;

    byte[] bytes;
    int size;

    Output(int expected) {
      bytes = new byte[expected + SPARE_BYTES];
    }

    private void reserve(int more) {
      if (more > bytes.length - size) {
        bytes = Arrays.copyOf(bytes, Math.max(size + more, size + size / 2) + SPARE_BYTES);
      }
    }

    void write(byte[] from, int start, int end) {
      reserve(end - start);
      System.arraycopy(from, start, bytes, size, end - start);
      size += end - start;
    }

    private void write(int value, int at) {
      for (int i = 0; i < Integer.BYTES; i++) {
        bytes[at + i] = (byte) (value >>> (8 * i));
      }
    }

    /** Begins a document; {@link #end} needs the result. */
    int begin() {
      reserve(Integer.BYTES);
      size += Integer.BYTES;
      return size - Integer.BYTES;
    }

    void end(int start) {
      reserve(1);
      bytes[size++] = 0;
      write(size - start, start);
    }

    /** Writes a field with a text of ASCII characters. */
    void text(byte[] from, int name, int nameEnd, String value) {
      reserve(nameEnd - name + value.length() + 7);
      bytes[size++] = BsonBytes.STRING;
      write(from, name, nameEnd);
      bytes[size++] = 0;
      write(value.length() + 1, size);
      size += Integer.BYTES;
      for (int i = 0; i < value.length(); i++) {
        bytes[size++] = (byte) value.charAt(i);
      }
      bytes[size++] = 0;
    }
  }
}
