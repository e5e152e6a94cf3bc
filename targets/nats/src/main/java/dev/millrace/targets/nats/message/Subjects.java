package dev.millrace.targets.nats.message;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.Change;
import dev.millrace.model.Event;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.RawValue;
import dev.millrace.table.RowKey;
import java.util.HashMap;
import java.util.Map;

/**
 * Builds the subjects of changes: {@code <stream>.<collection>.<operation>.<id>}. If the pipeline
 * follows several databases, the database precedes the collection. Events of a whole collection
 * have no id, and {@code dropDatabase} has no collection either. Messages for the start and end of
 * a snapshot, commit points, checkpoints and dead letters use tokens that begin with {@code $},
 * which no encoded database or collection name does.
 */
public final class Subjects {
  private static final int MAX_CACHED_PREFIXES = 1_000;

  /** The longest unhashed id of a dead letter. Encoding can turn each character into nine. */
  private static final int MAX_ID_LENGTH = 200;

  private final String stream;
  private final boolean withDatabase;

  /** Caches each collection's subject prefix, including the dot before the operation. */
  private final Map<Namespace, String> prefixes = new HashMap<>();

  private Namespace lastNamespace = Namespace.NONE;
  private String lastPrefix = "";

  public Subjects(String stream, boolean withDatabase) {
    this.stream = stream;
    this.withDatabase = withDatabase;
  }

  /**
   * @throws IllegalArgumentException for a name or id that cannot be encoded
   */
  public String of(Change.Streamed change) {
    Event event = change.event();
    String operation = event.operation().wireName();
    if (change instanceof Change.OnDocument document) {
      return prefix(event.namespace()) + operation + '.' + key(document);
    }
    return event.operation() == Operation.DROP_DATABASE
        ? database(event.namespace()) + operation
        : prefix(event.namespace()) + operation;
  }

  /**
   * Returns the subject of a snapshot row.
   *
   * @param key the document's {@code _id}, as encoded by {@link #key}
   * @throws IllegalArgumentException for a name that cannot be encoded
   */
  public String ofRow(Namespace namespace, String key) {
    return prefix(namespace) + "read." + key;
  }

  /**
   * Encodes the {@code _id} as a subject token.
   *
   * @throws IllegalArgumentException if it cannot be encoded
   */
  public static String key(Change.OnDocument change) {
    RawValue id = change.id();
    return SubjectToken.encode(CanonicalKey.of(id));
  }

  public String reset() {
    return stream + ".$reset";
  }

  public String swept() {
    return stream + ".$swept";
  }

  public String commit() {
    return stream + ".$commit";
  }

  public String state() {
    return stream + ".$state";
  }

  /**
   * Returns the subject of a dead letter: {@code <stream>.$dead.<database%2Ecollection>.<id>}.
   * Consumers cannot mistake it for a change: its third token has an encoded dot, which no
   * operation has.
   *
   * @param id the id of the dead letter
   */
  public String deadLetter(Namespace namespace, String id) {
    return deadLetter(namespace) + token(id);
  }

  /** Returns the wildcard for all dead letters of a collection. */
  public String deadLetterWildcard(Namespace namespace) {
    return deadLetter(namespace) + '*';
  }

  public String deadLetterWildcard() {
    return deadLetterPrefix() + '>';
  }

  public boolean isDeadLetter(String subject) {
    return subject.startsWith(deadLetterPrefix());
  }

  private String deadLetter(Namespace namespace) {
    return deadLetterPrefix() + SubjectToken.encode(namespace.toString()) + '.';
  }

  private String deadLetterPrefix() {
    return stream + ".$dead.";
  }

  /**
   * Encodes an id as a token. If it is too long or cannot be encoded, returns {@code $} and its
   * hash; no encoded id begins with {@code $}.
   */
  public static String token(String id) {
    if (id.length() <= MAX_ID_LENGTH) {
      try {
        return SubjectToken.encode(id);
      } catch (IllegalArgumentException e) {
        // The id has half a surrogate pair, which UTF-8 cannot encode. Use the hash below.
      }
    }
    return '$' + RowKey.sha256(id);
  }

  /**
   * Returns the wildcard for all changes of a document.
   *
   * @throws IllegalArgumentException for a name or id that cannot be encoded
   */
  public String ofAny(Namespace namespace, RawValue id) {
    return ofOperation(namespace, "*", id);
  }

  /** As {@link #ofAny}, for one operation, such as {@code insert} or {@code read}. */
  public String ofOperation(Namespace namespace, String operation, RawValue id) {
    return prefix(namespace) + operation + '.' + SubjectToken.encode(CanonicalKey.of(id));
  }

  /**
   * Returns the subject for the drop of a collection.
   *
   * @throws IllegalArgumentException for a name that cannot be encoded
   */
  public String ofDrop(Namespace namespace) {
    return prefix(namespace) + Operation.DROP.wireName();
  }

  /** As {@link #ofDrop}, for a rename from this name. */
  public String ofRename(Namespace namespace) {
    return prefix(namespace) + Operation.RENAME.wireName();
  }

  private String prefix(Namespace namespace) {
    if (!namespace.equals(lastNamespace)) {
      if (prefixes.size() >= MAX_CACHED_PREFIXES) {
        prefixes.clear();
      }
      lastPrefix =
          prefixes.computeIfAbsent(
              namespace, any -> database(any) + SubjectToken.encode(any.collection()) + '.');
      lastNamespace = namespace;
    }
    return lastPrefix;
  }

  private String database(Namespace namespace) {
    return withDatabase
        ? stream + '.' + SubjectToken.encode(namespace.database()) + '.'
        : stream + '.';
  }
}
