package dev.millrace.targets.iceberg.storage;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.iceberg.aws.s3.S3FileIOProperties;
import org.apache.iceberg.io.StorageCredential;

/**
 * The properties and keys with which a table's files can be reached, as of one answer of the
 * catalog.
 */
final class StorageAccess {
  /**
   * Keys are renewed this long before they expire, which allows for one upload and for clock skew.
   */
  private static final Duration MARGIN = Duration.ofMinutes(5);

  private final Map<String, String> properties;
  private final List<StorageCredential> credentials;
  private final Instant renewAt;

  StorageAccess(Map<String, String> properties, List<StorageCredential> credentials, Instant now) {
    this.properties = properties;
    this.credentials = credentials;
    // Keys that seem expired on arrival show a wrong clock. New ones would be no better.
    this.renewAt =
        Stream.concat(Stream.of(properties), credentials.stream().map(StorageCredential::config))
            .flatMap(it -> it.entrySet().stream())
            .filter(it ->
                it.getKey().contains("token-expires-at") && it.getValue().matches("\\d{1,18}"))
            .map(it -> Instant.ofEpochMilli(Long.parseLong(it.getValue())))
            .filter(now::isBefore)
            .min(Comparator.naturalOrder())
            .map(end ->
                end.minus(
                    Collections.min(List.of(MARGIN, Duration.between(now, end).dividedBy(2)))))
            .orElse(Instant.MAX);
  }

  static boolean isS3Key(String property) {
    return property.equals(S3FileIOProperties.ACCESS_KEY_ID)
        || property.equals(S3FileIOProperties.SECRET_ACCESS_KEY)
        || property.startsWith(S3FileIOProperties.SESSION_TOKEN);
  }

  Map<String, String> properties() {
    return properties;
  }

  List<StorageCredential> credentials() {
    return credentials;
  }

  boolean expires() {
    return renewAt.isBefore(Instant.MAX);
  }

  boolean isDue(Instant now) {
    return now.isAfter(renewAt);
  }

  /** Locations with the same result have the same keys. */
  String prefixOf(String location) {
    return credentialFor(location).map(StorageCredential::prefix).orElse("");
  }

  Map<String, String> propertiesFor(String location) {
    Map<String, String> all = new HashMap<>(properties);
    credentialFor(location).ifPresent(it -> all.putAll(it.config()));
    return all;
  }

  /** As the REST specification asks, the longest prefix counts. */
  private Optional<StorageCredential> credentialFor(String location) {
    return credentials.stream()
        .filter(it -> location.startsWith(it.prefix()))
        .max(Comparator.comparingInt(it -> it.prefix().length()));
  }
}
