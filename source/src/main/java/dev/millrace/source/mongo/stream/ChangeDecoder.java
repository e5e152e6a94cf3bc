package dev.millrace.source.mongo.stream;

import dev.millrace.json.BsonBytes;
import dev.millrace.model.Change;
import dev.millrace.model.Change.Created.Contents;
import dev.millrace.model.Event;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.model.RawValue;
import dev.millrace.source.FullDocument;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.lookup.DocumentLookup;
import dev.millrace.source.mongo.lookup.PositionCollections;
import dev.millrace.source.mongo.options.EventRules;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.privacy.PrivateFieldRewriter;
import dev.millrace.source.mongo.protocol.CollectionEvent;
import dev.millrace.source.mongo.protocol.EventFields;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.StreamCommands;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Decodes change events into {@link Change}s, usually without copying their bytes. It skips events
 * of collections that the pipeline does not replicate (those outside its scope), joins the
 * fragments of events that the server has split, adds missing documents and hides private fields.
 * Each stream has one decoder, which one thread calls with the events in order.
 */
public final class ChangeDecoder {
  /** Limits the cache, because an application may create new collections endlessly. */
  private static final int MAX_REMEMBERED = 20_000;

  private final Scope scope;
  private final Set<Operation> operations;
  private final FullDocument fullDocument;
  private final @Nullable CollectionChanges collections;
  private final @Nullable DocumentLookup lookup;
  private final @Nullable PositionCollections positions;
  private final @Nullable PrivateFieldRewriter privateFields;
  private final Subset subset;
  private final Consumer<Namespace> checkNew;
  private final boolean keepsUpdates;

  /**
   * Whether a delete becomes a replace if another shard still has the {@code _id}. If false, such a
   * delete is skipped. It is false if the pipeline delivers no inserts, updates or replaces, or has
   * an event filter.
   */
  private final boolean deliversSurvivors;

  private final FragmentJoiner fragments = new FragmentJoiner();

  /** Caches {@link Scope#includes}, which tests every pattern. */
  private final Map<Namespace, Boolean> included = new HashMap<>();

  /** Caches the namespace of the previous event, which the next one usually has too. */
  private byte[] lastNamespaceBytes = {};

  private Namespace lastNamespace = new Namespace("", "");
  private boolean lastInScope;

  /** Creates a decoder that never queries the server. */
  public ChangeDecoder(Scope scope, Set<Operation> operations, FullDocument fullDocument) {
    this(
        scope,
        operations,
        fullDocument,
        null,
        null,
        null,
        null,
        Subset.ALL,
        any -> {},
        EventRules.NONE);
  }

  /**
   * @param operations the operations to deliver
   * @param collections interprets misleading create, drop and rename events; null to deliver them
   *     as the server reports them
   * @param lookup reads the documents that events lack; null to read none
   * @param positions identifies the collections that store resume positions, whose events are
   *     skipped; null to deliver those too
   * @param privateFields hides private fields; null if there are none
   * @param checkNew called with the name of each created or renamed collection; throws if the
   *     pipeline cannot replicate it
   */
  ChangeDecoder(
      Scope scope,
      Set<Operation> operations,
      FullDocument fullDocument,
      @Nullable CollectionChanges collections,
      @Nullable DocumentLookup lookup,
      @Nullable PositionCollections positions,
      @Nullable PrivateFieldRewriter privateFields,
      Subset subset,
      Consumer<Namespace> checkNew,
      EventRules rules) {
    this.scope = scope;
    this.operations = Set.copyOf(operations);
    this.fullDocument = fullDocument;
    this.collections = collections;
    this.lookup = lookup;
    this.positions = positions;
    this.privateFields = privateFields;
    this.subset = subset;
    this.checkNew = checkNew;
    this.keepsUpdates = rules.keepsUpdates();
    this.deliversSurvivors =
        rules.events().isEmpty()
            && Stream.of(Operation.INSERT, Operation.UPDATE, Operation.REPLACE)
                .anyMatch(operations::contains);
  }

  /** Whether fragments of an event are still missing. The stream cannot resume from here. */
  public boolean isInsideEvent() {
    return fragments.isOpen();
  }

  /** False while the lookups that the reply's first events need are still running. */
  boolean isReady(RawReply reply) {
    return lookup == null || lookup.isReady(reply);
  }

  /** Releases a reply after all its events were decoded. */
  void release(RawReply reply) {
    if (lookup != null) {
      lookup.release(reply);
    }
  }

