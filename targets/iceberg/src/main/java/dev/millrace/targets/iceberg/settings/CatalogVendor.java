package dev.millrace.targets.iceberg.settings;

import java.util.Optional;

/**
 * A hosted catalog with rules that Millrace must know in advance. It learns other rules from
 * refusals, which also works behind a gateway.
 */
public enum CatalogVendor {
  /** AWS Glue, reached through its own API or its REST endpoint. */
  GLUE("[a-z0-9_-]+", "one name of lower-case letters, digits, _ and -, as AWS Glue requires"),

  /** Amazon S3 Tables, reached through its own REST endpoint or that of Glue. */
  S3_TABLES(
      "(?!aws|_)[a-z0-9_]+",
      "one name of lower-case letters, digits and _ that begins with neither _ nor aws, as S3 Tables requires"),

  UNITY("[^.]+", "the name of a schema without its catalog, which is `warehouse` in Unity Catalog"),

  OTHER(".*", "any name");

  private final String namespacePattern;
  private final String expectedNamespace;

  CatalogVendor(String namespacePattern, String expectedNamespace) {
    this.namespacePattern = namespacePattern;
    this.expectedNamespace = expectedNamespace;
  }

  static CatalogVendor of(CatalogSettings.Connection connection, String warehouse) {
    String service = connection.property("rest.signing-name").orElse("");
    if (service.equals("s3tables")
        || warehouse.matches("arn:[^:]+:s3tables:.*|(\\d+:)?s3tablescatalog[/:].*")) {
      return S3_TABLES;
    }
    if (service.equals("glue") || connection.kind() == CatalogSettings.Kind.GLUE) {
      return GLUE;
    }
    return connection.uri().reveal().contains("/unity-catalog/iceberg") ? UNITY : OTHER;
  }

  public boolean isAws() {
    return this == GLUE || this == S3_TABLES;
  }

  /** Whether the catalog decides how long metadata files stay. */
  public boolean managesMetadata() {
    return this == S3_TABLES || this == UNITY;
  }

  /** What the catalog expects instead of this name; empty if it accepts it. */
  Optional<String> objectionTo(String namespace) {
    return namespace.matches(namespacePattern) ? Optional.empty() : Optional.of(expectedNamespace);
  }

  /** The vendor's own query engine, if it cannot read Millrace's tables of this version. */
  public Optional<String> readerWithout(int formatVersion) {
    if (isAws() && formatVersion == 3) {
      return Optional.of("Athena");
    }
    return this == UNITY && formatVersion == 2 ? Optional.of("Databricks") : Optional.empty();
  }
}
