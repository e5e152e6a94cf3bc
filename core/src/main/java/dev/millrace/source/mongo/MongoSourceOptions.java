package dev.millrace.source.mongo;

import com.mongodb.MongoCommandException;
import dev.millrace.internal.Internal;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.internal.connection.MongoFailures;
import dev.millrace.source.mongo.internal.privacy.KeyedHash;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How a deployment is followed.
 *
 * @param uri the connection string, with its secrets; never logged
 * @param subset which documents, and what of them
 * @param operations those that are delivered
 * @param batchSize most events in one reply; 0 leaves it to the server, which fills 16 MB
 * @param privateFields what is changed in documents before anything else gets them
 * @param rules how changes of documents are delivered
 * @param range which documents of each collection are followed. Events about whole collections come
 *     in any case. A pipeline that takes snapshots keeps its range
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
    IdRange range) {
  private static final int FINGERPRINT_LENGTH = 16;

  public MongoSourceOptions {
    operations = Set.copyOf(operations);
  }

  /** With all documents of the subset. */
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
        IdRange.ALL);
  }

  /** For a target that keeps a table. */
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

  /** Without private fields. */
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

  /** With the scope as an operator's edits leave it. */
  MongoSourceOptions edited(CopyState.Edits edits) {
    return with(scope.edited(edits), range);
  }

  /** Without these collections. */
  MongoSourceOptions leavingOut(Set<Namespace> others) {
    Set<Namespace> own = new HashSet<>(scope.own());
    own.addAll(others);
    return with(new Scope(scope.database(), scope.patterns(), own, scope.removed()), range);
  }

  /** The same for other collections, or for other documents of them. */
  public MongoSourceOptions with(Scope next, IdRange documents) {
    return with(next, fullDocument, documents);
  }

  /** With updates as what they changed. */
  @Internal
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
        documents);
  }

  /**
   * What the server says, without the text if that may quote a private value: an expression of a
   * filter that fails for a document names what it cannot convert. A target with rules hides fields
   * by itself, so any value may be private.
   */
  @Internal
  public MongoCommandException shown(MongoCommandException e) {
    boolean mayQuote =
        (!privateFields.isNone() && subset.isFiltering()) || EventRules.computes(rules.events());
    return mayQuote ? MongoFailures.withoutText(e) : e;
  }

  /** The same, of a snapshot of this collection. */
  @Internal
  public MongoCommandException shown(MongoCommandException e, Namespace collection) {
    return EventRules.computes(rules.ofSnapshot(Subset.ALL, collection).filter())
        ? MongoFailures.withoutText(e)
        : shown(e);
  }

  /** Whether the server ends the stream at an event that it has no image of. */
  @Internal
  public boolean requiresImages() {
    return fullDocument == FullDocument.POST_IMAGE || preImage == PreImage.REQUIRED;
  }

  /** The text that a stream's checkpoints have, with an operator's edits. */
  public String scopeOf(CopyState.Edits edits) {
    return edited(edits).fingerprint();
  }

  /**
   * Equal when the same events come: kept beside a position. Where it is not all of the documents
   * that come, which and what of them stands in front, and a blank behind that.
   */
  @Internal
  public String fingerprint() {
    String ofDocuments =
        Stream.of(subset.fingerprint(), rules.fingerprint(), ofPrivateFields())
            .filter(each -> !each.isEmpty())
            .collect(Collectors.joining("+"));
    return ofDocuments.isEmpty() ? ofEvents() : ofDocuments + " " + ofEvents();
  }

  /** Depends on the key too, because every hash does. */
  private String ofPrivateFields() {
    if (privateFields.isNone()) {
      return "";
    }
    String all =
        privateFields.fields().stream()
            .map(each -> each.treatment() + " " + each.collections() + " " + each.path())
            .sorted()
            .collect(Collectors.joining("\n"));
    return new KeyedHash(privateFields.hashKey()).of(all).substring(0, FINGERPRINT_LENGTH);
  }

  private String ofEvents() {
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
