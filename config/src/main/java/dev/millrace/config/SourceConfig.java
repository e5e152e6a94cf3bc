package dev.millrace.config;

import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.settings.Secret;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.ScanLimit;
import dev.millrace.source.Scanning;
import dev.millrace.source.Secondaries;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.source.Views;
import dev.millrace.source.mongo.MongoUri;
import dev.millrace.source.mongo.options.Scope;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The source settings of a pipeline.
 *
 * @param uri the MongoDB connection string, with its secrets
 * @param database the followed database; empty for the whole deployment
 * @param collections names and patterns with {@code *}; empty means all. Without a {@code
 *     database}, they have the form {@code database.collection}.
 * @param exclude names and patterns that are left out, even if {@code collections} has them
 * @param subset the filter and the projection
 * @param operations the operations to deliver
 * @param isFullDocumentSet false if {@code fullDocument} is only the default
 * @param start where a pipeline without a stored position begins
 * @param privateFields the fields to mask, hash or remove
 * @param secondaries the reads that go to secondaries
 * @param scanLimit how fast snapshots and {@code verify} read
 * @param scanning whether the pipeline scans instead of following a change stream
 * @param views if there are any, {@code collections} has their names
 */
public record SourceConfig(
    Secret uri,
    Optional<String> database,
    List<String> collections,
    List<String> exclude,
    Subset subset,
    Set<Operation> operations,
    FullDocument fullDocument,
    boolean isFullDocumentSet,
    PreImage preImage,
    StartFrom start,
    PrivateFields privateFields,
    Secondaries secondaries,
    ScanLimit scanLimit,
    Scanning scanning,
    Views views) {
  public SourceConfig {
    collections = List.copyOf(collections);
    exclude = List.copyOf(exclude);
    operations = Set.copyOf(operations);
    if (secondaries.isOptional() && (scanning.when() == Scanning.When.ALWAYS || !views.isNone())) {
      // Scans and views read from the primary, whatever the URI prefers.
      secondaries = Secondaries.NONE;
    }
  }

  /** Creates settings without private fields or a scan limit, whose URI chooses the secondaries. */
  public SourceConfig(
      Secret uri,
      Optional<String> database,
      List<String> collections,
      Subset subset,
      Set<Operation> operations,
      FullDocument fullDocument,
      PreImage preImage,
      StartFrom start) {
    this(
        uri,
        database,
        collections,
        List.of(),
        subset,
        operations,
        fullDocument,
        /* isFullDocumentSet= */ false,
        preImage,
        start,
        PrivateFields.NONE,
        MongoUri.impliedSecondaries(uri.reveal(), List.of()),
        ScanLimit.NONE,
        Scanning.NEVER,
        Views.NONE);
  }

  /**
   * Returns a copy in which updates have their whole document, even if {@code delta} is configured.
   * Some targets require that.
   */
  SourceConfig withDocuments() {
    return fullDocument != FullDocument.DELTA
        ? this
        : new SourceConfig(
            uri,
            database,
            collections,
            exclude,
            subset,
            operations,
            FullDocument.LOOKUP,
            isFullDocumentSet,
            preImage,
            start,
            privateFields,
            secondaries,
            scanLimit,
            scanning,
            views);
  }

  /** The word for what the pipeline reads, in messages. */
  public String noun() {
    return views.isNone() ? "collection" : "view";
  }

  public SourceConfig with(ScanLimit limit) {
    return with(limit, scanning);
  }

  SourceConfig with(ScanLimit limit, Scanning scans) {
    return new SourceConfig(
        uri,
        database,
        collections,
        exclude,
        subset,
        operations,
        fullDocument,
        isFullDocumentSet,
        preImage,
        start,
        privateFields,
        secondaries,
        limit,
        scans,
        views);
  }

  /** Whether the settings name exactly one collection, without a pattern. */
  public boolean followsOneCollection() {
    return collections.size() == 1 && !NamePattern.isPattern(collections.getFirst());
  }

  /** Describes the followed collections for messages: {@code shop: orders_*, users}. */
  public String summary() {
    String what = collections.isEmpty() ? "all collections" : String.join(", ", collections);
    return database.orElse("all databases")
        + ": "
        + what
        + (exclude.isEmpty() ? "" : " except " + String.join(", ", exclude));
  }

  /** The {@link #collections} in all their meanings: with and without a leading database name. */
  public List<String> patterns() {
    return CollectionNames.withAndWithoutDatabase(collections, database);
  }

  /** Whether {@link #exclude} leaves out this name, or all that this pattern matches. */
  public boolean excludes(String name) {
    return NamePattern.matchesAny(exclusions(), name);
  }

  private Set<String> exclusions() {
    return exclude.stream()
        .flatMap(name -> CollectionNames.meanings(name, database))
        .collect(Collectors.toSet());
  }

  /** The collections that are followed, without Millrace's own. */
  public Scope scope(Set<Namespace> own) {
    return new Scope(
        database.orElse(null),
        patterns(),
        own,
        Set.of(),
        exclusions(),
        !exclude.isEmpty() || !subset.rules().isEmpty());
  }

  /** Whether the target gets the current state of every document that exists. */
  public boolean replicatesEveryWrite() {
    return operations.containsAll(Set.of(Operation.INSERT, Operation.UPDATE, Operation.REPLACE));
  }
}
