package dev.millrace.cli.deadletters;

import dev.millrace.cli.common.CommandFailure;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.config.PipelineConfig;
import dev.millrace.deadletters.DeadLetterFilter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What commands on dead letters take to say which. */
final class DeadLetterSelection {
  @Option(
      names = "--collection",
      paramLabel = "NAME",
      description = {
        "Only dead letters of this collection: `users`, or `shop.users` if the pipeline replicates all databases. Default: all collections."
      })
  @Nullable String collection;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = {
        "Only dead letters with this id, as printed by `millrace deadletters list`. Default: all ids."
      })
  @Nullable String id;

  boolean isAny() {
    return collection != null || id != null;
  }

  DeadLetterFilter of(PipelineConfig pipeline) {
    return DeadLetterFilter.of(
            pipeline.source().database(), Optional.ofNullable(collection), Optional.ofNullable(id))
        .orElseThrow(() ->
            CommandFailure.usage(
                "--collection: found %s; expected database.collection, for example shop.users"
                    .formatted(collection)));
  }

  /** The same for a request. */
  Map<String, Object> body() {
    Map<String, Object> body = new LinkedHashMap<>();
    if (collection != null) {
      body.put("collection", collection);
    }
    if (id != null) {
      body.put("id", id);
    }
    if (!isAny()) {
      body.put("all", true);
    }
    return body;
  }

  /** For those that change something: all of them are meant only where that is said. */
  void demand(boolean all) {
    if (all == isAny()) {
      throw CommandFailure.usage(
          all
              ? "use either --all, or --collection and --id, not both"
              : "name the dead letters: add --collection, --id or --all");
    }
  }

  /** There is nothing of what was named. */
  CommandFailure none(PipelineConfig pipeline) {
    StringBuilder which = new StringBuilder();
    if (id != null) {
      which.append(" with id ").append(id);
    }
    if (collection != null) {
      which.append(" in ").append(collection);
    }
    return new CommandFailure(
        ExitCode.FAILED,
        "MR-LETTER-UNKNOWN",
        "pipeline %s has no dead letter%s: `millrace deadletters list` shows all"
            .formatted(pipeline.name(), which));
  }
}
