package dev.millrace.cli;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.GracefulStop;
import dev.millrace.cli.common.Version;
import dev.millrace.cli.log.LogOptions;
import dev.millrace.config.ConfigProblem;
import dev.millrace.config.LogConfig;
import dev.millrace.config.SavedText;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.tap.Discovery;
import dev.millrace.tap.JsonMistakes;
import dev.millrace.tap.MeltanoSelection;
import dev.millrace.tap.OtherTaps;
import dev.millrace.tap.Tap;
import dev.millrace.tap.TapAdvice;
import dev.millrace.tap.TapCatalog;
import dev.millrace.tap.TapConfig;
import dev.millrace.tap.TapConfigReader;
import dev.millrace.tap.TapFactory;
import dev.millrace.tap.TapState;
import dev.millrace.tap.TapStream;
import dev.millrace.tap.read.Tables;
import dev.millrace.tap.read.Tables.Found;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the Singer tap, with the command line of tap-mongodb. */
@Command(
    name = "tap",
    description = {
      "Reads collections of MongoDB as a Singer tap.",
      "Writes Singer messages to stdout and logs to stderr. Accepts the config, catalog and state files of singer-io's tap-mongodb, which are JSON. Exits after delivering the data that existed at its start."
    },
    exitCodeList = {
      "0:all data that existed at the start is delivered; with --follow, Ctrl-C or SIGTERM came after that",
      "1:MongoDB refused a request or has lost all selected collections, or the reader of stdout closed it; the last state is valid",
      "2:wrong arguments, config, catalog or state",
      ExitCode.HELP_UNREACHABLE,
      "130, 143:stopped by Ctrl-C (SIGINT) or SIGTERM before all data was delivered; the last state is valid"
    },
    footer = {
      "",
      "Keys of the config file (those without a default are optional):",
      "  connection_string  mongodb://user:password@host:27017/?replicaSet=rs0. Replaces the keys below up to verify_mode.",
      "  host, port  A member of the replica set, or several as host:port. Default port: 27017.",
      "  user, password  Login. Default: no login.",
      "  database, auth_database  Database of the login; auth_database has priority. Give only one: PipelineWise's tap reads only `database` if it has both, so Millrace then refuses a selection such as *.* that includes other databases.",
      "  replica_set  Name of the replica set. Default: none; the tap connects only to host, which may be a secondary.",
      "  ssl  true: use TLS. Default: false.",
      "  verify_mode  false: accept any TLS certificate. Default: true.",
      "  secondary_reads  snapshots or all: read documents, or also changes, from a secondary. Default: snapshots if the URI has readPreference=secondary, or else none.",
      "  secondary_tags  The tags of that secondary, such as use:reports. Default: any secondary.",
      "  include_schemas_in_destination_stream_name  true: name streams database_collection. Default: false.",
      "  describe_all_fields  true or false: whether schemas give each field a type, which targets that load tables require. Default: yes for new streams with connection_string, unless the catalog declares types; no with host.",
      "",
      "Example:",
      "  ./millrace tap --config config.json --discover > catalog.json",
      "  # In catalog.json, set selected: true for the streams to read. Then:",
      "  ./millrace tap --config config.json --catalog catalog.json | target-jsonl"
    })
final class TapCommand implements Callable<Integer> {
  /** The maximum size of a catalog file or a state file. */
  private static final int MAX_MIB = 64;

  private static final Logger LOG = LoggerFactory.getLogger(TapCommand.class);

  /**
   * The environment variable with which the script {@code repro/session-timeout} chooses what the
   * tap does about expiring MongoDB sessions; see {@link Tap.SessionPolicy}.
   */
  static final String SESSION_POLICY_VARIABLE = "MILLRACE_TAP_LIVES";

  private final Console console;

  @Mixin private LogOptions logging = new LogOptions();

  @Option(
      names = {"-c", "-f", "--config"},
      paramLabel = "FILE",
      description = {"The MongoDB to read. Required, except with --about."})
  private @Nullable Path config;

  @Option(
      names = {"-d", "--discover"},
      description = {"Print the catalog of all readable collections, then exit."})
  private boolean discover;

  @Option(
      names = {"--catalog", "-p", "--properties"},
      paramLabel = "FILE",
      description = {
        "The selected streams and their replication methods. Required without --discover and --test."
      })
  private @Nullable Path catalog;

  @Option(
      names = {"-s", "--state"},
      paramLabel = "FILE",
      description = {
        "The last state that an earlier run printed. Default: start from the beginning."
      })
  private @Nullable Path state;

  @Option(
      names = "--follow",
      description = {"Continue with new changes of LOG_BASED streams."})
  private boolean follow;

  @Option(
      names = "--test",
      description = {"Check the connection and that the selected collections exist, then exit."})
  private boolean test;

  @Option(
      names = "--about",
      description = {"Print name, version and settings of this tap in JSON, then exit."})
  private boolean about;

  TapCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    if (about) {
      console.data().println(about());
      return ExitCode.OK;
    }
    logging.useLog(LogConfig.DEFAULT, LogConfig.Level.INFO);
    if (config == null) {
      throw CommandFailure.usage(
          "--config is missing: give a JSON file with connection_string, or with host and port");
    }
    if (!discover && !test && catalog == null) {
      throw CommandFailure.usage(
          "--catalog is missing: create the file with --discover > catalog.json");
    }
    Input input = input(config);
    try (Tables tables = TapFactory.tables(input.config())) {
      if (discover) {
        Optional<ConfigProblem> problem =
            OtherTaps.inDiscovery(input.settings(), () -> tables.databases(input.config().login()));
        if (problem.isPresent()) {
          throw new CommandFailure(ExitCode.USAGE, "MR-CONFIG", config + ": " + problem.get());
        }
        console
            .data()
            .println(
                Discovery.catalog(
                    tables, input.config(), MeltanoSelection.in(console.environment())));
        return ExitCode.OK;
      }
      return test ? test(tables, input) : run(tables, input);
    } catch (MillraceException e) {
      LOG.debug("the tap has failed", e);
      throw new CommandFailure(
          ExitCode.of(e.failure()), e.failure().code(), TapAdvice.explain(e.failure()));
    }
  }

  private record Input(
      JsonNode settings, TapConfig config, List<TapStream> streams, TapState state) {}

  /** Reads config, catalog and state, and reports the errors of all three together. */
  private Input input(Path configFile) {
    List<String> errors = new ArrayList<>();
    JsonNode settings =
        json(configFile, SavedText.MAX_CONFIG_MIB, JsonMapper.shared()::readTree, errors);
    TapConfigReader reader = new TapConfigReader(settings);
    add(configFile, errors.isEmpty() ? reader.problems() : List.of(), errors);
    TapConfig read = reader.read();
    List<TapStream> streams = List.of();
    Set<Namespace> unselected = Set.of();
    if (catalog != null) {
      int before = errors.size();
      TapCatalog selection =
          new TapCatalog(
              json(catalog, MAX_MIB, JsonMapper.shared()::readTree, errors),
              read,
              MeltanoSelection.in(console.environment()));
      add(catalog, errors.size() == before ? selection.problems() : List.of(), errors);
      streams = selection.selected();
      unselected = selection.unselected();
    }
    JsonNode savedState =
        state == null
            ? JsonMapper.shared().createObjectNode()
            : json(state, MAX_MIB, TapCommand::lastState, errors);
    if (state != null) {
      add(state, TapState.problems(savedState), errors);
    }
    TapState resumed = new TapState(savedState);
    add(
        configFile,
        OtherTaps.inSelection(settings, streams, unselected, resumed).stream().toList(),
        errors);
    if (!errors.isEmpty()) {
      throw new CommandFailure(ExitCode.USAGE, "MR-CONFIG", String.join("; ", errors));
    }
    Set<String> unknown = reader.unknown();
    if (!unknown.isEmpty()) {
      LOG.info("{}: ignoring unknown keys: {}", configFile, String.join(", ", unknown));
    }
    return new Input(settings, TapFactory.reachable(read), streams, resumed);
  }

  private static void add(Path file, List<ConfigProblem> problems, List<String> errors) {
    problems.forEach(problem -> errors.add(file + ": " + problem));
  }

  /**
   * Reads the last state of a state file. Singer targets write one state per line. If a job appends
   * them, an earlier line can be the remains of a killed run, which must not stop all later runs.
   */
  private static JsonNode lastState(String text) {
    String lastLine = text.strip().lines().reduce("", (_, next) -> next);
    try {
      return JsonMapper.shared().readTree(lastLine);
    } catch (JacksonException e) {
      // Either the state has several lines, or the error must name its place in the whole file.
      return lastValue(text);
    }
  }

  private static JsonNode lastValue(String text) {
    // Given the text instead of a parser, readValues would take the elements of a list as states.
    try (JsonParser parser = JsonMapper.shared().createParser(text)) {
      JsonNode last = JsonMapper.shared().createObjectNode();
      for (Iterator<JsonNode> all = JsonMapper.shared().readValues(parser, JsonNode.class);
          all.hasNext(); ) {
        last = all.next();
      }
      return last;
    }
  }

  /** Parses a file. If that fails, adds an error and returns an empty object. */
  private static JsonNode json(
      Path file, int maxMib, Function<String, JsonNode> parse, List<String> errors) {
    String text = "";
    try {
      text = SavedText.of(SavedText.bytesOf(file, maxMib));
      // A first run may get an empty state file.
      return text.isBlank() ? JsonMapper.shared().createObjectNode() : parse.apply(text);
    } catch (NoSuchFileException e) {
      errors.add(file + ": the file does not exist");
    } catch (SavedText.TooLargeException e) {
      errors.add(file + ": " + e.getMessage() + ", which is the limit");
    } catch (StreamConstraintsException e) {
      errors.add(file + ": the JSON is nested too deeply, or has too long a key, text or number");
    } catch (CharacterCodingException e) {
      errors.add(file + ": the text is " + SavedText.UNREADABLE);
    } catch (IOException e) {
      errors.add(file + ": cannot be read: " + e.getMessage());
    } catch (JacksonException e) {
      errors.add(file + ": " + JsonMistakes.explain(text, e));
    }
    return JsonMapper.shared().createObjectNode();
  }

  private int test(Tables tables, Input input) {
    String version = tables.version();
    Set<String> existing = new TreeSet<>();
    for (String database : tables.databases(input.config().login())) {
      for (Found found : tables.collections(database)) {
        existing.add(found.namespace().toString());
      }
    }
    List<String> missing =
        input.streams().stream()
            .map(TapStream::namespace)
            .filter(name -> !existing.contains(name.toString()))
            // The list of collections omits views, so try to read from the name before reporting it
            // as missing.
            .filter(name -> tables.greatestId(name).isEmpty())
            .map(Namespace::toString)
            .toList();
    if (!missing.isEmpty()) {
      throw new CommandFailure(
          ExitCode.FAILED,
          "MR-TAP-MISSING",
          "these collections do not exist, or the MongoDB user cannot see them: "
              + String.join(", ", missing));
    }
    Tap.requireChangeStreams(tables, input.streams());
    console.err().printf("%s answers and has %d collections%n", version, existing.size());
    return ExitCode.OK;
  }

  private int run(Tables tables, Input input) {
    if (input.streams().isEmpty()) {
      Warning.of(
              "MR-TAP-NOTHING",
              "the catalog selects no stream: in the metadata of each stream to read, write {\"breadcrumb\": [], \"metadata\": {\"selected\": true, …}}")
          .log(TapCommand.class);
    }
    Tap tap =
        TapFactory.tap(
            input.config(), tables, input.state(), input.streams(), stdout(), sessionPolicy());
    GracefulStop end = GracefulStop.with(tap::stop);
    try (end) {
      tap.run(follow);
      if (!tap.hasDeliveredAll()) {
        Warning.of(
                "MR-TAP-STOPPED",
                "the target lacks records, because the tap was stopped before it had delivered all data")
            .advice("To continue, run it again with the last state that the target has printed")
            .log(TapCommand.class);
        return ExitCode.FAILED;
      }
      end.confirmSuccess();
      return ExitCode.OK;
    } catch (MillraceException e) {
      if (e.failure().code().equals("MR-STDOUT-CLOSED")) {
        // Log no error: the program that reads stdout has closed the pipe, and reports the cause
        // itself.
        LOG.info("{}", e.getMessage());
        return ExitCode.FAILED;
      }
      throw e;
    }
  }

  /** Bypasses {@code System.out}, which hides write errors. */
  private OutputStream stdout() {
    return System.out.equals(console.data())
        ? new FileOutputStream(FileDescriptor.out)
        : console.data();
  }

  private Tap.SessionPolicy sessionPolicy() {
    String name =
        console
            .environment()
            .getOrDefault(SESSION_POLICY_VARIABLE, "kept")
            .toUpperCase(Locale.ROOT);
    for (Tap.SessionPolicy sessionPolicy : Tap.SessionPolicy.values()) {
      if (sessionPolicy.name().equals(name)) {
        return sessionPolicy;
      }
    }
    throw CommandFailure.usage(
        SESSION_POLICY_VARIABLE + ": found " + name + "; expected kept, resumed or lost");
  }

  private static String about() {
    return """
    {
      "name": "millrace tap",
      "description": "Singer tap for MongoDB",
      "version": "%s",
      "capabilities": ["catalog", "discover", "properties", "state", "test", "about"],
      "settings": {
        "connection_string": "mongodb://user:password@host:27017/?replicaSet=rs0; replaces host, port, user, password, database, auth_database, replica_set, ssl and verify_mode",
        "host": "a member of the replica set, or several as host:port",
        "port": "default 27017",
        "user": "default: no login",
        "password": "password of the user",
        "database": "database of the login",
        "auth_database": "database of the login; has priority over database",
        "replica_set": "name of the replica set; without it, the tap connects only to host, which may be a secondary",
        "ssl": "true: use TLS; default false",
        "verify_mode": "false: accept any TLS certificate; default true",
        "include_schemas_in_destination_stream_name": "true: name streams database_collection; default false",
        "describe_all_fields": "true or false: whether schemas give each field a type, which targets that load tables require; default: yes for new streams with connection_string, unless the catalog declares types; no with host"
      }
    }\
    """
        .formatted(Version.number());
  }
}
