package dev.millrace.source.mongo.options;

import com.mongodb.MongoCommandException;
import dev.millrace.checkpoint.internal.scope.DocumentFingerprints;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.RawValue;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.PrivateFingerprints;
import dev.millrace.source.Secondaries;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.privacy.PrivateFieldRewriter;
import dev.millrace.source.mongo.privacy.RuleHashes;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What to read from a MongoDB deployment, and how.
 *
 * @param uri the connection string, with its secrets; never logged
 * @param subset the filter and the projection
 * @param operations the operations to deliver
 * @param batchSize the maximum number of events in a reply; 0 lets the server fill 16 MB
 * @param privateFields the fields to mask, hash or remove
 * @param rules the event filters and related rules of a target that writes change events
 * @param range the ids to follow in each collection. It does not limit events about whole
 *     collections, and must not change if the pipeline takes snapshots.
 * @param secondaries the reads that go to secondaries
 */
public record MongoSourceOptions(
    String uri,
    Scope scope,
    Subset subset,
    Set<Operation> operations,
    FullDocument fullDocument,
    PreImage preImage,
    int batchSize,
    PrivateFields privateFields,
    EventRules rules,
    IdRange range,
    Secondaries secondaries) {
  public MongoSourceOptions {
    operations = Set.copyOf(operations);
  }

  /** Creates options that follow the whole range of {@code _id}s, and read from the primary. */
  public MongoSourceOptions(
      String uri,
      Scope scope,
      Subset subset,
      Set<Operation> operations,
      FullDocument fullDocument,
      PreImage preImage,
      int batchSize,
      PrivateFields privateFields,
      EventRules rules) {
    this(
        uri,
        scope,
        subset,
        operations,
        fullDocument,
        preImage,
        batchSize,
        privateFields,
        rules,
        IdRange.ALL,
        Secondaries.NONE);
  }

  /**
   * Creates options without event rules, for a target that stores documents rather than change
   * events.
   */
  public MongoSourceOptions(
      String uri,
      Scope scope,
      Subset subset,
      Set<Operation> operations,
      FullDocument fullDocument,
      PreImage preImage,
      int batchSize,
      PrivateFields privateFields) {
    this(
        uri,
        scope,
        subset,
        operations,
        fullDocument,
        preImage,
        batchSize,
        privateFields,
        EventRules.NONE);
  }

  /** Creates options without private fields. */
  public MongoSourceOptions(
      String uri,
      Scope scope,
      Subset subset,
      Set<Operation> operations,
      FullDocument fullDocument,
      PreImage preImage,
      int batchSize) {
    this(uri, scope, subset, operations, fullDocument, preImage, batchSize, PrivateFields.NONE);
  }

  /** Applies the collections that operators have added or removed. */
  public MongoSourceOptions edited(CopyState.Edits edits) {
    return with(scope.edited(edits), range);
  }

  public MongoSourceOptions withoutPrivateFields() {
    return new MongoSourceOptions(
        uri,
        scope,
        subset,
        operations,
        fullDocument,
        preImage,
        batchSize,
        PrivateFields.NONE,
        rules,
        range,
        secondaries);
  }

  /** Returns a copy that does not follow these collections. */
  public MongoSourceOptions leavingOut(Set<Namespace> others) {
    Set<Namespace> own = new HashSet<>(scope.own());
    own.addAll(others);
    return with(
        new Scope(
            scope.database(),
            scope.patterns(),
            own,
            scope.removed(),
            scope.excluded(),
            scope.excludesTemporary(),
            scope.expressions()),
        range);
  }

  /** Returns a copy with another scope and range of {@code _id}s. */
  public MongoSourceOptions with(Scope next, IdRange documents) {
    return with(next, fullDocument, documents);
  }

  /** Returns a copy that asks the server only for an update's changed fields, not its document. */
  public MongoSourceOptions withoutLookup() {
    return with(scope, FullDocument.DELTA, range);
  }

  private MongoSourceOptions with(Scope next, FullDocument updates, IdRange documents) {
    return new MongoSourceOptions(
        uri,
        next,
        subset,
        operations,
        updates,
        preImage,
        batchSize,
        privateFields,
        rules,
        documents,
        secondaries);
  }

  /** Returns a copy that reads from these secondaries. */
  public MongoSourceOptions with(Secondaries members) {
    return new MongoSourceOptions(
        uri,
        scope,
        subset,
        operations,
        fullDocument,
        preImage,
        batchSize,
        privateFields,
        rules,
        range,
        members);
  }

  /**
   * Returns the error without the server's message if that may quote a private value, as the error
   * of a filter expression can. This applies if there are both private fields and a document
   * filter, or if the event filter has {@code $expr}. A target with an event filter hides fields
   * itself, so any value may be private.
   */
  public MongoCommandException redacted(MongoCommandException e) {
    boolean mayQuote =
        (!privateFields.isNone() && subset.filtersAny()) || EventRules.computes(rules.events());
    return mayQuote ? MongoFailures.withoutText(e) : e;
  }

  /**
   * As {@link #redacted(MongoCommandException)}, and also removes the message if the event rules
   * filter this collection's snapshot with {@code $expr}.
   */
  public MongoCommandException redacted(MongoCommandException e, Namespace collection) {
    return EventRules.computes(rules.ofSnapshot(Subset.ALL, collection).filter())
        ? MongoFailures.withoutText(e)
        : redacted(e);
  }

  /** Returns a new rewriter that hides the private fields; null if there are none. */
  public @Nullable PrivateFieldRewriter newRewriter() {
    return privateFields.isNone()
        ? null
        : new PrivateFieldRewriter(privateFields, scope.isDeployment());
  }

  /** Returns a function that hides the private fields of a document. It is not thread-safe. */
  public BiFunction<Namespace, RawValue, RawValue> hiding() {
    PrivateFieldRewriter rewriter = newRewriter();
    return rewriter == null ? (collection, document) -> document : rewriter::document;
  }

  /** Whether the stream fails if an event lacks its pre-image or post-image. */
  public boolean requiresImages() {
    return fullDocument == FullDocument.POST_IMAGE || preImage == PreImage.REQUIRED;
  }

  /** The fingerprint that checkpoints store for these options and edits. */
  public String scopeOf(CopyState.Edits edits) {
    return edited(edits).fingerprint();
  }

  /**
   * A fingerprint that is equal for options that deliver the same events; see {@link
   * dev.millrace.source.Source#scope}. {@code StoredScope} describes the format, and reads it.
   */
  public String fingerprint() {
    SequencedMap<String, String> byPattern = new LinkedHashMap<>();
    subset
        .rules()
        .forEach(it -> byPattern.putIfAbsent(it.collections(), documentsFingerprint(it.subset())));
    String ofDocuments = new DocumentFingerprints(documentsFingerprint(subset), byPattern).text();
    return ofDocuments.isEmpty() ? eventsFingerprint() : ofDocuments + " " + eventsFingerprint();
  }

  private String documentsFingerprint(Subset documents) {
    return Stream.of(documents.fingerprint(), rules.fingerprint(), RuleHashes.ofAll(privateFields))
        .filter(each -> !each.isEmpty())
        .collect(Collectors.joining("+"));
  }

  /** The details of the private fields in {@link #fingerprint}. */
  public PrivateFingerprints privateFingerprints() {
    return RuleHashes.ofCollections(privateFields, scope.database());
  }

  private String eventsFingerprint() {
    String ofCollections =
        operations.containsAll(EnumSet.allOf(Operation.class))
            ? scope.fingerprint()
            : scope.fingerprint()
                + "/"
                + operations.stream()
                    .map(Operation::wireName)
                    .sorted()
                    .collect(Collectors.joining(","));
    return range.isAll() ? ofCollections : ofCollections + "/" + range.fingerprint();
  }

  @Override
  public String toString() {
    return "MongoSourceOptions[" + scope + "]";
  }
}