  /**
   * Decodes the event at an offset.
   *
   * @return null for an incomplete event, an event outside the scope, an unwanted operation or an
   *     invalidate
   */
  public Change.@Nullable Streamed decode(byte[] bytes, int offset) {
    EventFields f = new EventFields(bytes, offset);
    if (f.splitAt != 0) {
      byte[] whole =
          fragments.add(f.raw, RawValue.document(bytes, f.splitAt, f.lengthAt(f.splitAt)));
      if (whole == null) {
        return null;
      }
      f = new EventFields(whole, 0);
    }
    Operation operation = f.operation();
    if (operation == null || !operation.isOnDocument()) {
      return onCollection(f, operation);
    }
    Namespace namespace = operations.contains(operation) ? namespaceInScope(f) : null;
    return namespace == null ? null : onDocument(f, operation, namespace);
  }

  private Change.@Nullable Streamed onCollection(EventFields f, @Nullable Operation operation) {
    CollectionEvent described = CollectionEvent.of(f);
    if (collections != null) {
      if (collections.isRepeated(described)) {
        return null;
      }
      collections.note(described);
    }
    if (operation == Operation.CREATE || operation == Operation.RENAME) {
      checkNew.accept(Objects.requireNonNullElse(described.renamedTo(), described.namespace()));
    }
    // After some events, a collection can have documents for which there are no insert events, as
    // with cloneCollectionAsCapped. Deliver such an event even if its operation is filtered out, so
    // that the pipeline can warn of these documents.
    if (operation == null
        || !(operations.contains(operation)
            || (collections != null && collections.hidesDocuments(described)))) {
      return null;
    }
    Namespace namespace = described.namespace();
    if (operation != Operation.RENAME) {
      requireOwnDatabase(namespace);
    }
    Event event = f.event(operation, namespace);
    return switch (operation) {
      case DROP_DATABASE ->
          scope.includesDatabase(namespace.database()) ? new Change.DatabaseDropped(event) : null;
      case RENAME -> renamed(f, event);
      case DROP -> isDropped(namespace) ? dropped(event, described) : null;
      default ->
          scope.includes(namespace)
                  && (positions == null || !positions.willStorePositions(namespace))
              ? Change.Created.of(
                  event,
                  namespace,
                  collections == null ? Contents.EMPTY : collections.contentsAfter(described))
              : null;
    };
  }

  private Change.@Nullable Streamed renamed(EventFields f, Event event) {
    Namespace from = event.namespace();
    Namespace to = f.namespace(f.toAt);
    if (!scope.includes(from) && !scope.includes(to)) {
      return null;
    }
    if (Scope.isBeingConverted(from) || scope.excludes(from)) {
      return Change.Created.of(event, to, Contents.UNREPORTED);
    }
    if (scope.excludes(to)) {
      return new Change.Dropped(f.as(Operation.DROP).without("to").event(Operation.DROP, from));
    }
    if (scope.includes(from) && scope.includes(to)) {
      boolean mayMove = privateFields == null || privateFields.mayMove(from, to);
      if (!mayMove || !subset.of(from).fingerprint().equals(subset.of(to).fingerprint())) {
        return new Change.Dropped(f.as(Operation.DROP).event(Operation.DROP, from));
      }
    }
    return new Change.Renamed(event, to);
  }

  private Change.Streamed dropped(Event event, CollectionEvent drop) {
    return collections != null && collections.survives(drop)
        ? Change.Created.of(event, event.namespace(), Contents.UNREPORTED)
        : new Change.Dropped(event);
  }

  private boolean isDropped(Namespace namespace) {
    if (!scope.includes(namespace)) {
      return false;
    }
    boolean isData = positions == null || !positions.storesPositions(namespace);
    if (positions != null) {
      positions.forget(namespace);
      lastNamespaceBytes = new byte[0];
    }
    return isData;
  }

  private Change.@Nullable Streamed onDocument(
      EventFields f, Operation operation, Namespace namespace) {
    EventFields completed = completed(f, namespace);
    if (completed == null) {
      return null;
    }
    EventFields full = withoutPrivate(completed, namespace);
    List<String> removed = removedFromKey(completed, full);
    RawValue id = full.id();
    if (full.fullType == BsonBytes.DOCUMENT) {
      Operation actual = operation == Operation.DELETE ? Operation.REPLACE : operation;
      RawValue document = RawValue.document(full.bytes, full.fullAt, full.lengthAt(full.fullAt));
      return actual == operation || deliversSurvivors
          ? new Change.Upsert(full.event(actual, namespace, removed), id, document)
          : null;
    }
    if (operation == Operation.DELETE) {
      return new Change.Delete(full.event(operation, namespace, removed), id);
    }
    if (fullDocument == FullDocument.DELTA || keepsUpdates) {
      return new Change.Patch(full.event(operation, namespace, removed), id);
    }
    // The lookup found nothing: the document was deleted, or no longer matches the filter. Deliver
    // a delete, if deletes are replicated. Otherwise the old version stays in the target.
    if (!operations.contains(Operation.DELETE)) {
      return null;
    }
    return new Change.Delete(
        full.as(Operation.DELETE).event(Operation.DELETE, namespace, removed), id);
  }

