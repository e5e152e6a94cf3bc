package dev.millrace.cli.common;

import dev.millrace.config.CollectionNames;
import dev.millrace.config.ConfigDraft;
import dev.millrace.config.ConfigProblem;
import dev.millrace.config.ConfigResult;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.internal.advice.Shell;
import dev.millrace.model.CopyState;
import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import dev.millrace.owner.OwnSource;
import dev.millrace.settings.Addresses;
import dev.millrace.settings.Passwords;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.mongo.MongoUri;
import dev.millrace.targets.Target;
import dev.millrace.wiring.Wiring;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The arguments of {@code copy}, which the other commands take in place of a configuration file.
 * The same arguments and target always give the same pipeline.
 *
 * <p>{@code --collections} with {@code --views} gives two pipelines: those that two separate
 * commands would give. So users can change between one command and two.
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
      names = "--databases",
      paramLabel = "NAME",
      split = ",",
      description =
          "Copy several databases, or all; * matches any text. In other options, orders then means that collection in each database, and north.orders means one. Default: one database.")
  private List<String> databases = new ArrayList<>();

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
          "Keep these views current, with their joins and computed fields. Collections are then copied only with --collections, such as --collections '*'. Default: none.")
  private List<String> views = new ArrayList<>();

  @Option(
      names = "--exclude",
      paramLabel = "NAME",
      split = ",",
      description =
          "Leave out these collections; * matches any text. Their existing tables stay. For fields, use --omit. Default: none.")
  private List<String> excluded = new ArrayList<>();

  @Mixin private PrivateOptions privateFields = new PrivateOptions();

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
          "The name under which the resume position is stored. Default: made from the database's name, and with --views from a view's name too; with --databases, the word databases.")
  private @Nullable String name;

  /** Chosen once, because a command may read its configuration repeatedly. */
  private @Nullable String defaultName;

  /** With collections and views, the arguments of each pipeline, once they are needed. */
  private List<PipelineArguments> parts = List.of();

  /** The options. Their values are the fields of this object. */
  List<OptionSpec> options() {
    return CommandSpec.forAnnotatedObject(this).options();
  }

  void setAddresses(String source, String target) {
    this.source = source;
    this.target = target;
  }

  void setCollections(List<String> names) {
    collections = names;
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
    console.advice().use(forAdvice(console));
    if (!parts.isEmpty()) {
      console
          .advice()
          .useByPipeline(
              parts.stream()
                  .collect(
                      Collectors.toMap(
                          PipelineArguments::chosenName, it -> it.forAdvice(console).words())));
    }
  }

  /** Refuses two pipelines, and prints the options of each. Call it after {@link #draft}. */
  void requireOnePipeline(Console console) {
    if (!parts.isEmpty()) {
      throw CommandFailure.usage(
          "this command acts on one pipeline, but collections and views have one each. Give it the options of one:%n  %s%n  %s"
              .formatted(
                  parts.getFirst().optionWords(console), parts.getLast().optionWords(console)));
    }
  }

  private String optionWords(Console console) {
    Advice.Arguments it = withOptions(new ShellArguments(console.environment()));
    return it.words() + (it.exports().isEmpty() ? "" : "    # " + it.exports());
  }

  private Advice.Arguments forAdvice(Console console) {
    ShellArguments line = new ShellArguments(console.environment());
    boolean isTargetSecret =
        Addresses.hasSecret(target)
            || !TargetChoice.of(target, database()).address().secretKeys().isEmpty();
    line.add("", source, Addresses.hasSecret(source), "the whole SOURCE", "MONGO_URI");
    line.add("", target, isTargetSecret, "the whole TARGET", "TARGET_URL");
    return withOptions(line);
  }

  private Advice.Arguments withOptions(ShellArguments line) {
    Set<String> secretKeys = choice(database()).address().secretKeys();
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
        boolean namesFields = FieldArgument.isValueOf(option.longestName(), text);
        line.add(option.longestName() + "=" + (namesFields ? text : Passwords.hidden(text)));
      }
    }
    return line.forAdvice();
  }

  /** Refuses arguments that lack a setting of the pipeline's last start. */
  public void refuseForgottenSettings(MillraceConfig config) {
    Set<String> given =
        choice(database()).address().settings().keySet().stream()
            .map("sink."::concat)
            .collect(Collectors.toSet());
    for (PipelineConfig pipeline : config.pipelines()) {
      OwnerSettings.of(new Wiring(config), pipeline).requireNoneForgotten(given);
    }
  }

  /** Returns a hint if {@code --database} has a valid name that probably means several. */
  public Optional<String> hintAtDatabases() {
    return Optional.ofNullable(database)
        .filter(it -> it.equals("all") || it.contains(","))
        .map(it ->
            "--database %1$s means one database of that name. For several, write --databases %1$s."
                .formatted(Shell.word(it)));
  }

  /** Whether {@code --hash} is given, and the environment lacks its key. */
  public boolean lacksHashKey(Map<String, String> environment) {
    return privateFields.lacksKey(environment);
  }

  /**
   * Refuses names and new private fields that have another meaning than the user probably intends.
   *
   * @param earlier the private fields of the last run
   */
  public void refuseAmbiguousNames(
      Set<Namespace> copied, List<Field> earlier, Map<String, String> environment) {
    several()
        .ifPresent(it -> {
          List<String> leftOut = leftOut();
          it.refuseAmbiguous(leftOut, copied);
          it.refuseAmbiguous(privateFields.collections(), copied);
          MistakenNames names =
              new MistakenNames(it, leftOut.isEmpty() ? copied : withExcluded(environment));
          names.refuseDatabases(leftOut);
          names.refuseDatabases(privateFields.collections());
          names.refuseLongerNames(stripped(collections), leftOut);
        });
    privateFields
        .ambiguity(copied, several().isPresent(), earlier)
        .ifPresent(it -> {
          throw CommandFailure.usage(it);
        });
  }

  /** Lists the selected collections. Of the excluded ones, only whole databases stay unread. */
  private Set<Namespace> withExcluded(Map<String, String> environment) {
    PipelineArguments all = withoutSelection();
    all.databases = databases;
    all.collections = collections;
    all.excluded = leftOut().stream().filter(it -> it.endsWith(".*")).toList();
    MillraceConfig config = read(all.draft(environment));
    return OwnSource.uuidsIn(
            new Wiring(config).list(config.pipelines().getFirst(), CopyState.Edits.NONE))
        .keySet();
  }

  private List<String> leftOut() {
    return stripped(excluded).stream().filter(it -> !it.isEmpty()).toList();
  }

  /** Reads a value of {@code --reveal}, which names collections as the other options do. */
  public Field revealed(String text) {
    Field field = FieldArgument.parseRevealed(text);
    return new Field(collectionsOfRule(field.collections()), field.path(), field.treatment());
  }

  private String collectionsOfRule(String name) {
    return several()
        .filter(_ -> !name.equals(FieldArgument.ALL))
        .map(it -> it.qualified(name))
        .orElse(name);
  }

  /**
   * For a copy of views alone, returns its configuration under the name of the pipeline that copies
   * the collections. Empty for other arguments, and if the user has chosen a name. Call it after
   * {@link #draft}.
   */
  public Optional<MillraceConfig> underNameOfCollections(Map<String, String> environment) {
    String other = nameOfCollections();
    return name != null || !collections.isEmpty() || other.equals(chosenName())
        ? Optional.empty()
        : Optional.of(read(write(new ConfigDraft(environment), other, environment)));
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
    return draft(environment, any -> {});
  }

  /** As {@link #draft(Map)}, and lets {@code finish} add settings to each pipeline. */
  public ConfigDraft draft(Map<String, String> environment, Consumer<ConfigDraft> finish) {
    return draft(environment, finish, ViewPipelineNames::inTarget);
  }

  /** As {@link #draft}, for a target that has none of the views yet. Connects to no server. */
  public ConfigDraft draftOfNewPipeline(Map<String, String> environment) {
    return draft(environment, any -> {}, ViewPipelineNames::ofNewPipeline);
  }

  private ConfigDraft draft(
      Map<String, String> environment,
      Consumer<ConfigDraft> finish,
      Function<ViewPipelineNames, String> nameOfViews) {
    if (!databases.isEmpty() && !views.isEmpty()) {
      throw CommandFailure.usage(
          "--views needs one database: use --database instead of --databases");
    }
    ConfigDraft draft = new ConfigDraft(environment);
    if (collections.isEmpty() || views.isEmpty()) {
      if (name == null && defaultName == null && !views.isEmpty()) {
        defaultName = nameOfViews.apply(viewNames(environment));
      }
      finish.accept(write(draft, chosenName(), environment));
      return draft;
    }
    if (parts.isEmpty()) {
      parts = split(environment, nameOfViews);
    }
    finish.accept(parts.getFirst().write(draft, parts.getFirst().chosenName(), environment));
    draft.addPipeline();
    finish.accept(parts.getLast().write(draft, parts.getLast().chosenName(), environment));
    return draft;
  }

  private String chosenName() {
    if (name != null) {
      return name;
    }
    return defaultName != null ? defaultName : nameOfCollections();
  }

  private String nameOfCollections() {
    return several().isPresent()
        ? DatabaseSelection.PIPELINE
        : pipelineName(database() + choice(database()).address().nameSuffix());
  }

  private ViewPipelineNames viewNames(Map<String, String> environment) {
    return new ViewPipelineNames(
        chosenName(), it -> read(write(new ConfigDraft(environment), it, environment)));
  }

  /** Returns the arguments for the collections, and those for the views. */
  private List<PipelineArguments> split(
      Map<String, String> environment, Function<ViewPipelineNames, String> nameOfViews) {
    PipelineArguments ofCollections = withoutSelection();
    ofCollections.collections = collections;
    ofCollections.excluded.addAll(excluded);
    // The views get all rules, because only the database knows which collections they read.
    ofCollections.privateFields = privateFields.only(this::concernsCollections);
    Target configured = read(ofCollections.draft(environment)).pipelines().getFirst().target();
    // Otherwise this pipeline would report the views as skipped, or compete for their tables.
    ofCollections.excluded.addAll(viewsAmongCollections());
    SettingsSplit split = new SettingsSplit(configured, database(), stripped(views));
    ofCollections.settings = settings.stream().filter(split::concernsCollections).toList();

    PipelineArguments ofViews = withoutSelection();
    ofViews.views = views;
    ofViews.settings = settings.stream().filter(split::concernsViews).toList();
    ViewPipelineNames names = ofViews.viewNames(environment);
    String chosen = nameOfViews.apply(names);
    names.requireRoomForCollections(chosen);
    ofViews.defaultName = chosen;
    ofViews.name = name == null ? null : chosen;
    return List.of(ofCollections, ofViews);
  }

  /** Whether a name or pattern can mean a collection in {@code --collections}. */
  private boolean concernsCollections(String pattern) {
    Optional<String> copied = Optional.of(database());
    List<String> meanings = CollectionNames.withAndWithoutDatabase(List.of(pattern), copied);
    return Collections.disjoint(meanings, stripped(views))
        && CollectionNames.withAndWithoutDatabase(stripped(collections), copied).stream()
            .anyMatch(it -> meanings.stream().anyMatch(each -> NamePattern.meet(it, each)));
  }

  private PipelineArguments withoutSelection() {
    PipelineArguments part = new PipelineArguments();
    part.setAddresses(source, target);
    part.database = database;
    part.privateFields = privateFields;
    part.scan = scan;
    part.scanEvery = scanEvery;
    part.settings = settings;
    part.name = name;
    return part;
  }

  /** The views that a pattern in {@code --collections} matches too. */
  private List<String> viewsAmongCollections() {
    List<String> patterns =
        CollectionNames.withAndWithoutDatabase(stripped(collections), Optional.of(database()));
    for (String view : stripped(views)) {
      if (patterns.contains(view)) {
        throw CommandFailure.usage(
            "both --collections and --views name %s: remove it from one".formatted(view));
      }
    }
    return stripped(views).stream().filter(it -> NamePattern.matchesAny(patterns, it)).toList();
  }

  private static List<String> stripped(List<String> names) {
    return names.stream().map(String::strip).toList();
  }

  /** Fills the last pipeline of the draft, and returns the draft. */
  private ConfigDraft write(ConfigDraft draft, String pipeline, Map<String, String> environment) {
    String copied = database();
    TargetChoice choice = choice(copied);
    draft.set("name", pipeline);
    if (Addresses.hasSecret(source)) {
      draft.setSecret("source.uri", source, "MONGO_URI");
    } else {
      draft.set("source.uri", source);
    }
    List<String> leftOut = leftOut();
    Optional<DatabaseSelection> several = several();
    if (several.isEmpty()) {
      draft.set("source.database", copied);
      draft.set("source.collections", stripped(collections));
      draft.set("source.exclude", leftOut);
    } else if (choice.address().nameSuffix().isEmpty()) {
      several.get().writeTo(draft, stripped(collections), leftOut);
    } else {
      throw CommandFailure.usage(
          "TARGET names one database, but --databases copies several. Remove the name from its path, and rename single databases with --set namespaces.OLD=NEW");
    }
    draft.set("source.views", stripped(views));
    draft.set("source.scan", scan ? "always" : "auto");
    if (scanEvery != null) {
      draft.set("source.scan_every", scanEvery);
    }
    privateFields.writeTo(draft, environment, this::collectionsOfRule);
    choice.writeTo(draft);
    Target configured = read(draft).pipelines().getLast().target();
    String file = "%s-%s-%s.db".formatted(pipeline, choice.type().name(), hash(choice.identity()));
    if (configured.parts().positionKeeper().isPresent()) {
      draft.set("checkpoint.store", "sink");
      // Earlier versions kept the position of such a target only in this file.
      Path earlier = PositionFolders.location(environment).resolve(file);
      if (Files.exists(earlier)) {
        draft.set("checkpoint.earlier_file", earlier.toString());
      }
    } else if (configured.parts().positions().isEmpty()) {
      draft.set("checkpoint", "file:" + PositionFolders.permanent(environment).resolve(file));
    }
    return draft;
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
    if (problem.breaksSyntax()) {
      return new ConfigProblem(
          "--set collections",
          "invalid YAML",
          "matching brackets and quotes, and each key once, as in 'collections.orders={exclude: [notes]}'");
    }
    String key = problem.key().replaceFirst("^pipelines\\[\\d]\\.", "");
    if (key.startsWith("source.private.")) {
      return PrivateOptions.asArgument(key, problem);
    }
    String argument =
        key.replaceFirst("^name$", "--pipeline")
            .replaceFirst("^source\\.uri", "SOURCE")
            .replaceFirst("^source\\.scan_every", "--scan-every")
            .replaceFirst("^source\\.", "--")
            .replaceFirst("^sink\\.", "TARGET, setting ");
    return new ConfigProblem(argument, problem.found(), problem.expected());
  }

  private Optional<DatabaseSelection> several() {
    return databases.isEmpty() ? Optional.empty() : Optional.of(DatabaseSelection.of(databases));
  }

  /** Returns the database to copy, or {@code *} for several. */
  private String database() {
    Optional<String> problem = source.isEmpty() ? Optional.of("empty") : MongoUri.fault(source);
    if (problem.isPresent()) {
      throw CommandFailure.usage(
          "SOURCE is %s; write %s".formatted(problem.get(), MongoUri.EXPECTED));
    }
    if (!databases.isEmpty()) {
      if (database != null) {
        throw CommandFailure.usage("give either --database or --databases");
      }
      return "*";
    }
    String one =
        Optional.ofNullable(database)
            .or(() -> MongoUri.database(source))
            .orElseThrow(() ->
                CommandFailure.usage(
                    "SOURCE names no database: add --database NAME, or --databases all"));
    if (one.contains("*")) {
      throw CommandFailure.usage(
          "--database and the path of SOURCE take one name. For several databases, write --databases "
              + (one.equals("*") ? "all" : Shell.word(Passwords.hidden(one))));
    }
    return one;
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
