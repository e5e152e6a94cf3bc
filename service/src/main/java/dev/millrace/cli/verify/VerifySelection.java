package dev.millrace.cli.verify;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.config.CollectionNames;
import dev.millrace.config.PipelineConfig;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.verify.CollectionChoice;
import dev.millrace.verify.PastedId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options {@code --collections} and {@code --id}, which limit what is compared. */
final class VerifySelection {
  /** Keeps the meanings of all ids within one query. */
  private static final int MAX_IDS = 500;

  @Option(
      names = "--collections",
      paramLabel = "NAME",
      split = ",",
      description =
          "Compare only these collections or views; * matches any text. With SOURCE TARGET, give the same names as to `millrace copy`. Default: all.")
  private @Nullable List<String> collections;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description =
          "Report only on the documents with this _id. Write 24 hex digits, ObjectId(\"…\"), a number, a UUID, a text or Extended JSON. Can be repeated. Default: all documents.")
  private List<String> ids = new ArrayList<>();

  /** Empty if all documents are compared. */
  List<PastedId> ids() {
    if (ids.size() > MAX_IDS) {
      throw CommandFailure.usage(
          "--id: found %,d ids; expected at most %,d. For more, compare whole collections"
              .formatted(ids.size(), MAX_IDS));
    }
    return ids.stream().distinct().map(PastedId::of).toList();
  }

  /** The collections to compare, if the pipeline does not come from {@code SOURCE TARGET}. */
  CollectionChoice collectionsOf(PipelineConfig pipeline) {
    if (collections == null) {
      return CollectionChoice.ALL;
    }
    Optional<String> database = pipeline.source().database();
    if (collections.isEmpty()) {
      throw invalid("", database);
    }
    return new CollectionChoice(
        collections.stream().map(it -> name(it.strip(), database)).toList());
  }

  private static CollectionChoice.Name name(String text, Optional<String> database) {
    // The commands for dead letters read a collection's name in the same way.
    return DeadLetterFilter.of(database, Optional.of(text), Optional.empty())
        .filter(any -> CollectionNames.isValid(text, database.isEmpty()))
        .map(it -> new CollectionChoice.Name(text, it.collections()))
        .orElseThrow(() -> invalid(text, database));
  }

  private static CommandFailure invalid(String text, Optional<String> database) {
    return CommandFailure.usage(
        "--collections: found %s; expected %s"
            .formatted(
                text.isEmpty() ? "an empty name" : text,
                database.isPresent()
                    ? "the name of a collection, for example users"
                    : "database.collection, for example shop.users"));
  }
}
