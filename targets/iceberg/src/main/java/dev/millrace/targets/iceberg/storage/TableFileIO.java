package dev.millrace.targets.iceberg.storage;

import dev.millrace.targets.iceberg.settings.StorageKind;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.apache.iceberg.hadoop.Configurable;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.DelegateFileIO;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.StorageCredential;
import org.apache.iceberg.io.SupportsStorageCredentials;
import org.jspecify.annotations.Nullable;

/**
 * The files of a loaded table. It chooses the storage by each file's location, and renews keys that
 * the catalog has vended. Thread-safe. Public, because Glue's client loads it by name.
 */
public final class TableFileIO
    implements DelegateFileIO, SupportsStorageCredentials, Configurable<StorageConfiguration> {
  private static final LocalFiles LOCAL = new LocalFiles();

  /** The S3 clients, by the location prefix for which their keys are valid. */
  private final Map<String, DelegateFileIO> s3 = new ConcurrentHashMap<>();

  /** The clients for Google and Azure, by kind and location prefix. New keys need new clients. */
  private final Map<String, DelegateFileIO> bundled = new HashMap<>();

  private volatile @Nullable StorageClients clients;
  private volatile StorageAccess access = new StorageAccess(Map.of(), List.of(), Instant.EPOCH);
  private volatile Supplier<FileIO> reload = () -> this;

  /** Glue's client then calls {@link #setConf}. */
  public TableFileIO() {}

  TableFileIO(StorageClients clients) {
    this.clients = clients;
  }

  @Override
  public void setConf(StorageConfiguration configuration) {
    clients = configuration.storage();
  }

  private StorageClients clients() {
    return Objects.requireNonNull(clients);
  }

  @Override
  public synchronized void initialize(Map<String, String> properties) {
    access = new StorageAccess(properties, credentials(), clients().now());
  }

  @Override
  public synchronized void setCredentials(List<StorageCredential> credentials) {
    access = new StorageAccess(properties(), credentials, clients().now());
  }

  @Override
  public Map<String, String> properties() {
    return access.properties();
  }

  @Override
  public List<StorageCredential> credentials() {
    return access.credentials();
  }

  /**
   * New keys come from loading the table again, because not all catalogs have an endpoint for them.
   */
  public void renewWith(Supplier<FileIO> ofReloadedTable) {
    reload = ofReloadedTable;
  }

  boolean hasVendedKeys(String location) {
    return clients().isVended(access.propertiesFor(location));
  }

  /** Asks the catalog first if the keys will soon expire. */
  StorageAccess access() {
    StorageAccess present = access;
    return present.isDue(clients().now()) ? renew(present) : present;
  }

  /** Replaces these keys, unless another thread has. */
  synchronized StorageAccess renew(StorageAccess outdated) {
    if (access.equals(outdated) && reload.get() instanceof TableFileIO reloaded) {
      access = reloaded.access;
      bundled.clear();
    }
    return access;
  }

  private StorageKind kindOf(String location) {
    return clients().kindOf(location, properties());
  }

  private DelegateFileIO storageOf(String location) {
    StorageKind kind = kindOf(location);
    return switch (kind) {
      case LOCAL -> LOCAL;
      case S3 -> s3.computeIfAbsent(access.prefixOf(location), any -> clients().s3(this, location));
      case GCP, AZURE -> bundled(kind, location);
    };
  }

  private synchronized DelegateFileIO bundled(StorageKind kind, String location) {
    StorageAccess present = access();
    return bundled.computeIfAbsent(
        kind + present.prefixOf(location),
        any -> clients().bundled(kind, present.propertiesFor(location)));
  }

  @Override
  public InputFile newInputFile(String location) {
    return storageOf(location).newInputFile(location);
  }

  @Override
  public InputFile newInputFile(String location, long length) {
    return storageOf(location).newInputFile(location, length);
  }

  @Override
  public OutputFile newOutputFile(String location) {
    Supplier<OutputFile> file = () -> storageOf(location).newOutputFile(location);
    return access.expires() && kindOf(location) != StorageKind.S3
        ? new StagedOutputFile(location, file)
        : file.get();
  }

  @Override
  public Iterable<FileInfo> listPrefix(String prefix) {
    if (clients().removesUnusedFiles()) {
      return List.of();
    }
    Iterable<FileInfo> files = storageOf(prefix).listPrefix(prefix);
    return kindOf(prefix) == StorageKind.AZURE
        ? CloseableIterable.transform(
            CloseableIterable.withNoopClose(files), it -> absolute(it, prefix))
        : files;
  }

  /** Azure's client can list a file by its path within the container. */
  private static FileInfo absolute(FileInfo file, String prefix) {
    String container = prefix.replaceFirst("(://[^/]+).*", "$1/");
    return file.location().startsWith(container)
        ? file
        : new FileInfo(container + file.location(), file.size(), file.createdAtMillis());
  }

  @Override
  public void deleteFile(String location) {
    if (clients().mayDeleteAlone(location)) {
      storageOf(location).deleteFile(location);
    }
  }

  @Override
  public void deleteFiles(Iterable<String> locations) {
    if (!clients().removesUnusedFiles()) {
      StreamSupport.stream(locations.spliterator(), false)
          .collect(Collectors.groupingBy(this::storageOf))
          .forEach(DelegateFileIO::deleteFiles);
    }
  }

  @Override
  public void deletePrefix(String prefix) {
    if (!clients().removesUnusedFiles()) {
      storageOf(prefix).deletePrefix(prefix);
    }
  }

  @Override
  public void close() {
    s3.values().forEach(FileIO::close);
  }
}
