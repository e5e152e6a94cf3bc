package dev.millrace.targets.iceberg.storage;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.plugins.Plugins;
import dev.millrace.targets.iceberg.settings.CatalogSettings;
import dev.millrace.targets.iceberg.settings.CatalogVendor;
import dev.millrace.targets.iceberg.settings.StorageKind;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.iceberg.CatalogProperties;
import org.apache.iceberg.aws.AwsClientProperties;
import org.apache.iceberg.aws.s3.S3FileIO;
import org.apache.iceberg.aws.s3.S3FileIOProperties;
import org.apache.iceberg.io.DelegateFileIO;
import org.apache.iceberg.io.FileIO;
import software.amazon.awssdk.services.s3.S3Client;

/** The clients of the storage, which the tables of one connection share. Thread-safe. */
public final class StorageClients implements AutoCloseable {
  public static final String UNSUPPORTED = "MR-ICEBERG-STORAGE";

  private static final String CHECKSUMS = "aws.requestChecksumCalculation";

  private final CatalogSettings settings;
  private final CatalogVendor vendor;
  private final Path plugins;
  private final InstantSource clock;

  /** By the properties that shape a client. */
  private final Map<Map<String, String>, S3FileIO> s3 = new ConcurrentHashMap<>();

  private final Map<StorageKind, DelegateFileIO> bundled = new ConcurrentHashMap<>();

  public StorageClients(CatalogSettings settings) {
    this(settings, Plugins.folder().orElse(Path.of("plugins")), InstantSource.system());
  }

  public StorageClients(CatalogSettings settings, Path plugins, InstantSource clock) {
    this.settings = settings;
    this.vendor = settings.vendor();
    this.plugins = plugins;
    this.clock = clock;
  }

  /**
   * Stores other than Amazon's reject the SDK's trailing checksums. Iceberg has no property for
   * them.
   */
  public static void adaptChecksums(Map<String, String> properties) {
    if (properties.containsKey(S3FileIOProperties.ENDPOINT)
        && System.getenv("AWS_REQUEST_CHECKSUM_CALCULATION") == null) {
      System.getProperties().putIfAbsent(CHECKSUMS, "WHEN_REQUIRED");
    }
  }

  public static MillraceException unsupported(String message) {
    return Failure.fatal(UNSUPPORTED, message);
  }

  public TableFileIO open(Map<String, String> properties) {
    TableFileIO files = new TableFileIO(this);
    files.initialize(properties);
    return files;
  }

  Instant now() {
    return clock.instant();
  }

  /** S3 Tables lets clients neither list nor delete files. It removes unused ones itself. */
  boolean removesUnusedFiles() {
    return vendor == CatalogVendor.S3_TABLES;
  }

  /**
   * After some server errors, Glue's client deletes the metadata file of a commit that Glue may
   * have stored. If the file is unused, it is removed later as an orphan.
   */
  boolean mayDeleteAlone(String location) {
    return !removesUnusedFiles()
        && !(vendor == CatalogVendor.GLUE && location.endsWith(".metadata.json"));
  }

  /** Whether these properties have a key from the catalog, which can give a newer one. */
  boolean isVended(Map<String, String> properties) {
    return properties.entrySet().stream()
        .filter(it ->
            it.getKey().equals(S3FileIOProperties.ACCESS_KEY_ID)
                || it.getKey().equals("gcs.oauth2.token")
                || it.getKey().startsWith("adls.sas-token."))
        .anyMatch(
            it -> !settings.connection().property(it.getKey()).equals(Optional.of(it.getValue())));
  }

  StorageKind kindOf(String location, Map<String, String> properties) {
    // Stores with the interface of S3 have schemes of their own, such as oss://.
    boolean mayBeS3 =
        properties.containsKey(S3FileIOProperties.ENDPOINT) && !location.startsWith("hdfs:");
    return settings
        .connection()
        .property(CatalogProperties.FILE_IO_IMPL)
        .flatMap(StorageKind::ofClass)
        .or(() -> StorageKind.of(location))
        .or(() -> mayBeS3 ? Optional.of(StorageKind.S3) : Optional.empty())
        .orElseThrow(() ->
            unsupported(
                "Millrace does not support the storage of %s. Set a `sink.warehouse` in S3, Google Cloud Storage, Azure or a folder"
                    .formatted(location)));
  }

  /** A client for Google or Azure. It has its keys for life, so vended ones need a new client. */
  DelegateFileIO bundled(StorageKind kind, Map<String, String> properties) {
    return isVended(properties)
        ? StorageBundle.open(kind, plugins, withoutRefresh(properties))
        : bundled.computeIfAbsent(kind, it -> StorageBundle.open(it, plugins, properties));
  }

  /** The files of one table in S3. Closing the result leaves shared clients open. */
  DelegateFileIO s3(TableFileIO table, String location) {
    Map<String, String> properties = table.access().propertiesFor(location);
    adaptChecksums(properties);
    properties.put("init-creation-stacktrace", "false");
    if (needsOwnClient(properties)) {
      properties.remove(AwsLogin.PROVIDER, AwsLogin.class.getName());
      return initialized(new S3FileIO(), properties);
    }
    Map<String, String> shape = withoutRefresh(properties);
    shape
        .keySet()
        .removeIf(
            it -> StorageAccess.isS3Key(it) || !(it.startsWith("s3.") || it.startsWith("client.")));
    S3Client shared =
        s3.computeIfAbsent(shape, any -> initialized(new S3FileIO(), properties)).client();
    return initialized(new S3FileIO(() -> new TableS3Client(shared, table, location)), properties);
  }

  /**
   * Whether a table cannot use a shared S3 client, because its signer's address or its keys are
   * built into the client.
   */
  private boolean needsOwnClient(Map<String, String> properties) {
    return Boolean.parseBoolean(properties.get(S3FileIOProperties.REMOTE_SIGNING_ENABLED))
        || (isVended(properties)
            ? !properties.containsKey(AwsLogin.PROVIDER)
            : properties.containsKey(AwsClientProperties.REFRESH_CREDENTIALS_ENDPOINT));
  }

  /**
   * Removes the endpoints for refreshing keys, with which the library would log in to the catalog
   * again for each table.
   */
  private static Map<String, String> withoutRefresh(Map<String, String> properties) {
    Map<String, String> rest = new HashMap<>(properties);
    rest.keySet().removeIf(it -> it.endsWith(".refresh-credentials-endpoint"));
    return rest;
  }

  private static S3FileIO initialized(S3FileIO files, Map<String, String> properties) {
    files.initialize(properties);
    return files;
  }

  @Override
  public void close() {
    s3.values().forEach(FileIO::close);
    bundled.values().forEach(FileIO::close);
  }
}
