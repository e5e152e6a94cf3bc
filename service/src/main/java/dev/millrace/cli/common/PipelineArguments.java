package dev.millrace.cli.common;

import dev.millrace.checkpoint.internal.PositionKeeper;
import dev.millrace.config.ConfigDraft;
import dev.millrace.config.ConfigProblem;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.MillraceConfig;
import dev.millrace.settings.Addresses;
import dev.millrace.settings.Passwords;
import dev.millrace.source.mongo.MongoUri;
import dev.millrace.targets.Target;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The arguments of {@code copy}, which the other commands take in place of a configuration file.
 * The same arguments and target always give the same pipeline.
 */
public final class PipelineArguments {
  @Parameters(
      index = "0",
      paramLabel = "SOURCE",
      description = "Connection string of MongoDB, with the database in its path. Required.")
  private String source = "";

  @Parameters(
      index = "1",
      paramLabel = "TARGET",
      description = "Address of the target; see below. Required.")
  private String target = "";

  @Option(
      names = "--database",
      paramLabel = "NAME",
      description = "The database to copy. Default: the one in SOURCE.")
  private @Nullable String database;

  @Option(
      names = "--collections",
      paramLabel = "NAME",
      split = ",",
      description = "Only these collections; * matches any text. Default: all.")
  private List<String> collections = new ArrayList<>();

  @Option(
      names = "--views",
      paramLabel = "NAME",
      split = ",",
      description =
          "Keep these views current, with their joins and computed fields, in place of collections. Default: none.")
  private List<String> views = new ArrayList<>();

  @Option(
      names = "--exclude",
      paramLabel = "NAME",
      split = ",",
      description =
          "Leave out these collections; * matches any text. Their existing tables stay. Default: none.")
  private List<String> excluded = new ArrayList<>();

  @Option(
      names = "--scan",
      description =
          "Read all documents instead of a change stream, also time series and the views that --collections names. Default: only if the server has no change stream, and without those.")
  private boolean scan;

