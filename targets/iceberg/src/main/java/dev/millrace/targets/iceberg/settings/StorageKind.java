package dev.millrace.targets.iceberg.settings;

import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Which {@code FileIO} serves a location. The schemes are those of Iceberg's {@code
 * ResolvingFileIO}, which cannot load classes from plugins and needs Hadoop for local files.
 */
public enum StorageKind {
  LOCAL("file:|/", "dev.millrace.targets.iceberg.LocalFileIO"),
  S3("s3[an]?://", "org.apache.iceberg.aws.s3.S3FileIO"),
  GCP("gs://", "org.apache.iceberg.gcp.gcs.GCSFileIO"),
  AZURE("(abfs|wasb)s?://", "org.apache.iceberg.azure.adlsv2.ADLSFileIO");

  private final Pattern scheme;
  private final String className;

  StorageKind(String scheme, String className) {
    this.scheme = Pattern.compile(scheme);
    this.className = className;
  }

  public String className() {
    return className;
  }

  public static Optional<StorageKind> of(String location) {
    return Arrays.stream(values())
        .filter(it -> it.scheme.matcher(location).lookingAt())
        .findFirst();
  }

  public static Optional<StorageKind> ofClass(String name) {
    return Arrays.stream(values()).filter(it -> it.className.equals(name)).findFirst();
  }
}
