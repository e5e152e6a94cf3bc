package dev.millrace.targets.crate;

import dev.millrace.config.CollectionAddress;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.PipelineCommand;
import dev.millrace.source.CopyPlan.Snapshot;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The command {@code cdc-relay}. It replaces a relay in Python, and is started in the same way. */
@Command(
    name = CdcRelay.NAME,
    description = {
      "Replicates one MongoDB collection to one CrateDB table, until Ctrl-C or SIGTERM.",
      "Delivers the existing documents first, then every change. After a restart it resumes where it stopped."
    },
    exitCodeList = {
      "0:with --snapshot only: the snapshot is complete",
      "1:with --snapshot only: it failed before the snapshot was complete",
      "2:wrong arguments or configuration",
      "130, 143:stopped by Ctrl-C (SIGINT) or SIGTERM after an orderly shutdown"
    },
    footer = {
      "",
      "Environment variables:",
      "  MONGODB_URL  MongoDB connection string; the database in it is only for the login. Or mongodb+cdc://host/database/collection. Required.",
      "  MONGODB_DATABASE  Default: testdrive.",
      "  MONGODB_COLLECTION  Default: data.",
      "  CRATEDB_SQLALCHEMY_URL  crate://user:password@host:4200, with /schema/table and ?ssl=true if needed. This or one of the next two is required.",
      "  CRATEDB_URL  http://host:4200; several nodes are separated by commas.",
      "  CRATEDB_CLUSTER_URL  Either form, as in cratedb-toolkit. CRATEDB_USERNAME, CRATEDB_PASSWORD and CRATEDB_SCHEMA supply what it lacks.",
      "  CRATEDB_NATIVE  true: as --native. false: a new table has Extended JSON.",
      "  CRATEDB_TABLE  table or schema.table. Default: the address's, else cdc-testdrive.",
      "  MONGO_RESUME_TOKENS_COLLECTION  Collection that stores the resume position. Default: none, CrateDB stores it.",
      "  HTTP_PORT  Port of the web page, health checks and HTTP API on all interfaces; 0 uses a free port. Default: 3000.",
      "  HTTP_TOKEN  Bearer token for HTTP requests that change something. Default: a random one, in a file that only this user can read.",
      "",
      "`run`, `check`, `status`, `position`, `verify` and `tables` use the same variables if MONGO_URI is not set.",
      "",
      "Example:",
      "  export MONGODB_URL='mongodb://localhost:27017/?replicaSet=rs0'",
      "  export CRATEDB_SQLALCHEMY_URL='crate://localhost:4200/?schema=doc'",
      "  ./millrace check",
      "  ./millrace cdc-relay"
    })
public final class CdcRelayCommand implements PipelineCommand {
  @Option(
      names = "--mongodb-url",
      paramLabel = "URL",
      description = {"MongoDB connection string. Default: MONGODB_URL."})
  private @Nullable String mongoUrl;

  @Option(
      names = "--database",
      paramLabel = "NAME",
      description = {"Database of the collection. Default: MONGODB_DATABASE, else testdrive."})
  private @Nullable String database;

  @Option(
      names = "--collection",
      paramLabel = "NAME",
      description = {"Collection to replicate. Default: MONGODB_COLLECTION, else data."})
  private @Nullable String collection;

  @Option(
      names = "--cratedb-url",
      paramLabel = "URL",
      description = {"CrateDB to write to. Default: the variables below."})
  private @Nullable String crateUrl;

  @Option(
      names = "--table",
      paramLabel = "NAME",
      description = {"Table to write to. Default: CRATEDB_TABLE, else cdc-testdrive."})
  private @Nullable String table;

  @Option(
      names = "--snapshot",
      paramLabel = "WHAT",
      converter = SnapshotWord.class,
      description = {
        "initial: existing documents, then changes. never: only changes. only: existing documents, then exit. Default: initial."
      })
  private Snapshot snapshot = Snapshot.INITIAL;

  @Option(
      names = "--replace-table",
      description = {
        "Rename a table of the Python relay (it has no primary key) to NAME_before_millrace, and fill a new one with the same column types. Millrace's own tables stay. Default: Millrace refuses such a table."
      })
  private boolean replaceTable;

  @Option(
      names = "--native",
      description = {
        "Give a new table columns of the BSON types: dates are timestamps, decimals are numbers, and ObjectIds are text. Default: CRATEDB_NATIVE; else on, unless this relay already writes Extended JSON."
      })
  private boolean isNative;

  @Option(
      names = "--overwrite",
      description = {
        "At this start, accept another, a restored or an emptied MongoDB, take the table over from another pipeline or program, and make it equal to the source: DELETE the rows whose documents it lacks."
      })
  private boolean overwrite;

  /** {@code initial}, {@code never} or {@code only}, in any letter case. */
  static final class SnapshotWord implements ITypeConverter<Snapshot> {
    @Override
    public Snapshot convert(String text) {
      try {
        return Snapshot.valueOf(text.toUpperCase(Locale.ROOT));
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException("found " + text + "; expected initial, never or only");
      }
    }
  }

  @Override
  public ConfigResult read(Map<String, String> environment) {
    Map<String, String> variables = new HashMap<>(environment);
    set(variables, CollectionAddress.URL, mongoUrl);
    set(variables, CollectionAddress.DATABASE, database);
    set(variables, CollectionAddress.COLLECTION, collection);
    if (crateUrl != null) {
      CdcRelay.CRATE_URLS.forEach(variables::remove);
    }
    set(variables, CdcRelay.SQLALCHEMY_URL, crateUrl);
    set(variables, CdcRelay.TABLE, table);
    set(variables, CdcRelay.NATIVE, isNative ? "true" : null);
    return new CdcRelayReader(variables).read(new CdcRelay(snapshot, replaceTable));
  }

  @Override
  public boolean overwrites() {
    return overwrite;
  }

  private static void set(Map<String, String> variables, String name, @Nullable String option) {
    if (option != null) {
      variables.put(name, option);
    }
  }
}
