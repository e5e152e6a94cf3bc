package dev.millrace.config;

import static dev.millrace.targets.TargetTraits.Flag.APPLIES_UPDATES;
import static dev.millrace.targets.TargetTraits.Flag.NEEDS_DOCUMENTS;
import static dev.millrace.targets.TargetTraits.Flag.TAKES_ONE_COLLECTION;

import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.model.Position;
import dev.millrace.settings.Secret;
import dev.millrace.settings.Values;
import dev.millrace.settings.Words;
import dev.millrace.source.CopyPlan;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.Scanning;
import dev.millrace.source.StartFrom;
import dev.millrace.source.Subset;
import dev.millrace.source.Views;
import dev.millrace.source.mongo.MongoUri;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetContext;
import dev.millrace.targets.TargetTraits;
import dev.millrace.targets.TargetTypes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads one pipeline of the file. It replaces invalid values by placeholders, so that it can find
 * further errors.
 */
final class PipelineReader {
  static final String DEFAULT_DATABASE = "millrace";
  private static final String CHECKPOINT = "source, sink, file:/path/to/state.db or a mapping";
  private static final String START = "now, {time: …} or {token: …}";

  private final Section section;

  PipelineReader(Section section) {
    this.section = section;
  }

  PipelineConfig read() {
    String name = section.required("name", Values::name, Values.NAME).orElse("");
    SourceConfig written = source(section.section("source"));
    TargetContext context =
        new TargetContext(
            name,
            written.uri(),
            written.database().isEmpty(),
            written.subset(),
            written.privateFields(),
            !written.views().isNone());
    Target target = new TargetReader(section.section("sink"), context).read();
    TargetTraits traits = target.traits();
    SourceConfig source = traits.has(NEEDS_DOCUMENTS) ? written.withDocuments() : written;
    if (!section.has("sink")) {
      section.fault("sink", "nothing", "a mapping with the key type: " + TargetTypes.expected());
    }
    CheckpointConfig checkpoint = checkpoint(source, target);
    LimitsConfig limits = limits(section.section("limits"));
    CopyPlan copy = new CopyReader(section).read();
    if (traits.has(APPLIES_UPDATES) && copy.isOn() && source.fullDocument() == FullDocument.DELTA) {
      section.fault(
          "source.full_document",
          "delta together with a snapshot",
          "lookup, post_image or post_image_when_available; or, if the target already contains all documents of the source, snapshot: never");
    }
    if (!source.subset().isAll() && source.fullDocument() == FullDocument.DELTA) {
      section.fault(
          "source.full_document",
          "delta",
          "lookup, post_image or post_image_when_available (filter and projection need complete documents)");
    }
    if (source.subset().filtersAny() && !source.operations().contains(Operation.DELETE)) {
      section.fault(
          "source.operations",
          "a filter without the operation delete",
          "delete in this list (when a document no longer matches the filter, Millrace deletes it from the target)");
    }
    if (traits.has(TAKES_ONE_COLLECTION) && !source.followsOneCollection()) {
      section.fault(
          "sink.table",
          "one table for several collections",
          "{collection} in the table name, or source.collections with exactly one collection name");
    }
    Optional<AuditConfig> audit = new AuditReader(section).read(source, target, copy);
    section.finish();
    PipelineConfig pipeline =
        new PipelineConfig(name, source, checkpoint, target, limits, copy, audit);
    if (source.scanning().when() == Scanning.When.ALWAYS) {
      pipeline
          .obstacleToScans()
          .ifPresent(
              why -> section.fault("source.scan", "always", "auto or never, because " + why));
    }
    ViewsReader.refuseConflicts(section, pipeline);
    IneffectiveKeys.report(section, written, pipeline);
    return pipeline.with(new LoginFiles(section.files().all(), this::readAgain));
  }

  private Optional<PipelineConfig> readAgain(
      Map<String, FileValues.Value> values, Problems problems) {
    return Optional.of(new PipelineReader(section.again(new FileValues(values), problems)).read());
  }

