package dev.millrace.targets.opensearch.index;

import dev.millrace.model.Failure;
import dev.millrace.owner.OwnerMessages;
import dev.millrace.table.RowKey;
import dev.millrace.writer.storage.Blame;
import java.util.Optional;

/**
 * The alias that shows which {@code sink.prefix} has the record of an index's owner. Pipelines with
 * different prefixes do not see each other's records, but can still name the same index.
 */
public record PrefixMark(String prefix) {
  private static final String PREFIX = "-Prefix-";

  /** It ends like a writer's alias, so that no release takes it for a user's. */
  public String aliasOf(Index index) {
    return index.name() + PREFIX + RowKey.sha256(prefix).substring(0, 8) + Index.WRITER + 0;
  }

  private Optional<String> foreignAlias(Index index) {
    return index.writerAliases().stream()
        .filter(it -> it.startsWith(index.name() + PREFIX) && !it.equals(aliasOf(index)))
        .findFirst();
  }

  public boolean isForeign(Index index) {
    return foreignAlias(index).isPresent();
  }

  /** Throws an error that concerns only this index, if it has the mark of another prefix. */
  public void refuseForeign(Index index) {
    foreignAlias(index)
        .ifPresent(alias -> {
          throw Blame.table(
              Failure.transientFailure(
                  OwnerMessages.FOREIGN,
                  "index %s belongs to a pipeline with another `sink.prefix`. To keep both, choose another name with `sink.indexes`. To take the index over and DELETE the documents that this pipeline does not have, stop the other pipeline, remove the alias %s and add --overwrite to `start`, `run` or `copy` once"
                      .formatted(index.name(), alias),
                  null));
        });
  }
}
