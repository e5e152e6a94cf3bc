package dev.millrace.targets.iceberg.settings;

import dev.millrace.settings.Placeholders;
import dev.millrace.settings.Secret;
import dev.millrace.settings.Setting;
import dev.millrace.settings.Settings;
import dev.millrace.settings.Values;
import dev.millrace.targets.TargetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Where the tables of a pipeline are.
 *
 * @param warehouse a location such as {@code file://} or {@code s3://}, or a name that a REST
 *     catalog knows
 */
public record CatalogSettings(Connection connection, String warehouse, String namespace) {
  private static final String SQLITE = "jdbc:sqlite:";
  public static final String FILE = "file://";

  public enum Kind {
    JDBC,
    REST,
    GLUE
  }

  /**
   * How to reach the catalog.
   *
   * @param properties for Iceberg's library; any of them can be a secret
   */
  public record Connection(Kind kind, Secret uri, String name, Map<String, Secret> properties) {
    public Optional<String> property(String key) {
      return Optional.ofNullable(properties.get(key)).map(Secret::reveal);
    }
  }

  private static final Setting<Kind> KIND =
      Setting.choice("type", "", Kind.class).orElse(Kind.JDBC);
  private static final Connection DEFAULT =
      new Connection(Kind.JDBC, new Secret(""), "millrace", Map.of());

  private static final Setting<String> WAREHOUSE =
      Setting.secret(
          "warehouse",
          "a folder, a location such as `s3://bucket/path`, or the name that a REST catalog expects. Required, unless the catalog has one.",
          text ->
              Optional.of(text).filter(it -> !it.isBlank() && !it.matches("\\w+://[^/]*:.*@.*")),
          "a folder, s3://bucket/path without a login, or the name of a warehouse");

  private static final Setting<Connection> CATALOG =
      Setting.section(
              "catalog",
              "`type` (`jdbc`, `rest` or `glue`), `uri`, and [further properties](#catalogs-and-storage).",
              CatalogSettings::connection)
          .orElse(DEFAULT, "a SQLite file in the warehouse");

  private static final Setting<String> NAMESPACE =
      Setting.value(
              "namespace",
              "the namespace of the tables, created if missing. Dots separate levels.",
              text -> Optional.of(text).filter(it -> it.matches("[\\w-]+(\\.[\\w-]+)*")),
              "a name of letters, digits, _ and -, or several with dots between them")
          .defaultsTo("the pipeline's name, with `_` for `-`");

  public static final List<Setting<?>> SETTINGS = List.of(WAREHOUSE, CATALOG, NAMESPACE);

  public static CatalogSettings in(Settings settings, String pipeline) {
    Connection connection = settings.get(CATALOG);
    String warehouse =
        settings.find(WAREHOUSE).map(it -> location(it, connection.kind())).orElse("");
    Placeholders.refuse(settings, WAREHOUSE, Placeholders.USE_TABLE);
    Optional<StorageKind> storage = StorageKind.of(warehouse);
    boolean isRemote = storage.filter(it -> it != StorageKind.LOCAL).isPresent();
    if (connection.kind() == Kind.JDBC) {
      if (!settings.has(WAREHOUSE) || (!warehouse.isEmpty() && storage.isEmpty())) {
        settings.fault(
            WAREHOUSE,
            warehouse.isEmpty() ? "nothing" : "another kind of storage",
            "a folder such as ./lake, or a location that begins with s3://, gs:// or abfss://");
      } else if (connection.uri().reveal().isEmpty() && isRemote) {
        settings.fault(
            CATALOG,
            "no uri",
            "a catalog for the warehouse, such as {type: glue} or {type: rest, uri: \"https://…\"}");
      }
    } else if (connection.kind() == Kind.GLUE && !warehouse.isEmpty() && !isRemote) {
      settings.fault(
          WAREHOUSE,
          "no location in S3",
          "s3://bucket/path; set `glue.id` in `catalog` for another account");
    }
    String namespace = settings.find(NAMESPACE).orElse(pipeline.replace('-', '_'));
    CatalogVendor.of(connection, warehouse)
        .objectionTo(namespace)
        .ifPresent(expected -> settings.fault(NAMESPACE, "\"" + namespace + "\"", expected));
    return new CatalogSettings(connection, warehouse, namespace);
  }

  /** The address of a warehouse in a folder or in S3. */
  public static TargetAddress address(String warehouse) {
    return TargetAddress.of(WAREHOUSE.key(), location(warehouse, Kind.JDBC));
  }

  /** Tables store absolute locations, so that readers find the files from any folder. */
  private static String location(String text, Kind kind) {
    boolean isFolder =
        text.matches("(file:|[./]).*") || (kind == Kind.JDBC && !text.contains("://"));
    return isFolder
        ? Values.path(text.replaceFirst("^file:(//)?", ""))
            .map(it -> FILE + it.toAbsolutePath().normalize())
            .orElse(text)
        : text.replaceFirst("/+$", "");
  }

  private static Connection connection(Settings section) {
    Kind kind = section.get(KIND);
    String expected =
        switch (kind) {
          case REST ->
              "an https:// or http:// address without a login; set `token` or `credential` for that";
          case JDBC ->
              "jdbc:postgresql://host/database or jdbc:sqlite:file; set `jdbc.user` and `jdbc.password` for the login";
          case GLUE ->
              "none with `type: glue`; set `client.region` or `glue.endpoint`, or `type: rest` for Glue's REST endpoint";
        };
    String pattern =
        kind == Kind.REST ? "https?://[^@?\\s]+" : "jdbc:(sqlite:[^?]+|postgresql://[^@]+)";
    String uri =
        section
            .secret(
                "uri",
                text -> Optional.of(text).filter(it -> kind != Kind.GLUE && it.matches(pattern)),
                expected)
            .orElse("");
    if (kind == Kind.REST && !section.has("uri")) {
      section.fault("uri", "nothing", expected);
    }
    String name = section.value("name", Optional::of, "a name").orElse(DEFAULT.name());
    Map<String, Secret> properties = new HashMap<>();
    for (String key : section.keys()) {
      if (!Set.of("type", "uri", "name").contains(key)) {
        section
            .secret(key, Optional::of, "a single value")
            .ifPresent(value -> properties.put(key, new Secret(value)));
      }
    }
    return new Connection(kind, new Secret(uri), name, Map.copyOf(properties));
  }

  public CatalogVendor vendor() {
    return CatalogVendor.of(connection, warehouse);
  }

  /** May contain a password. */
  public String uri() {
    String given = connection.uri().reveal();
    return given.isEmpty() && connection.kind() == Kind.JDBC
        ? SQLITE + folder().orElseThrow().resolve("catalog.db")
        : given;
  }

  /** The warehouse, if it is on this machine. */
  public Optional<Path> folder() {
    return pathAfter(FILE, warehouse);
  }

  /** The catalog, if it is a SQLite file. */
  public Optional<Path> catalogFile() {
    return pathAfter(SQLITE, uri());
  }

  private static Optional<Path> pathAfter(String prefix, String text) {
    return text.startsWith(prefix)
        ? Optional.of(Path.of(text.substring(prefix.length())).toAbsolutePath())
        : Optional.empty();
  }

  /** Names the namespace and the catalog for messages, without secrets. */
  public String describe() {
    if (connection.kind() == Kind.GLUE) {
      return "database %s of AWS Glue".formatted(namespace);
    }
    return "namespace %s of the Iceberg catalog %s"
        .formatted(namespace, uri().replaceFirst("(?s)\\?.*", ""));
  }

  /** Removes secrets from a message of a library or a server. */
  public String redact(String message) {
    List<String> secrets = new ArrayList<>();
    if (uri().contains("?")) {
      secrets.add(uri().substring(uri().indexOf('?') + 1));
    }
    connection
        .properties()
        .forEach((key, value) -> {
          if (key.matches(
              "(?i).*(token|credential|secret|password|key|key-id)|(header|adls\\.(sas-token|connection-string))\\..*")) {
            secrets.add(value.reveal());
            // A credential is a client's id and its secret.
            secrets.add(value.reveal().substring(value.reveal().indexOf(':') + 1));
          }
        });
    return secrets.stream()
        .filter(it -> !it.isEmpty())
        .sorted(Comparator.comparingInt(String::length).reversed())
        .reduce(message, (text, secret) -> text.replace(secret, "***"))
        // Azure has vended keys in its addresses.
        .replaceAll("(?<=[?&]sig=)[^&\\s]+", "***");
  }
}
