package dev.millrace.cli.common;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.CheckpointStore.Stored;
import dev.millrace.cli.log.LogOptions;
import dev.millrace.config.ConfigProblem;
import dev.millrace.config.ConfigReader;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.HttpConfig;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.internal.advice.Shell;
import dev.millrace.model.Checkpoint;
import dev.millrace.settings.Passwords;
import dev.millrace.wiring.Wiring;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/**
 * Loads a command's configuration: from a file, from environment variables, or from the
 * <em>addresses</em>. These are the arguments {@code SOURCE TARGET}, with the same options as in
 * {@code millrace copy}.
 */
public class ConfigFileOptions extends LogOptions {
  /** Matches a URL that was parsed as a file path, which leaves one slash after the scheme. */
  private static final Pattern ADDRESS = Pattern.compile("[a-z][a-z0-9+:]+:/");

  /**
   * The configuration file that was given as a positional argument, or else the default file if one
   * was found.
   */
  private @Nullable Path positionalOrDefaultFile;

  private @Nullable AddressArguments addresses;
  private @Nullable CommandSpec command;
  private boolean acceptsTwoPipelines;

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = {
        "Configuration file in YAML. Default: ./millrace.yaml, unless environment variables such as MONGO_URI configure a pipeline (see `millrace run --help`) and the file is not from `millrace init`."
      })
  private List<Path> fileOptionValues = new ArrayList<>();

  /** Returns the command's picocli mixin of this class; empty if it takes no configuration. */
  public static Optional<ConfigFileOptions> of(CommandSpec command) {
    return command.mixins().values().stream()
        .map(CommandSpec::userObject)
        .filter(ConfigFileOptions.class::isInstance)
        .map(ConfigFileOptions.class::cast)
        .findFirst();
  }

  /** Lets the command that has these options take addresses too. */
  public void acceptAddresses(CommandSpec owner) {
    command = owner;
    addresses = new AddressArguments(owner);
  }

  /** Declares that the command handles addresses with both collections and views. */
  public void acceptTwoPipelines() {
    acceptsTwoPipelines = true;
  }

  public AddressArguments addresses() {
    return Objects.requireNonNull(addresses);
  }

  /** Whether the command line names the pipeline as {@code SOURCE TARGET}. */
  public boolean hasAddresses() {
    return addresses().isGiven();
  }

  /**
   * The configuration file that the user named, or the default file that {@link #load} found; null
   * if there is neither.
   */
  private @Nullable Path file() {
    List<Path> all =
        Stream.concat(files(), Stream.ofNullable(positionalOrDefaultFile)).distinct().toList();
    if (all.size() > 1) {
      throw CommandFailure.usage(
          "give one configuration file, not two: found "
              + all.get(0)
              + " and --file "
              + all.get(1));
    }
    return all.isEmpty() ? null : all.getFirst();
  }

  /**
   * Returns the values of {@code --file}. The same file may appear twice, as when a user adds it to
   * a suggested command that already has it.
   */
  Stream<Path> files() {
    return fileOptionValues.stream();
  }

  /**
   * Uses the first argument that ends in {@code .yaml} or {@code .yml} as the configuration file,
   * unless {@code --file} is given. For commands whose arguments otherwise name pipelines.
   *
   * @return the other arguments
   */
  public List<String> takeFileFrom(List<String> arguments) {
    List<String> others = new ArrayList<>();
    for (String argument : arguments) {
      if (file() == null && argument.matches("(?i).*\\.ya?ml")) {
        positionalOrDefaultFile = Path.of(argument);
      } else {
        others.add(argument);
      }
    }
    return others;
  }

  /** Reads the configuration without applying its log settings. */
  public ConfigResult read(Console console) {
    Optional<PipelineArguments> arguments = addresses().given();
    if (arguments.isPresent()) {
      return new ConfigResult.Valid(configOf(arguments.get(), console));
    }
    ConfigReader reader = new ConfigReader(console.environment());
    Path from = file();
    return from == null ? reader.variables() : reader.file(from);
  }

  /**
   * Builds the configuration from {@code SOURCE TARGET} and their options. Like {@code millrace
   * copy}, it uses any free HTTP port, because another instance may have the default one.
   */
  private MillraceConfig configOf(PipelineArguments arguments, Console console) {
    if (file() != null) {
      throw CommandFailure.usage("give either a configuration file or SOURCE TARGET, not both");
    }
    MillraceConfig config = PipelineArguments.read(arguments.draft(console.environment()));
    // Add these arguments to the commands that messages suggest.
    arguments.advise(console);
    if (!acceptsTwoPipelines) {
      arguments.requireOnePipeline(console);
    }
    return config.alone(new HttpConfig(HttpConfig.LOOPBACK, 0, config.http().token()));
  }

  /**
   * Reads the configuration and applies its log settings. Fails if the configuration comes from
   * {@code MONGO_URI} alone and its pipeline has never run, because the user has then probably
   * forgotten to give a file or addresses.
   *
   * @param maxLevel the most verbose level that the configuration may choose
   */
  public MillraceConfig load(Console console, LogConfig.Level maxLevel) {
    MillraceConfig config = loadEvenIfUnused(console, maxLevel);
    if (hasOnlyMongoUri(config, console) && UnusedVariables.neverRan(config)) {
      throw CommandFailure.usage(
          "the command names no pipeline, and none has run with MONGO_URI alone. After a copy, add its SOURCE TARGET and options; for a configuration file, add -f FILE. For example: %s \"$MONGO_URI\" shop.db"
              .formatted(
                  Objects.requireNonNull(command)
                      .qualifiedName()
                      .replaceFirst("^millrace", Advice.program())));
    }
    return config;
  }

  /**
   * Whether the configuration comes from the variable {@code MONGO_URI} alone. The user may have
   * set it only to pass it to {@code millrace copy}, and not to define a pipeline.
   */
  public boolean hasOnlyMongoUri(MillraceConfig config, Console console) {
    return file() == null
        && !hasAddresses()
        && UnusedVariables.areDefaults(config, console.environment());
  }

  /**
   * Fails if the command has {@code SOURCE TARGET}, but the target was filled from another
   * database, with other private fields, or with rules that only a file can express. The
   * checkpoint's {@code scope} is a fingerprint of the database and those rules. Without the rules,
   * a command would report on the wrong documents, or store a checkpoint with the wrong scope.
   */
  public void refuseOtherDocuments(MillraceConfig config) {
    if (hasAddresses()) {
      PipelineConfig pipeline = config.pipelines().getFirst();
      Wiring wiring = new Wiring(config);
      try (CheckpointStore store = wiring.store(pipeline)) {
        Optional<Checkpoint> stored = store.read().flatMap(Stored::checkpoint);
        if (stored.isPresent() && !wiring.hasDocumentSettingsOf(pipeline, stored.get())) {
          new HiddenFields(wiring, pipeline, stored.get()).requireSame();
          throw CommandFailure.usage(
              "pipeline %s has filled this target from another database, or with a filter, a projection or private fields: give its file with -f FILE, in place of the addresses"
                  .formatted(pipeline.name()));
        }
      }
    }
  }

  /**
   * As {@link #load}, but also accepts a pipeline from {@code MONGO_URI} alone that has never run.
   * This is for commands that are useful before a pipeline's first start.
   */
  public MillraceConfig loadEvenIfUnused(Console console, LogConfig.Level maxLevel) {
    Path given = file();
    if (given != null) {
      String words = "-f " + Shell.word(Passwords.hidden(given.toString()));
      console.advice().use(new Advice.Arguments(words, false, ""));
    } else if (!hasAddresses()) {
      // Choose the file only once, so that a reload reads the same file as the start.
      positionalOrDefaultFile = DefaultFile.in(Path.of(""), console).orElse(null);
    }
    return switch (read(console)) {
      case ConfigResult.Valid valid -> {
        useLog(valid.config().log(), maxLevel);
        List<String> names = valid.config().pipelines().stream().map(PipelineConfig::name).toList();
        if (names.size() > 1 && !hasAddresses()) {
          console
              .advice()
              .chooseAmong(
                  names, Objects.requireNonNull(command).findOption("--pipeline").getValue());
        }
        yield valid.config();
      }
      case ConfigResult.Faulty faulty -> throw refusal(faulty.problems(), console);
    };
  }

  private CommandFailure refusal(List<ConfigProblem> problems, Console console) {
    Path from = file();
    if (from == null) {
      return CommandFailure.configErrors(
          new ConfigReader(console.environment()).hasPipelineInVariables()
              ? "the environment variables"
              : "the environment variables (this folder has no millrace.yaml; -f FILE names another file, and SOURCE TARGET a copy)",
          problems);
    }
    if (ADDRESS.matcher(from.toString()).lookingAt() && !Files.exists(from)) {
      return new CommandFailure(
          ExitCode.USAGE,
          "MR-CONFIG",
          "found an address in place of a configuration file: give two addresses, first MongoDB and then the target");
    }
    return CommandFailure.configErrors(from.toString(), problems);
  }

  /** As {@link #selected}. With addresses, however, the name gives the pipelines their names. */
  public List<PipelineConfig> pipelines(MillraceConfig config, @Nullable String name) {
    return selected(config, hasAddresses() ? null : name);
  }

  /** Returns the named pipeline, or all if the name is null. */
  public static List<PipelineConfig> selected(MillraceConfig config, @Nullable String name) {
    return name == null ? config.pipelines() : List.of(one(config, name));
  }

  /** Returns the named pipeline, or the only one if the name is null. */
  public static PipelineConfig one(MillraceConfig config, @Nullable String name) {
    String all =
        config.pipelines().stream().map(PipelineConfig::name).collect(Collectors.joining(", "));
    if (name == null) {
      if (config.pipelines().size() > 1) {
        throw CommandFailure.usage(
            "the configuration has several pipelines: add --pipeline with one of " + all);
      }
      return config.pipelines().getFirst();
    }
    return config.pipelines().stream()
        .filter(p -> p.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            CommandFailure.usage(
                "the configuration has no pipeline %s; use one of %s%s"
                    .formatted(
                        name,
                        all,
                        Files.isRegularFile(Path.of(name))
                            ? ", or -f %s for the configuration file".formatted(name)
                            : "")));
  }

  /** Refuses addresses whose options lack a setting of the pipeline's last start. */
  public void refuseForgottenSettings(MillraceConfig config) {
    addresses().given().ifPresent(it -> it.refuseForgottenSettings(config));
  }
}
