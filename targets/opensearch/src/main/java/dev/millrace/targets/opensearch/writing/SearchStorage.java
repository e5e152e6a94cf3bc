package dev.millrace.targets.opensearch.writing;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.sink.parts.ProgressCheck;
import dev.millrace.source.PrivateFields;
import dev.millrace.table.DeclaredTypes;
import dev.millrace.table.Row;
import dev.millrace.table.TableView;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.opensearch.client.Cluster;
import dev.millrace.targets.opensearch.client.Json;
import dev.millrace.targets.opensearch.client.Request;
import dev.millrace.targets.opensearch.client.SearchClient;
import dev.millrace.targets.opensearch.client.SearchFailures;
import dev.millrace.targets.opensearch.client.SearchHttp;
import dev.millrace.targets.opensearch.index.DocumentIds;
import dev.millrace.targets.opensearch.index.Documents;
import dev.millrace.targets.opensearch.index.Index;
import dev.millrace.targets.opensearch.index.IndexNames;
import dev.millrace.targets.opensearch.index.IndexRebuild;
import dev.millrace.targets.opensearch.index.Indexes;
import dev.millrace.targets.opensearch.index.KeyPages;
import dev.millrace.writer.storage.Blame;
import dev.millrace.writer.storage.RowBatch;
import dev.millrace.writer.storage.StaleRows;
import dev.millrace.writer.storage.TableEntry;
import dev.millrace.writer.storage.TableStorage;
import dev.millrace.writer.storage.UserTables;
import dev.millrace.writer.storage.internal.NativeStorage;
import dev.millrace.writer.storage.internal.RemovableStorage;
import dev.millrace.writer.storage.internal.SharedStorage;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Implements {@link TableStorage} with one OpenSearch or Elasticsearch index for each table. It
 * connects at its first use.
 *
 * <p>A <em>table</em> holds the documents (<em>rows</em>) of one collection. Tables with
 * <em>reserved</em> names, which begin with {@code millrace_}, hold Millrace's own state instead.
 */
