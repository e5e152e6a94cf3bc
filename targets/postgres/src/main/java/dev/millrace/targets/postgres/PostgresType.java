package dev.millrace.targets.postgres;

import dev.millrace.settings.Addresses;
import dev.millrace.settings.DatabaseLogin;
import dev.millrace.settings.Placeholders;
import dev.millrace.settings.Secret;
import dev.millrace.settings.Setting;
import dev.millrace.settings.Settings;
import dev.millrace.table.ColumnOptions;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetAddress;
import dev.millrace.targets.TargetContext;
import dev.millrace.targets.TargetType;
import dev.millrace.targets.postgres.connection.IgnoredUrlParts;
import dev.millrace.targets.postgres.connection.UrlOptions;
import dev.millrace.targets.postgres.dialect.PostgresDialect;
import dev.millrace.targets.postgres.types.NamedTypes;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** The target type {@code postgres} and its settings. */
public final class PostgresType implements TargetType {
  static final String NAME = "postgres";

  private static final Setting<Secret> URL =
      Setting.secret(
              "url",
              "`postgresql://user:password@host:5432/database`.",
              PostgresType::url,
              "postgresql://host:5432/database" + Addresses.ENCODING)
          .required(new Secret(""));
  private static final Setting<String> SCHEMA =
      Setting.text("schema", "created if missing.", "the name of a schema").orElse("public");
  private static final Setting<String> RECORDS_SCHEMA =
      Setting.value(
              "records_schema",
              "another schema [for Millrace's own tables](#only-your-tables-in-your-schema), created if missing. Set it before the first start.",
              PostgresType::schemaName,
              "the name of a schema, of at most 63 bytes")
          .defaultsTo("that of `schema`");

  private static final Setting<Integer> SNAPSHOT_CONNECTIONS =
      Setting.number(
              "snapshot_connections",
              "the most connections that [write a snapshot](#snapshots), 1 to 16.",
              1,
              16)
          .orElse(PostgresTarget.USUAL_SNAPSHOT_CONNECTIONS);

  private static final Setting<Integer> READ_AHEAD_CONNECTIONS =
      Setting.number(
              "read_ahead_connections",
              "the most connections that [read ahead](#tables-that-outgrow-memory) while writes wait for storage, 0 to 32.",
              0,
              32)
          .defaultsTo("as many as help, up to 16; 0 behind a pooler");

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public List<String> otherNames() {
    return List.of("postgresql");
  }

  @Override
  public String title() {
    return "PostgreSQL";
  }

  @Override
  public Optional<TargetAddress> recognize(String address, String database) {
    return Optional.of(address)
        .filter(it -> it.matches("(jdbc:)?postgres(ql)?://.*"))
        .map(it -> TargetAddress.of(URL.key(), it));
  }

  @Override
  public String exampleAddress() {
    return "postgresql://user@host/database";
  }

  @Override
  public List<Setting<?>> settings() {
    List<Setting<?>> all = new ArrayList<>(List.of(URL));
    all.addAll(DatabaseLogin.SETTINGS);
    all.add(SCHEMA);
    all.add(RECORDS_SCHEMA);
    all.add(SNAPSHOT_CONNECTIONS);
    all.add(READ_AHEAD_CONNECTIONS);
    all.addAll(ColumnOptions.SETTINGS);
    all.addAll(TableOptions.SETTINGS_WITH_COLUMNS);
    return all;
  }

  @Override
  public Target configure(Settings settings, TargetContext pipeline) {
    Secret url = settings.get(URL);
    new UrlOptions(url.reveal())
        .problems()
        .forEach(problem -> settings.fault(URL, problem.found(), problem.expected()));
    IgnoredUrlParts.report(settings, url.reveal(), settings.get(SCHEMA));
    Placeholders.refuse(
        settings,
        SCHEMA,
        Placeholders.USE_TABLE + ". For a schema for each database, run a pipeline for each");
    Placeholders.refuse(settings, RECORDS_SCHEMA, Placeholders.USE_TABLE);
    return new PostgresTarget(
        url,
        DatabaseLogin.in(settings, URL.key(), url.reveal()),
        settings.get(SCHEMA),
        TableOptions.in(settings, pipeline.severalDatabases())
            .with(ColumnOptions.in(settings, NamedTypes.ACCEPTED)),
        settings.find(SNAPSHOT_CONNECTIONS).map(OptionalInt::of).orElse(OptionalInt.empty()),
        settings.find(RECORDS_SCHEMA).orElse(settings.get(SCHEMA)),
        settings.find(READ_AHEAD_CONNECTIONS).map(OptionalInt::of).orElse(OptionalInt.empty()));
  }

  /** PostgreSQL would cut a longer name, which would then differ from the one in the marker. */
  private static Optional<String> schemaName(String text) {
    return Optional.of(text)
        .filter(it -> !it.isBlank())
        .filter(it -> it.getBytes(StandardCharsets.UTF_8).length <= PostgresDialect.NAME_BYTES);
  }

  private static Optional<Secret> url(String text) {
    String bare = text.startsWith("jdbc:") ? text.substring("jdbc:".length()) : text;
    try {
      // Check the authority instead of the host: if the URL lists several hosts, java.net.URI finds
      // no host, but still parses the authority and the path.
      URI uri = new URI(bare);
      boolean isValid =
          ("postgresql".equals(uri.getScheme()) || "postgres".equals(uri.getScheme()))
              && uri.getRawAuthority() != null
              && !Addresses.hasUnencodedPasswordBeforeDatabase(bare)
              && uri.getPath() != null
              && uri.getPath().length() > 1;
      return isValid ? Optional.of(new Secret(bare)) : Optional.empty();
    } catch (URISyntaxException e) {
      return Optional.empty();
    }
  }
}
