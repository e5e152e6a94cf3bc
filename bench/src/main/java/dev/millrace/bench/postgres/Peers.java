package dev.millrace.bench.postgres;

import dev.millrace.bench.process.Cost;
import dev.millrace.bench.process.Jvm;
import dev.millrace.bench.setup.Options;
import dev.millrace.bench.setup.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** One-time loads by sling and dlt, if they are installed. */
final class Peers {
  /** Without child tables, and through CSV files, which dlt loads by COPY. */
  private static final String DLT_LOAD =
      """
      import sys, bson, dlt, pymongo
      from bson.codec_options import TypeDecoder, TypeRegistry

      source, target, schema = sys.argv[1:]

      class HexIds(TypeDecoder):
          bson_type = bson.ObjectId

          def transform_bson(self, value):
              return str(value)

      client = pymongo.MongoClient(source, type_registry=TypeRegistry([HexIds()]))
      cursor = client.get_default_database().orders.find()

      @dlt.resource(max_table_nesting=0)
      def orders():
          yield from iter(lambda: cursor.to_list(10_000), [])

      # dlt requires a password, also if the server asks for none.
      postgres = dlt.destinations.postgres(target.replace("@", ":unused@"))
      dlt.pipeline(schema, destination=postgres, dataset_name=schema).run(orders, loader_file_format="csv")
      """;

  private static final String DLT_VERSION = "import dlt, psycopg2, pymongo; print(dlt.__version__)";

  private final Options options;
  private final Path folder;
  private final List<String> versions = new ArrayList<>();

  Peers(Options options, Path folder) {
    this.options = options;
    this.folder = folder;
  }

  /** With its default settings, by which it stores each document as one JSON value. */
  Optional<Loader> sling() throws InterruptedException {
    return isInstalled("sling", slingProgram(), "--version")
        ? Optional.of(sling("{}"))
        : Optional.empty();
  }

  /** Its other mode, which makes a column for each field. Call it only if sling is installed. */
  Loader slingWithColumns() {
    return sling("{\"flatten\": true}");
  }

  private String slingProgram() {
    return Objects.requireNonNullElse(options.text("--sling"), "sling");
  }

  private Loader sling(String sourceOptions) {
    return (source, target) ->
        timed(
            slingProgram(),
            "run",
            "--src-conn",
            source.uri(),
            "--src-stream",
            source.name() + ".orders",
            "--src-options",
            sourceOptions,
            "--tgt-conn",
            target.uri() + "?sslmode=disable",
            "--tgt-object",
            TargetSchema.TABLE,
            "--mode",
            "full-refresh");
  }

  Optional<Loader> dlt() throws InterruptedException {
    String python = Objects.requireNonNullElse(options.text("--dlt"), "python3");
    Loader loader =
        (source, target) ->
            timed(python, "-c", DLT_LOAD, source.uri(), target.uri(), TargetSchema.NAME);
    return isInstalled("dlt", python, "-c", DLT_VERSION) ? Optional.of(loader) : Optional.empty();
  }

  /** Times psql, which runs each statement in a transaction of its own. */
  Cost psql(String uri, String script) throws IOException, InterruptedException {
    return timed(
        "psql",
        "-qX",
        "-v",
        "ON_ERROR_STOP=1",
        "-f",
        Files.writeString(folder.resolve("script.sql"), script).toString(),
        uri);
  }

  boolean hasPsql() throws InterruptedException {
    return isInstalled("psql", "psql", "--version");
  }

  /** The versions of the loaders that were looked for. */
  String versions() {
    return String.join(", ", versions);
  }

  /** A peer that the user has named by its option must work. */
  private boolean isInstalled(String name, String... versionCommand) throws InterruptedException {
    try {
      versions.add(
          name + " " + run(versionCommand).replaceFirst("(?s).*?(\\d+\\.\\d+\\.\\d+).*", "$1"));
      return true;
    } catch (IOException e) {
      if (options.has("--" + name)) {
        throw new UsageException("--%s: %s".formatted(name, e.getMessage()));
      }
      versions.add(name + " is not installed");
      return false;
    }
  }

  private Cost timed(String... command) throws IOException, InterruptedException {
    long start = System.nanoTime();
    run(command);
    return new Cost((System.nanoTime() - start) / 1e9, 0);
  }

  /** Returns the output. */
  private String run(String... command) throws IOException, InterruptedException {
    Path log = folder.resolve("peer.log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            // No peer may wait for input.
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    Map<String, String> environment = builder.environment();
    environment.put("SLING_DISABLE_TELEMETRY", "true");
    environment.put("SLING_HOME_DIR", folder.toString());
    environment.put("RUNTIME__DLTHUB_TELEMETRY", "false");
    environment.put("DLT_DATA_DIR", folder.toString());
    if (Jvm.start(builder).waitFor() != 0) {
      throw new IOException(command[0] + " failed:\n" + Files.readString(log));
    }
    return Files.readString(log);
  }

  /** The script {@code millrace} of another release, if the options name one. */
  static Optional<Path> baseline(Options options) {
    Path launcher = options.path("--baseline");
    if (launcher != null && !(Files.isRegularFile(launcher) && Files.isExecutable(launcher))) {
      throw new UsageException(
          "--baseline: found " + launcher + "; expected the script `millrace` of a release");
    }
    return Optional.ofNullable(launcher).map(Path::toAbsolutePath);
  }
}
