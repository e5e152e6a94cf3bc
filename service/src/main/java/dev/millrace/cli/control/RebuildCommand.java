package dev.millrace.cli.control;

import dev.millrace.api.ApiRequest;
import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ConfigFileOptions;
import dev.millrace.cli.common.Console;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.cli.common.Instances;
import dev.millrace.cli.common.NoticePrinter;
import dev.millrace.cli.common.OwnerSettings;
import dev.millrace.cli.common.PipelineOption;
import dev.millrace.config.CollectionNames;
import dev.millrace.config.LogConfig;
import dev.millrace.config.MillraceConfig;
import dev.millrace.config.PipelineConfig;
import dev.millrace.config.SavedText;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.MissingField.Cause;
import dev.millrace.model.Namespace;
import dev.millrace.table.MissingValues;
import dev.millrace.table.TableView;
import dev.millrace.targets.Rebuild;
import dev.millrace.targets.Rebuild.State;
import dev.millrace.targets.TargetParts;
import dev.millrace.verify.MissingValueReport;
import dev.millrace.wiring.Wiring;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "rebuild",
    description = {
      "Gives a search index a new mapping, while searches continue.",
      "Millrace fills a new index from a snapshot, and keeps both indexes current. Then the new one gets the name and all aliases in one step, and the old one is DELETED, unless it is your own index behind an alias. Each field keeps its definition, unless it lacks values or you replace it. The command prints each type that changes. The rebuild continues if you interrupt the command."
    },
    exitCodeList = {
      ExitCode.HELP_OK,
      "1:the rebuild failed; searches keep the old index",
      ExitCode.HELP_REQUEST_USAGE,
      ExitCode.HELP_NO_INSTANCE
    },
    footer = {
      "",
      RequestCommand.FOOTER,
      "",
      "Example:",
      "  ./millrace rebuild products --mapping products.json -f millrace.yaml"
    })
public final class RebuildCommand implements Callable<Integer> {
  private static final Duration BETWEEN_POLLS = Duration.ofMillis(500);
  private static final int POLLS_PER_LINE = 10;
  private static final int MAX_FILE_MIB = 20;

  private final Console console;
  @Mixin private ConfigFileOptions options = new ConfigFileOptions();
  @Mixin private PipelineOption pipelineOption = new PipelineOption.One();

  @Parameters(
      paramLabel = "NAME",
      description =
          "The collection or view: `products`, or `shop.products` if the pipeline replicates all databases. Required.")
  private String name;

  @Option(
      names = "--mapping",
      paramLabel = "FILE",
      description =
          "JSON with `settings` and `mappings`, as for creating an index. It needs only what should change. Default: none.")
  private @Nullable Path mapping;

  @Option(
      names = "--fresh",
      description =
          "Take no setting and no field from the old index, and apply `sink.native`. Queries can get other answers.")
  private boolean isFresh;

  @Option(names = "--cancel", description = "Delete the index of an unfinished rebuild.")
  private boolean cancels;

  public RebuildCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() {
    RequestCommand.withoutAddresses(List.of(name));
    Optional<String> definition = Optional.ofNullable(mapping).map(RebuildCommand::read);
    MillraceConfig config = options.load(console, LogConfig.Level.WARN);
    PipelineConfig pipeline = ConfigFileOptions.one(config, pipelineOption.pipeline());
    TargetParts.Rebuilds rebuilds = pipeline.target().parts().rebuilds().orElse(null);
    if (rebuilds == null) {
      throw CommandFailure.usage(
          "the target of pipeline %s has no search indexes. To change the columns of tables, run `millrace tables upgrade`"
              .formatted(pipeline.name()));
    }
    Namespace collection = collectionIn(pipeline.source().database());
    if (cancels) {
      try (Rebuild rebuild = rebuilds.open(pipeline.name(), collection)) {
        console
            .out()
            .println(
                rebuild.cancel() ? "The rebuild is cancelled." : "There is no unfinished rebuild.");
        return ExitCode.OK;
      }
    }
    if (options.hasAddresses()) {
      // The new index is created before the request starts the pipeline.
      OwnerSettings.of(new Wiring(config), pipeline).requireSame();
    }
    try (Rebuild rebuild = rebuilds.open(pipeline.name(), collection);
        InstanceRequests requests =
            InstanceRequests.about(pipeline.name(), config, options, console)) {
      String index = rebuild.begin(definition, isFresh);
      try {
        String configured =
            pipeline.source().database().isPresent() ? collection.collection() : name;
        requests.ask(
            Instances.path(pipeline.name(), "snapshot"),
            ApiRequest.Snapshot.of(List.of(configured), /* overwrite= */ false));
      } catch (RuntimeException e) {
        rebuild.cancel();
        console
            .err()
            .println("The rebuild is cancelled, because the pipeline has not confirmed it.");
        throw e;
      }
      List<String> gaps = requests.settle();
      if (!gaps.isEmpty() && rebuild.poll(index) instanceof State.Filling) {
        console.err().println("The rebuild waits for a snapshot: " + String.join("; ", gaps));
        return ExitCode.FAILED;
      }
      int exitCode = await(rebuild, index);
      if (exitCode == ExitCode.OK) {
        printMissedValues(pipeline, collection);
      }
      return exitCode;
    }
  }