  @Option(
      names = "--scan-every",
      paramLabel = "DURATION",
      description =
          "The pause between two scans, and between two reads of a view that depends on the time. Default: 1m.")
  private @Nullable String scanEvery;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description =
          "A setting of the target, such as schema=mongo for `sink.schema`, or 'collections.orders={child_tables: [items]}'. Can be repeated. Default: none.")
  private List<String> settings = new ArrayList<>();

  @Option(
      names = {"-p", "--pipeline"},
      paramLabel = "NAME",
      description =
          "The name under which the resume position is stored. Default: made from the database's name, and with --views from a view's name too.")
  private @Nullable String name;

  /** Chosen once, because a command may read its configuration repeatedly. */
  private @Nullable String defaultName;

  /** The options. Their values are the fields of this object. */
  List<OptionSpec> options() {
    return CommandSpec.forAnnotatedObject(this).options();
  }

  void setAddresses(String source, String target) {
    this.source = source;
    this.target = target;
  }

  void setName(@Nullable String name) {
    this.name = name;
  }

  /**
   * Makes printed commands carry these arguments.
   *
   * @throws CommandFailure if they are wrong
   */
  public void advise(Console console) {
    ShellArguments line = new ShellArguments(console.environment());
    Set<String> secretKeys = choice(database()).address().secretKeys();
    boolean isTargetSecret =
        Addresses.hasSecret(target)
            || !TargetChoice.of(target, database()).address().secretKeys().isEmpty();
    line.add("", source, Addresses.hasSecret(source), "the whole SOURCE", "MONGO_URI");
    line.add("", target, isTargetSecret, "the whole TARGET", "TARGET_URL");
    for (String setting : settings) {
      String[] parts = setting.replaceFirst("^sink\\.", "").split("=", 2);
      String variable = "TARGET_" + parts[0].toUpperCase(Locale.ROOT).replaceAll("\\W", "_");
      line.add("--set");
      line.add(
          parts[0] + "=",
          parts[1],
          secretKeys.contains(parts[0]),
          "the value of " + parts[0],
          variable);
    }
    for (OptionSpec option : options()) {
      Object value = option.getValue();
      String text =
          value instanceof List<?> list
              ? list.stream().map(String::valueOf).collect(Collectors.joining(","))
              : Objects.toString(value, "");
      if (value instanceof Boolean isOn) {
        if (isOn) {
          line.add(option.longestName());
        }
      } else if (!text.isEmpty() && !option.longestName().equals("--set")) {
        line.add(option.longestName() + "=" + Passwords.hidden(text));
      }
    }
    console.advice().use(line.forAdvice());
  }

  private TargetChoice choice(String copied) {
    TargetChoice choice = TargetChoice.of(target, copied);
    for (String setting : settings) {
      choice = choice.with(setting);
    }
    return choice;
  }

  /** Returns the command, with the addresses of all targets in its help. */
  public static CommandLine withAddressesInHelp(Object command) {
    CommandLine line = new CommandLine(command);
    List<String> footer = new ArrayList<>(List.of("", "Addresses of targets:"));
    footer.addAll(TargetChoice.examples());
    footer.add(FileFormats.OVERVIEW);
    footer.addAll(List.of(line.getCommandSpec().usageMessage().footer()));
    line.getCommandSpec().usageMessage().footer(footer.toArray(String[]::new));
    return line;
  }

  /**
   * Returns a valid configuration. If the target cannot store the resume position, a local file
   * does, so that the source is only read.
   *
   * @throws dev.millrace.model.MillraceException if the name of the views' pipeline depends on
   *     resume positions that cannot be read. Without views, this connects to no server
   */
  public ConfigDraft draft(Map<String, String> environment) {
    return draft(environment, ViewPipelineNames::inTarget);
  }

  /** As {@link #draft}, for a target that has none of the views yet. Connects to no server. */
  public ConfigDraft draftOfNewPipeline(Map<String, String> environment) {
    return draft(environment, ViewPipelineNames::ofNewPipeline);
  }

  private ConfigDraft draft(
      Map<String, String> environment, Function<ViewPipelineNames, String> nameOfViews) {
    if (name != null) {
      return draftNamed(name, environment);
    }
    if (defaultName == null) {
      String ofDatabase = pipelineName(database() + choice(database()).address().nameSuffix());
      defaultName =
          views.isEmpty()
              ? ofDatabase
              : nameOfViews.apply(
                  new ViewPipelineNames(ofDatabase, it -> read(draftNamed(it, environment))));
    }
    return draftNamed(defaultName, environment);
  }

  private ConfigDraft draftNamed(String pipeline, Map<String, String> environment) {
    String copied = database();
    TargetChoice choice = choice(copied);
    ConfigDraft draft = new ConfigDraft(environment);
    draft.set("name", pipeline);
    if (Addresses.hasSecret(source)) {
      draft.setSecret("source.uri", source, "MONGO_URI");
    } else {
      draft.set("source.uri", source);
    }
    draft.set("source.database", copied);
    draft.set("source.collections", collections.stream().map(String::strip).toList());
    draft.set(
        "source.exclude",
        excluded.stream().map(String::strip).filter(it -> !it.isEmpty()).toList());
    draft.set("source.views", views.stream().map(String::strip).toList());
    draft.set("source.scan", scan ? "always" : "auto");
    if (scanEvery != null) {
      draft.set("source.scan_every", scanEvery);
    }
    choice.writeTo(draft);
    Target configured = read(draft).pipelines().getFirst().target();
    String file = "%s-%s-%s.db".formatted(pipeline, choice.type().name(), hash(choice.identity()));
    if (configured instanceof PositionKeeper) {
      draft.set("checkpoint.store", "sink");
      // Earlier versions kept the position of such a target only in this file.
      Path earlier = PositionFolders.location(environment).resolve(file);
      if (Files.exists(earlier)) {
        draft.set("checkpoint.earlier_file", earlier.toString());
      }
    } else if (!configured.storesPosition()) {
      draft.set("checkpoint", "file:" + PositionFolders.permanent(environment).resolve(file));
    }
    return draft;
  }

  /** Turns on the settings that the target recommends, unless {@code --set} has them. */
  public void addRecommendedFlags(ConfigDraft draft) {
    TargetChoice choice = choice(database());
    choice.type().recommendedFlags().stream()
        .filter(key -> !choice.address().settings().containsKey(key))
        .sorted()
        .forEach(key -> draft.turnOn("sink." + key));
  }

  public static MillraceConfig read(ConfigDraft draft) {
    return switch (draft.read()) {
      case ConfigResult.Valid valid -> valid.config();
      case ConfigResult.Faulty faulty ->
          throw CommandFailure.configErrors(
              "the arguments",
              faulty.problems().stream().map(PipelineArguments::asArgument).toList());
    };
  }

  private static ConfigProblem asArgument(ConfigProblem problem) {
    // The user has never seen the generated file, in which only a mapping from --set can be
    // invalid.
    if (problem.found().startsWith("invalid YAML")) {
      return new ConfigProblem(
          "--set collections",
          "invalid YAML",
          "matching brackets and quotes, and each key once, as in 'collections.orders={exclude: [notes]}'");
    }
    String argument =
        problem
            .key()
            .replace("pipelines[0].", "")
            .replaceFirst("^name$", "--pipeline")
            .replaceFirst("^source\\.uri", "SOURCE")
            .replaceFirst("^source\\.scan_every", "--scan-every")
            .replaceFirst("^source\\.", "--")
            .replaceFirst("^sink\\.", "TARGET, setting ");
    return new ConfigProblem(argument, problem.found(), problem.expected());
  }

  private String database() {
    Optional<String> problem = source.isEmpty() ? Optional.of("empty") : MongoUri.fault(source);
    if (problem.isPresent()) {
      throw CommandFailure.usage(
          "SOURCE is %s; write %s".formatted(problem.get(), MongoUri.EXPECTED));
    }
    return Optional.ofNullable(database)
        .or(() -> MongoUri.database(source))
        .orElseThrow(() -> CommandFailure.usage("SOURCE names no database: add --database NAME"));
  }

  /**
   * Converts a text into a valid pipeline name. Resume positions are stored under this name, so the
   * conversion must never change.
   */
  private static String pipelineName(String wanted) {
    // Lower case causes no collisions, because MongoDB allows no two databases whose names differ
    // only in case.
    return legalName(wanted.toLowerCase(Locale.ROOT));
  }

  /** Replaces the characters that a name must not have. Different texts give different names. */
  static String legalName(String text) {
    String legal = text.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_-]", "_");
    return legal.equals(text) ? legal : legal + "-" + hash(text);
  }

  private static String hash(String text) {
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString().substring(0, 8);
  }
}
