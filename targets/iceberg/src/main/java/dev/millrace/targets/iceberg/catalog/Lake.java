package dev.millrace.targets.iceberg.catalog;

import dev.millrace.internal.NativeLibraries;
import dev.millrace.internal.log.Warning;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.targets.iceberg.settings.CatalogSettings;
import dev.millrace.targets.iceberg.settings.CatalogVendor;
import dev.millrace.targets.iceberg.storage.CachingFileIO;
import dev.millrace.targets.iceberg.storage.FileCache;
import dev.millrace.targets.iceberg.storage.StorageClients;
import dev.millrace.targets.iceberg.storage.TableFileIO;
import dev.millrace.targets.iceberg.storage.Unchecked;
import dev.millrace.targets.iceberg.storage.UploadThreads;
import dev.millrace.targets.iceberg.table.Cleanup;
import dev.millrace.targets.iceberg.table.TableLabel;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.catalog.Catalog;
import org.apache.iceberg.catalog.SupportsNamespaces;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.exceptions.AlreadyExistsException;
import org.apache.iceberg.exceptions.BadRequestException;
import org.apache.iceberg.exceptions.ForbiddenException;
import org.apache.iceberg.exceptions.NoSuchNamespaceException;
import org.apache.iceberg.exceptions.NoSuchTableException;
import org.apache.iceberg.io.SupportsPrefixOperations;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to the catalog, with the tables of one pipeline by name. It connects at first use,
 * and creates nothing for a read. Thread-safe.
 */