  private void printMissedValues(PipelineConfig pipeline, Namespace collection) {
    try (TableView view = pipeline.target().parts().tables().orElseThrow().open(pipeline.name())) {
      // The same command would choose the same types again, so it must not be the advice.
      MissingValues left = new MissingValues();
      view.countMissingValues(collection)
          .orElse(Map.of())
          .forEach((field, count) ->
              left.add(
                  collection,
                  field.cause() == Cause.UNMAPPED ? field : Cause.KEPT_MAPPING.in(field.path()),
                  count));
      new NoticePrinter(console.out()).print(new MissingValueReport(left.counts()).remarks());
    }
  }

  private Namespace collectionIn(Optional<String> database) {
    if (database.isEmpty() && !CollectionNames.isValid(name, true)) {
      throw CommandFailure.usage(
          "the pipeline replicates all databases, so put the database before the name, as in shop."
              + name);
    }
    return database
        .filter(it -> !name.startsWith(it + "."))
        .map(it -> new Namespace(it, name))
        .orElseGet(() -> Namespace.parse(name));
  }

  private static String read(Path file) {
    try {
      return SavedText.of(SavedText.bytesOf(file, MAX_FILE_MIB));
    } catch (CharacterCodingException e) {
      throw CommandFailure.usage(
          "%s is %s: save it as UTF-8".formatted(file, SavedText.UNREADABLE));
    } catch (IOException e) {
      throw CommandFailure.usage(
          "cannot read %s: --mapping needs a readable file of at most %d MiB"
              .formatted(file, MAX_FILE_MIB));
    }
  }

  private int await(Rebuild rebuild, String index) {
    long shown = -1;
    for (long polls = 1; ; polls++) {
      switch (stateOf(rebuild, index, polls % POLLS_PER_LINE == 0).orElse(null)) {
        case null -> {}
        case State.Complete() -> {
          console.out().printf("Complete: searches of %s use index %s.%n", name, index);
          rebuild.changes(index).forEach(it -> console.out().println("Changed: " + it));
          return ExitCode.OK;
        }
        case State.Failed(String reason) -> {
          console
              .err()
              .println("Searches keep the old index, because the new one has failed: " + reason);
          return ExitCode.FAILED;
        }
        case State.Filling(long documents, long live) -> {
          if (polls % POLLS_PER_LINE == 0) {
            console
                .err()
                .printf(
                    "%s: %,d of about %,d documents%s%n",
                    index,
                    documents,
                    live,
                    documents == shown
                        ? "; `millrace status` shows whether the snapshot runs"
                        : "");
            shown = documents;
          }
        }
      }
      LockSupport.parkNanos(BETWEEN_POLLS.toNanos());
    }
  }

  /** The pipeline waits out an outage of the cluster, and so does this command. */
  private Optional<State> stateOf(Rebuild rebuild, String index, boolean triesToComplete) {
    try {
      Optional<String> obstacle = triesToComplete ? rebuild.completePostponed() : Optional.empty();
      if (obstacle.isPresent()) {
        console.err().printf("%s is full, and waits because %s%n", index, obstacle.get());
        return Optional.empty();
      }
      return Optional.of(rebuild.poll(index));
    } catch (MillraceException e) {
      if (!(e.failure() instanceof Failure.Transient)) {
        throw e;
      }
      console.err().println(e.getMessage());
      LockSupport.parkNanos(POLLS_PER_LINE * BETWEEN_POLLS.toNanos());
      return Optional.empty();
    }
  }
}
