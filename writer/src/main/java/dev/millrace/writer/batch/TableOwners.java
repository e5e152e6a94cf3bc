package dev.millrace.writer.batch;

import dev.millrace.internal.Unlisted;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.table.TableOptions;

/**
 * Decides whether a collection's table belongs to this pipeline. That matters if several pipelines
 * write to the same database or schema.
 */
@Unlisted
public final class TableOwners {
  private TableOwners() {}

  /**
   * Whether the pipeline replicates the collection. An operation on many tables, such as the drop
   * of a database, may remove or replace a table only if this is true. A change event that names
   * one collection needs no check, because the pipeline receives it only for its own collections.
   */
  public static boolean isOwn(TableOptions options, Namespace collection, Checkpoint checkpoint) {
    // declared() knows which collections the configuration selects. edits() lists the collections
    // that were added to or removed from the running pipeline.
    return options.columns().declared().replicates(collection, checkpoint.copy().edits());
  }
}