public final class Lake implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Lake.class);

  /** A JDBC catalog closes only when its requests have ended. */
  private static final Duration CLOSE_WITHIN = Duration.ofMillis(500);

  private final CatalogSettings settings;
  private final String pipeline;
  private final org.apache.iceberg.catalog.Namespace namespace;
  private final IcebergFailures failures;
  private final AnswerLimit limit;
  private final StorageClients storage;
  private final boolean caches;
  private final FileCache cachedFiles = new FileCache();
  private final RecentTables recent = new RecentTables();
  private volatile @Nullable Catalog catalog;
  private final Escalation escalation;
  private volatile long progressAtNanos = System.nanoTime();
  private volatile boolean closed;

  public Lake(CatalogSettings settings, String pipeline) {
    this(settings, pipeline, false, new Escalation());
  }

  private Lake(CatalogSettings settings, String pipeline, boolean caches, Escalation escalation) {
    this.caches = caches;
    this.escalation = escalation;
    this.settings = settings;
    this.pipeline = pipeline;
    this.namespace = org.apache.iceberg.catalog.Namespace.of(settings.namespace().split("\\."));
    this.failures = new IcebergFailures(settings);
    this.storage = new StorageClients(settings);
    this.limit = AnswerLimit.of(settings.describe());
  }

  /**
   * Opens a connection that caches tables and small files. {@code verify} must not use one, because
   * it must see what readers see.
   */
  public static Lake forWriting(CatalogSettings settings, String pipeline, Escalation escalation) {
    return new Lake(settings, pipeline, true, escalation);
  }

  public Parallelism parallelism() {
    return new Parallelism(settings.describe());
  }

  public String pipeline() {
    return pipeline;
  }

  public IcebergFailures failures() {
    return failures;
  }

  Escalation escalation() {
    return escalation;
  }

  /** The time since the last answer of the catalog, or the last transfer of a file. */
  public Duration sinceProgress() {
    return Duration.ofNanos(System.nanoTime() - progressAtNanos);
  }

  /**
   * Records progress. Throws if the connection is closed, which stops threads that still use it.
   */
  private void progressed() {
    requireOpen();
    progressAtNanos = System.nanoTime();
  }

  /** Runs work, and reports its error as a {@link dev.millrace.model.MillraceException}. */
  public <T> T call(Supplier<T> work) {
    requireOpen();
    try {
      return work.get();
    } catch (RuntimeException e) {
      requireOpen();
      throw failed(e);
    } catch (LinkageError e) {
      if (NativeLibraries.isCauseOf(e)) {
        throw NativeLibraries.failure(e);
      }
      throw e;
    }
  }

  private RuntimeException failed(RuntimeException e) {
    if (IcebergFailures.isTimeout(e)) {
      limit.reached();
    }
    return failures.of(e);
  }

  private void requireOpen() {
    if (closed) {
      throw IcebergFailures.closed();
    }
  }

  public synchronized Catalog catalog() {
    progressed();
    Catalog open = catalog;
    if (open == null) {
      settings
          .catalogFile()
          .map(Path::getParent)
          .ifPresent(it -> Unchecked.get(() -> Files.createDirectories(it)));
      open = Catalogs.create(settings, storage, this::escalation);
      try {
        Map<String, String> properties = Catalogs.properties(settings, limit.duration());
        UploadThreads.install(properties);
        open.initialize(settings.connection().name(), properties);
        catalog = open;
        requireOpen();
      } catch (RuntimeException e) {
        close(open);
        throw failed(e);
      } catch (NoClassDefFoundError e) {
        throw StorageClients.unsupported(
            "a property in `sink.catalog` needs the class %s, which Millrace does not include. Remove that property"
                .formatted(e.getMessage()));
      }
    }
    return open;
  }

  /** Whether the catalog is a file that the first write will create. */
  public boolean isUncreated() {
    return settings.catalogFile().filter(Files::notExists).isPresent();
  }

  public boolean hasNamespace() {
    return !isUncreated() && ((SupportsNamespaces) catalog()).namespaceExists(namespace);
  }

  public void dropEmptyNamespace() {
    ((SupportsNamespaces) catalog()).dropNamespace(namespace);
  }

  public TableIdentifier identifier(String name) {
    return TableIdentifier.of(namespace, name);
  }

  public List<String> tableNames() {
    return catalog().listTables(namespace).stream().map(TableIdentifier::name).toList();
  }

  public Optional<Table> find(String name) {
    recent.forget(name);
    try {
      return isUncreated()
          ? Optional.empty()
          : Optional.of(checked(name, catalog().loadTable(identifier(name))));
    } catch (NoSuchTableException | NoSuchNamespaceException e) {
      return Optional.empty();
    } catch (CatalogClient.UnavailableException e) {
      // A catalog that ignores the format of errors looks like a gateway, but it can list tables.
      if (e.status() == 404 && !tableNames().contains(name)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private Table checked(String name, Table loaded) {
    if (loaded.io() instanceof TableFileIO files) {
      files.renewWith(() -> {
        // Otherwise the catalog may answer "not modified", without keys.
        catalog().invalidateTable(identifier(name));
        return catalog().loadTable(identifier(name)).io();
      });
    }
    Table table =
        CheckedOperations.around(
            loaded, this::progressed, it -> caches ? CachingFileIO.around(it, cachedFiles) : it);
    if (caches) {
      recent.put(name, table);
    }
    return table;
  }

  /** Empty also if another table has taken the name. */
  public Optional<Table> find(String name, String tableId) {
    return find(name).filter(it -> TableLabel.ID.of(it).equals(tableId));
  }

  /** As {@link #find}, but may lack what other programs have done since {@link #forgetTables}. */
  public Optional<Table> findRecent(String name, String tableId) {
    return recent
        .get(name)
        .filter(it -> TableLabel.ID.of(it).equals(tableId))
        .or(() -> find(name, tableId));
  }

  public void forgetTables() {
    recent.clear();
  }

  void forgetFiles() {
    cachedFiles.clear();
  }

  /**
   * Whether this pipeline created the table. The name is checked too, because a user's copy of a
   * table has the same properties.
   */
  public boolean isOwn(String name, Table table) {
    return TableLabel.PIPELINE.of(table).equals(pipeline) && TableLabel.NAME.of(table).equals(name);
  }

  /** Returns the table if its properties show that it is another pipeline's. */
  public Optional<Table> findOfOtherPipeline(String name) {
    try {
      return find(name).filter(it -> TableLabel.otherOwner(name, it, pipeline).isPresent());
    } catch (RuntimeException e) {
      if (TableErrors.concernsAllTables(e)) {
        throw e;
      }
      // A collection that needs the table meets this error again, and is suspended alone.
      LOG.debug("cannot read table {}: {}", name, failures.reason(e));
      return Optional.empty();
    }
  }

  public Table create(String name, String tableId, Schema schema, int formatVersion) {
    Map<String, String> required =
        Map.ofEntries(
            Map.entry(TableProperties.FORMAT_VERSION, Integer.toString(formatVersion)),
            Map.entry(TableLabel.PIPELINE.key(), pipeline),
            Map.entry(TableLabel.NAME.key(), name),
            Map.entry(TableLabel.ID.key(), tableId));
    try {
      return checked(
          name,
          new TableCreation(catalog(), settings, identifier(name), tableId)
              .create(schema, required));
    } catch (AlreadyExistsException e) {
      // A repeated request conflicts with itself.
      return find(name, tableId).orElseThrow(() -> e);
    }
  }

  public void rename(String from, String to) {
    recent.forget(from);
    catalog().renameTable(identifier(from), identifier(to));
  }

  /** Drops a table with its files, if it still has this name. */
  public void drop(String name, String tableId) {
    find(name, tableId)
        .ifPresent(table -> {
          if (dropFromCatalog(name, table)
              && Cleanup.isAllowed(table)
              && Cleanup.hasOwnFolder(table)
              && table.io() instanceof SupportsPrefixOperations files) {
            files.deletePrefix(table.location() + "/");
          }
        });
  }

  /** Returns false if the catalog has no such table: it may live on under another name. */
  private boolean dropFromCatalog(String name, Table table) {
    recent.forget(name);
    try {
      // Glue's REST endpoint refuses to purge, and its client would delete file by file.
      return catalog().dropTable(identifier(name), settings.vendor() != CatalogVendor.GLUE);
    } catch (ForbiddenException | BadRequestException | CatalogClient.NotOfferedException e) {
      boolean dropped = catalog().dropTable(identifier(name), false);
      if (!Cleanup.hasOwnFolder(table)) {
        Warning.of(
                "MR-ICEBERG-MAINTENANCE",
                "the files of the dropped table {table} remain in {}, because the catalog refuses to purge them: {}",
                name,
                table.location(),
                failures.reason(e))
            .log(Lake.class);
      }
      return dropped;
    }
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      forgetFiles();
      BackgroundCalls.awaitAtMost(
          CLOSE_WITHIN,
          () -> {
            close(catalog);
            storage.close();
          });
    }
  }

  private static void close(@Nullable Catalog catalog) {
    try {
      if (catalog instanceof Closeable open) {
        open.close();
      }
    } catch (IOException | RuntimeException e) {
      LOG.debug("cannot close the Iceberg catalog: {}", e.getClass());
    }
  }
}