public final class SearchStorage
    implements TableStorage, UserTables, SharedStorage, RemovableStorage, NativeStorage {
  /**
   * The definition of the index for a temporary collection of MongoDB's {@code $out}. Its documents
   * are later copied to the final index, so this overrides any ingest pipeline or {@code _source}
   * filter of a user's template that would alter them.
   */
  private static final String UNCHANGED_DOCUMENTS =
      "{'settings': {'default_pipeline': '_none', 'final_pipeline': '_none'}, 'mappings': {'_source': {'excludes': ['_millrace.none']}}}";

  private final Cluster cluster;
  private final IndexNames names;
  private final DocumentIds ids;
  private final Optional<Boolean> nativeSetting;

  /**
   * The pipeline's format, from the takeover on. If true, a new index prefers document ids without
   * the quotes or braces that show their BSON type: the text "7" can get the id {@code 7} instead
   * of {@code "7"} (see {@code NativeIds}). The index also maps coordinates and vectors to the
   * server's geo and vector field types.
   */
  private boolean isNative;

  /** What MongoDB knows about the fields of each collection. It helps to choose their mappings. */
  private final DeclaredTypes source;

  private final SearchClient client;
  private final Indexes indexes;
  private final Map<String, SearchTable> openTables = new HashMap<>();

  /** For each table, the reader that {@code readKeys} continues with at its next call. */
  private final Map<String, KeyPages> keyPages = new HashMap<>();

  /** The tables that were written since their last refresh. */
  private final Set<String> needRefresh = new HashSet<>();

  /**
   * The tables whose indexes this storage has opened, or that {@code isReplaced} has found not to
   * be replaced. If such an index disappears, it must not silently be created again, because the
   * new one would lack the rows.
   */
  private final Set<String> mustExist = new HashSet<>();

  /** Throws if this instance is no longer the leader. */
  private Runnable requireLeader = () -> {};

  public SearchStorage(
      Cluster cluster,
      IndexNames names,
      DocumentIds ids,
      Optional<Boolean> nativeSetting,
      SinkContext context) {
    this.cluster = cluster;
    this.names = names;
    this.ids = ids;
    this.nativeSetting = nativeSetting;
    this.source = context.types();
    this.client = new SearchClient(new SearchHttp(cluster, names.state()), context.watched());
    this.indexes = new Indexes(client);
  }

  public Indexes indexes() {
    return indexes;
  }

  /**
   * Returns a reader of the table's documents. It looks up the index's format of document ids at
   * each call, because an index that was dropped or rebuilt can have another format.
   */
  public Documents documents(String table) {
    String name = names.index(table);
    return new Documents(
        client,
        name,
        TableEntry.isReserved(table)
            ? ids
            : indexes.findAll(name).stream().findFirst().map(it -> it.ids(ids)).orElse(ids));
  }

  @Override
  public String name() {
    return cluster.name();
  }

  @Override
  public String codePrefix() {
    return SearchFailures.PREFIX;
  }

  @Override
  public String tableName(String wanted) {
    return names.table(wanted);
  }

  @Override
  public String renamingAdvice() {
    return "An index cannot be renamed: add an alias for your queries, or fill new indexes with another `sink.prefix`";
  }

  @Override
  public String otherPlace() {
    return "another `sink.prefix`";
  }

  @Override
  public boolean leavesAlone(String table) {
    return isOfAnotherPrefix(table);
  }

  @Override
  public boolean replacesProgram() {
    return ids.equals(DocumentIds.MONSTACHE);
  }

  @Override
  public int maxKeyBytes() {
    return DocumentIds.MAX_BYTES;
  }

  /**
   * Collects changes for a second. More frequent requests would each make the server sync its log
   * to disk, and searches would still see the changes only after the next refresh.
   */
  @Override
  public Duration batchInterval() {
    return Duration.ofSeconds(1);
  }

  @Override
  public Optional<ProgressCheck> progressCheck() {
    return Optional.of(client::isMakingProgress);
  }

  @Override
  public Optional<SharedStorage> sharing() {
    return Optional.of(this);
  }

  @Override
  public Optional<RemovableStorage> removal() {
    return Optional.of(this);
  }

  @Override
  public Optional<NativeStorage> formats() {
    return Optional.of(this);
  }

  /** The queries of monstache's users expect points and embeddings as the server maps them. */
  @Override
  public Optional<Boolean> nativeSetting() {
    return nativeSetting.isEmpty() && replacesProgram() ? Optional.of(false) : nativeSetting;
  }

  @Override
  public Optional<Boolean> isNativeTable(String table) {
    return PrivateFields.isTableOfTemporary(table)
        ? Optional.empty()
        : indexes.findAll(names.index(table)).stream()
            .filter(Index::hasFormat)
            .findFirst()
            .map(Index::isNative);
  }

  @Override
  public void useFormat(boolean isNative) {
    this.isNative = isNative;
  }

  /** Whether an index that fails in this way has lost no documents, and so needs no snapshot. */
  @Override
  public boolean leavesRowsIntact(Failure failure) {
    return Set.of(SearchFailures.BLOCKED, SearchFailures.PRIVILEGE).contains(failure.code());
  }

  /** Runs the writes of several tables in turns: one runs while the others wait for the server. */
  @Override
  public void runTogether(List<Runnable> writes) {
    client.turns().run(writes);
  }

  @Override
  public void takeOver(Runnable leaderCheck) {
    requireLeader = leaderCheck;
  }

  @Override
  public Set<String> listTables() {
    return indexes.names(names.prefix()).stream()
        .map(it -> it.substring(names.prefix().length()))
        .collect(Collectors.toSet());
  }

  /**
   * Returns a test of whether a table exists, which sends one request for each index. If the
   * request fails for that index alone, as for a missing privilege, the table counts as existing.
   * The error then recurs when the table is used, where it affects only one collection.
   */
  @Override
  public Predicate<String> existingTables() {
    return table -> ignoringIndexError(() -> !indexes.findAll(names.index(table)).isEmpty(), true);
  }

  /** Returns the request's result, or {@code otherwise} if its error is attributed to one index. */
  private static boolean ignoringIndexError(BooleanSupplier request, boolean otherwise) {
    try {
      return request.getAsBoolean();
    } catch (MillraceException e) {
      if (!Blame.isAssigned(e)) {
        throw e;
      }
      return otherwise;
    }
  }

  /**
   * Whether another program has replaced the index. Millrace adds a numbered alias to each index
   * that it writes to, and {@code epoch()} returns that number. An index without such an alias has
   * epoch 0, and is not the original.
   */
  @Override
  public boolean isReplaced(String table) {
    boolean isReplaced =
        ignoringIndexError(() -> indexes.require(names.index(table)).epoch() == 0, false);
    if (!isReplaced) {
      mustExist.add(table);
    }
    return isReplaced;
  }

  @Override
  public void createTable(String table) {
    String name = names.index(table);
    if (TableEntry.isReserved(table)) {
      new RecordIndex(indexes, name).create();
      return;
    }
    Optional<Index> found = indexes.find(name);
    found.ifPresent(names.mark()::refuseForeign);
    if (mustExist.contains(table) && found.filter(it -> it.epoch() > 0).isEmpty()) {
      throw SearchFailures.changed("index %s was deleted or replaced".formatted(name));
    }
    Index index = found.orElseGet(() -> create(table));
    openTables.put(
        table,
        new SearchTable(
            name,
            isNative(table) ? indexes.makeNativeIfNew(index) : index,
            indexes,
            it -> new IndexWriter(indexes, it, ids, source, names.mark(), requireLeader)));
    mustExist.add(table);
  }

  private boolean isNative(String table) {
    return isNative && !PrivateFields.isTableOfTemporary(table);
  }

  private Index create(String table) {
    String name = names.index(table);
    String definition = PrivateFields.isTableOfTemporary(table) ? UNCHANGED_DOCUMENTS : "{}";
    // The mark in the mapping's _meta later shows that Millrace has created this index.
    ObjectNode body = Indexes.marked(Json.of(definition));
    Optional<String> refusal =
        isNative(table) ? indexes.createForVectors(name, body) : indexes.create(name, body);
    if (refusal.filter(it -> it.contains("[excludes]")).isPresent()) {
      // Elastic's serverless projects refuse _source.excludes. No user's template can set it there
      // either, so there is nothing to override. Try again without it.
      body.withObjectProperty("mappings").remove("_source");
      refusal = indexes.create(name, body);
    }
    refusal.ifPresent(reason -> {
      throw Indexes.unsuitable(name, "the server refuses to create it (%s)".formatted(reason));
    });
    return indexes.require(name);
  }

  private SearchTable opened(String table) {
    return Objects.requireNonNull(openTables.get(table), "the table was not created");
  }

  @Override
  public void dropTable(String table) {
    openTables.remove(table);
    needRefresh.remove(table);
    mustExist.remove(table);
    if (!isOfAnotherPrefix(table)) {
      new IndexRebuild(indexes, names.index(table)).cancel();
      indexes.find(names.index(table)).ifPresent(indexes::delete);
    }
  }

  @Override
  public String label(String table) {
    return "index " + names.index(table);
  }

  @Override
  public List<String> dropCommands(String table) {
    return ownIndexes(table).map(it -> "DELETE " + Request.step(it.name())).toList();
  }

  @Override
  public void fence(String table) {
    // An index without an epoch has no writer. It must keep showing that it was replaced.
    ownIndexes(table)
        .filter(it -> it.epoch() > 0)
        .forEach(it -> new Fence(indexes, it, names.mark(), requireLeader));
  }

  /** The table's index, and the one that a rebuild fills. The name of either can be an alias. */
  private Stream<Index> ownIndexes(String table) {
    return Stream.of(names.index(table) + Index.NEXT, names.index(table))
        .map(indexes::findAll)
        .filter(it -> it.size() == 1)
        .map(List::getFirst)
        .filter(it -> !names.mark().isForeign(it));
  }

  private boolean isOfAnotherPrefix(String table) {
    return indexes.findAll(names.index(table)).stream().anyMatch(names.mark()::isForeign);
  }

  @Override
  public boolean canRenameTables() {
    return false;
  }

  @Override
  public void renameTable(String from, String to) {
    throw new UnsupportedOperationException("an index cannot be renamed");
  }

  @Override
  public void writeRows(String table, RowBatch batch) {
    if (TableEntry.isReserved(table)) {
      new RecordIndex(indexes, names.index(table)).write(batch);
    } else {
      needRefresh.add(table);
      opened(table).write(batch);
    }
  }

  /**
   * Passes on the keys of the stale rows, except those that must stay ({@code spared}). Returns
   * true, which tells the caller that it need not read all rows to find them.
   */
  @Override
  public boolean readStaleKeys(String table, StaleRows stale, Consumer<String> keys) {
    opened(table)
        .live()
        .refreshed()
        .scrollOlderThan(
            stale.version(),
            stale.includesVersion(),
            hits ->
                hits.stream()
                    .map(Documents.Hit::key)
                    .filter(key -> !stale.spared().contains(key))
                    .forEach(keys));
    return true;
  }

  /** Deletes the stale rows. Returns true, so that the caller does not delete them itself. */
  @Override
  public boolean removeStaleRows(String table, StaleRows stale) {
    opened(table).removeStale(stale);
    return true;
  }

  @Override
  public void beginSnapshot(String table, String version) {
    opened(table).beginSnapshot(version);
  }

  /** Returns true if the snapshot has filled a new index that replaces the table's old one. */
  @Override
  public boolean endSnapshot(String table, String version) {
    return opened(table).endSnapshot(version);
  }

  /**
   * Refreshes the written indexes, except those with an explicit {@code refresh_interval}: there
   * the user has chosen when searches see changes.
   */
  @Override
  public void makeVisible() {
    for (String table : needRefresh) {
      Index index = opened(table).live().index();
      if (!index.settings().has("index.refresh_interval")) {
        // A broken index must not hold up the others. Ignore the error: the next write to that
        // index reports it.
        ignoringIndexError(
            () -> {
              indexes.refresh(index.name());
              return true;
            },
            false);
      }
    }
    needRefresh.clear();
  }

  @Override
  public List<String> readKeys(String table, @Nullable String after, int limit) {
    if (after == null) {
      keyPages.remove(table);
    }
    return keyPages.computeIfAbsent(table, it -> new KeyPages(documents(it))).read(after, limit);
  }

  @Override
  public void readRows(String table, Collection<String> keys, TableView.Shown rows) {
    documents(table)
        .get(keys, it -> rows.row(it.key(), it.document().restore(it.key()), it.version()));
  }

  @Override
  public Optional<UserTables> userTables() {
    return Optional.of(this);
  }

  /**
   * Implements {@code UserTables}: whether a user has created or customized the index. Never true
   * for a temporary collection of {@code $out}, even if a dynamic template has added fields to its
   * index.
   */
  @Override
  public boolean contains(String table) {
    return !PrivateFields.isTableOfTemporary(table)
        && indexes.find(names.index(table)).filter(Index::isCustomized).isPresent();
  }

  @Override
  public boolean hasRows(String table) {
    indexes.refresh(names.index(table));
    return documents(table).count() > 0;
  }

  /** Deletes all documents, but keeps the index with its mapping and settings. */
  @Override
  public void empty(String table) {
    mustExist.remove(table);
    if (isOfAnotherPrefix(table)) {
      return;
    }
    createTable(table);
    opened(table).removeAll();
    mustExist.remove(table);
  }

  /**
   * Reads all rows of table {@code from} in pages, and gives them this version. The caller writes
   * them to table {@code to}.
   */
  @Override
  public void readForCopy(
      String from, String to, String version, Consumer<Map<String, Row>> pages) {
    IndexWriter index = opened(from).live();
    index
        .refreshed()
        .scroll(
            Documents.all(),
            hits ->
                index.readRows(
                    hits.stream().map(Documents.Hit::key).toList(), any -> version, pages));
  }

  @Override
  public void close() {
    client.close();
  }
}