  private SourceConfig source(Section source) {
    if (!section.has("source")) {
      section.fault("source", "nothing", "a mapping with the key uri");
      return stub();
    }
    String uri = uri(source);
    Optional<String> database = database(source, uri);
    boolean deployment = source.has("databases");
    Views views = new ViewsReader(source, database).read();
    List<String> named =
        source.list(
            "collections",
            false,
            name -> Optional.of(name).filter(n -> CollectionNames.isValid(n, deployment)),
            deployment ? CollectionNames.IN_DEPLOYMENT : CollectionNames.IN_DATABASE);
    List<String> collections = views.isNone() ? named : views.names();
    List<String> exclude =
        source.list(
            "exclude",
            false,
            name -> Optional.of(name).filter(n -> CollectionNames.isValid(n, deployment)),
            CollectionNames.expected(deployment));
    SourceConfig read =
        new SourceConfig(
            new Secret(uri),
            database,
            collections,
            exclude,
            new PerCollectionReader(source, collections, database).read(),
            operations(source),
            Words.of(FullDocument.class).in(source, "full_document").orElse(FullDocument.LOOKUP),
            source.has("full_document"),
            preImage(source),
            start(source),
            // Rules may name what views read, which only the database knows.
            new PrivateFieldsReader(source.section("private"), named, deployment, database).read(),
            SourceLoadReader.secondaries(source, uri),
            SourceLoadReader.scanLimit(source),
            SourceLoadReader.scanning(source),
            views);
    List<String> wanted = collections.isEmpty() ? List.of(deployment ? "*.*" : "*") : collections;
    if (wanted.stream().allMatch(read::excludes)) {
      source.fault(
          "exclude",
          "names that exclude every collection of the pipeline",
          "names that leave at least one");
    }
    source.finish();
    return read;
  }

  /**
   * Returns the source's URI, with the settings {@code user} and {@code password} applied; empty if
   * it is missing.
   */
  private static String uri(Section source) {
    String uri = source.required("uri", Optional::of, MongoUri.EXPECTED).orElse("");
    return MongoUri.withLogin(source, "uri", uri);
  }

  private static SourceConfig stub() {
    return new SourceConfig(
        new Secret(""),
        Optional.of(""),
        List.of(),
        Subset.ALL,
        Set.of(),
        FullDocument.LOOKUP,
        PreImage.OFF,
        new StartFrom.Now());
  }

  private static Optional<String> database(Section source, String uri) {
    if (source.has("databases")) {
      source.value(
          "databases",
          text -> Optional.of(Words.plain(text)).filter(t -> t.equals("all") || t.equals("*")),
          "all (to follow only some databases, also set collections, such as shop.*)");
      if (source.has("database")) {
        source.fault("databases", "both databases and database", "only one of them");
      }
      return Optional.empty();
    }
    Optional<String> named =
        source.value(
            "database",
            Values::database,
            "the name of one database (to follow all databases, use databases: all)");
    if (named.isPresent()) {
      return named;
    }
    Optional<String> inPath = MongoUri.database(uri);
    if (inPath.isEmpty() && !source.has("database") && !uri.isEmpty()) {
      source.fault(
          "database", "nothing", "a database name, here or in source.uri; or databases: all");
    }
    return Optional.of(inPath.orElse(""));
  }

  private static Set<Operation> operations(Section source) {
    List<Operation> operations =
        source.list("operations", false, Values::operation, Values.OPERATION);
    return operations.isEmpty() ? EnumSet.allOf(Operation.class) : EnumSet.copyOf(operations);
  }

  private static PreImage preImage(Section source) {
    Words<PreImage> words = Words.of(PreImage.class);
    // YAML 1.1 treats "off" as the boolean false.
    return source
        .value(
            "pre_images",
            text -> words.named(Words.plain(text).equals("false") ? "off" : text),
            words.expected())
        .orElse(PreImage.OFF);
  }

  private static StartFrom start(Section source) {
    if (!source.isMapping("start")) {
      source.value("start", t -> Optional.of(Words.plain(t)).filter("now"::equals), START);
      return new StartFrom.Now();
    }
    Section start = source.section("start");
    Optional<StartFrom> time =
        start.value("time", t -> Values.time(t).map(StartFrom.At::new), Values.TIME);
    Optional<StartFrom> token =
        start.value(
            "token",
            PipelineReader::token,
            "the _data value of a resume token, which starts with 82");
    if (start.has("time") == start.has("token")) {
      source.fault(
          "start", start.has("time") ? "both time and token" : "neither time nor token", START);
    }
    start.finish();
    return time.or(() -> token).orElse(new StartFrom.Now());
  }

