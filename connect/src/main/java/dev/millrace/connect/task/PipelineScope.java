package dev.millrace.connect.task;

import dev.millrace.connect.offsets.CollectionRange;
import dev.millrace.connect.offsets.DividedCollections;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import java.util.List;

/** The collections, or the range of one collection, that one pipeline of a task follows. */
sealed interface PipelineScope permits TaskCollections, PipelineScope.OfRange {
  /** Limits the connector's source options to this scope. */
  MongoSourceOptions of(MongoSourceOptions all);

  /**
   * One range of a collection.
   *
   * @param divided must contain the range
   */
  record OfRange(DividedCollections divided, CollectionRange range) implements PipelineScope {
    @Override
    public MongoSourceOptions of(MongoSourceOptions all) {
      Scope scope = all.scope();
      String name =
          scope.database() == null ? range.namespace().toString() : range.namespace().collection();
      return all.with(
          new Scope(scope.database(), List.of(name), scope.own(), scope.removed()), range.range());
    }
  }
}