  /** Hides private fields, also in pre-images and keys. Every event of a document passes here. */
  private EventFields withoutPrivate(EventFields f, Namespace namespace) {
    if (privateFields == null) {
      return f;
    }
    RawValue event = privateFields.event(namespace, f.raw);
    return event.equals(f.raw) ? f : new EventFields(event.bytes(), event.offset());
  }

  private static List<String> removedFromKey(EventFields original, EventFields hidden) {
    // withoutPrivate returns its argument if it has hidden nothing.
    if (hidden == original) {
      return List.of();
    }
    List<String> left = hidden.keyFields();
    return original.keyFields().stream().filter(it -> !left.contains(it)).toList();
  }

  /**
   * Adds the document to an update that needs a lookup. On a sharded cluster, turns a delete into a
   * replace if another document has its {@code _id}. Also removes the field that marks an event as
   * shrunk by the server. Returns null to skip the event.
   */
  private @Nullable EventFields completed(EventFields event, Namespace namespace) {
    EventFields f = lookup == null ? event : lookup.complete(event, namespace);
    return f != null && f.slimmed ? f.without(StreamCommands.SLIMMED) : f;
  }

  /** Returns the event's namespace; null if it is outside the scope, or stores resume positions. */
  private @Nullable Namespace namespaceInScope(EventFields f) {
    int length = f.nsAt == 0 ? 0 : f.lengthAt(f.nsAt);
    if (length == 0) {
      throw unattributed("no collection");
    }
    if (!Arrays.equals(
        lastNamespaceBytes, 0, lastNamespaceBytes.length, f.bytes, f.nsAt, f.nsAt + length)) {
      lastNamespaceBytes = Arrays.copyOfRange(f.bytes, f.nsAt, f.nsAt + length);
      lastNamespace = f.namespace(f.nsAt);
      requireOwnDatabase(lastNamespace);
      lastInScope = isIncluded(lastNamespace);
      if (lastInScope && positions != null) {
        lastInScope =
            positions.isUndecided(lastNamespace)
                ? !storesPositions(positions, f, lastNamespace)
                : !positions.storesPositions(lastNamespace);
        if (positions.isUndecided(lastNamespace)) {
          lastNamespaceBytes = new byte[0];
        }
      }
    }
    return lastInScope ? lastNamespace : null;
  }

  /**
   * Checks at a collection's first event whether it stores resume positions. If that needs a query,
   * the collections of the following events are checked too.
   */
  private boolean storesPositions(
      PositionCollections positions, EventFields f, Namespace namespace) {
    BsonDocument document = f.document();
    boolean needsQuery = document == null || !positions.decidesByDocument();
    Boolean ahead = (lookup != null && needsQuery) ? lookup.storesPositions(f, namespace) : null;
    return ahead != null ? ahead : positions.storesPositions(namespace, document);
  }

  /**
   * The stream of one database has no events of others, so such an event may belong to any
   * collection.
   */
  private void requireOwnDatabase(Namespace namespace) {
    if (!scope.isDeployment() && !namespace.database().equals(scope.database())) {
      throw unattributed(
          "%s in the change stream of database %s".formatted(namespace, scope.database()));
    }
  }

  private static MillraceException unattributed(String named) {
    return Failure.fatal(
        "MR-SOURCE-EVENT",
        "Millrace cannot tell which collection has changed, because an event names %s. If a proxy changes names, connect to MongoDB directly"
            .formatted(named));
  }

  private boolean isIncluded(Namespace namespace) {
    if (included.size() == MAX_REMEMBERED) {
      included.clear();
    }
    return included.computeIfAbsent(namespace, scope::includes);
  }

  /** The token of an event, without decoding the rest. */
  public static Position position(byte[] bytes, int offset) {
    return new EventFields(bytes, offset).token();
  }

  /**
   * Whether an event or a fragment is at or before a position. All fragments of the position's own
   * event are treated as at that position, even if the server now splits it into more parts.
   */
  static boolean isAtOrBefore(byte[] bytes, int offset, Position position) {
    EventFields f = new EventFields(bytes, offset);
    Position token = f.token();
    if (token.compareTo(position) <= 0) {
      return true;
    }
    return f.splitAt != 0
        && position
            .data()
            .startsWith(
                FragmentJoiner.withoutNumber(
                    token.data(),
                    RawValue.document(bytes, f.splitAt, f.lengthAt(f.splitAt)).toDocument()));
  }
}