  private static Optional<StartFrom> token(String text) {
    return Position.looksLikeToken(text)
        ? Optional.of(new StartFrom.After(Position.of(text)))
        : Optional.empty();
  }

  private CheckpointConfig checkpoint(SourceConfig source, Target target) {
    if (!section.has("checkpoint")) {
      return CheckpointConfig.byDefault(
          target, inSource(source, Optional.empty(), Optional.empty()));
    }
    CheckpointConfig checkpoint;
    if (section.isMapping("checkpoint")) {
      checkpoint = mapping(section.section("checkpoint"), source, target);
    } else {
      checkpoint =
          section
              .value("checkpoint", text -> word(text, source), CHECKPOINT)
              .orElseGet(() -> inSource(source, Optional.empty(), Optional.empty()));
    }
    if (checkpoint instanceof CheckpointConfig.InSink && target.parts().anyPositions().isEmpty()) {
      section.fault(
          "checkpoint",
          "sink",
          "source or file:/path/to/state.db (this target cannot store the resume position)");
    }
    return checkpoint;
  }

  private static Optional<CheckpointConfig> word(String text, SourceConfig source) {
    if (text.startsWith("file:") && text.length() > "file:".length()) {
      return Values.path(text.substring("file:".length())).map(CheckpointConfig.File::new);
    }
    return switch (Words.plain(text)) {
      case "source" -> Optional.of(inSource(source, Optional.empty(), Optional.empty()));
      case "sink" -> Optional.of(new CheckpointConfig.InSink());
      default -> Optional.empty();
    };
  }

  private static CheckpointConfig mapping(Section at, SourceConfig source, Target target) {
    String store =
        at.required(
                "store",
                t ->
                    Optional.of(Words.plain(t)).filter(List.of("source", "sink", "file")::contains),
                "one of source, sink, file")
            .orElse("");
    CheckpointConfig checkpoint =
        switch (store) {
          case "file" ->
              new CheckpointConfig.File(
                  at.required("file", Values::path, Values.PATH).orElse(Path.of("")));
          case "sink" ->
              new CheckpointConfig.InSink(
                  target.parts().positionKeeper().isPresent()
                      ? at.value("earlier_file", Values::path, Values.PATH)
                          .map(CheckpointConfig.File::new)
                      : Optional.empty());
          case "source" ->
              inSource(
                  source,
                  at.text("database", "the name of a database"),
                  at.text("collection", "the name of a collection"));
          default -> inSource(source, Optional.empty(), Optional.empty());
        };
    if (!store.isEmpty()) {
      at.finish(List.of("file", "database", "collection"));
    }
    return checkpoint;
  }

  private static CheckpointConfig.Source inSource(
      SourceConfig source, Optional<String> database, Optional<String> collection) {
    return new CheckpointConfig.Source(
        new Namespace(
            database.or(source::database).orElse(DEFAULT_DATABASE),
            collection.orElse(Variables.DEFAULT_POSITIONS)));
  }

  private LimitsConfig limits(Section at) {
    LimitsConfig defaults = LimitsConfig.DEFAULT;
    LimitsConfig limits =
        new LimitsConfig(
            at.value("read_ahead", Values::bytes, Values.BYTES).orElse(defaults.readAheadBytes()),
            at.value("transaction", Values::bytes, Values.BYTES)
                .orElse(defaults.transactionBytes()),
            at.value("save_every", Values::duration, Values.DURATION).orElse(defaults.saveEvery()),
            at.value("stop_within", Values::duration, Values.DURATION)
                .orElse(defaults.stopWithin()),
            at.value(
                "gather", PipelineReader::gather, "0, or a duration of at most 10s, such as 100ms"),
            at.has("read_ahead"),
            section.isMapping("copy") && section.section("copy").has("prefetch"));
    at.finish();
    return limits;
  }

  /**
   * Parses {@code limits.gather}. It must be short, because the reader notices neither lag nor the
   * source's errors while it pauses between rounds.
   */
  private static Optional<Duration> gather(String text) {
    return text.equals("0")
        ? Optional.of(Duration.ZERO)
        : Values.duration(text).filter(it -> it.compareTo(Duration.ofSeconds(10)) <= 0);
  }
}
