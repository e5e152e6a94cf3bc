package dev.millrace.tap;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Failure;
import dev.millrace.source.internal.PagedReads;
import dev.millrace.source.mongo.options.Scope;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.bson.BsonDocument;

/**
 * How one run reads the selected streams. Making it finds what MongoDB would refuse, before the
 * target has got any record.
 *
 * @param streams in the order of reading, each with a method that its collection allows
 * @param changeStreams the LOG_BASED streams of each change stream
 * @param start the time up to which the run must deliver all writes
 */
record RunPlan(
    List<TapStream> streams, List<List<TapStream>> changeStreams, PagedReads.Present start) {
  static RunPlan of(TapContext context, List<TapStream> selected) {
    Tap.requireChangeStreams(context.tables(), selected);
    selected.stream().filter(TapStream::hasExpressions).forEach(it -> tryProjection(context, it));
    List<TapStream> streams =
        context.state().inOrder(selected).stream()
            .map(it -> withPossibleMethod(context, it))
            .toList();
    List<TapStream> logged =
        streams.stream().filter(it -> it.method() == TapStream.Method.LOG_BASED).toList();
    return new RunPlan(
        streams,
        ChangeStreams.groups(context, logged),
        streams.stream()
            .filter(it -> it.method() != TapStream.Method.INCREMENTAL)
            .findFirst()
            .map(it -> context.pages().now(it.namespace()))
            .orElse(new PagedReads.Present(ClusterTime.NONE, false)));
  }

  private static void tryProjection(TapContext context, TapStream stream) {
    BsonDocument projection = stream.subset().projection();
    // MongoDB 4.2 takes an expression for a 1, and reports no error.
    boolean isTooOld =
        context.tables().version().startsWith("MongoDB 4.2.")
            && projection.values().stream().anyMatch(TapProjection::isComputed);
    Optional<String> reason =
        isTooOld
            ? Optional.of("expressions need MongoDB 4.4")
            : context.pages().rejectionOf(stream.namespace(), projection);
    if (reason.isPresent()) {
      throw Failure.fatal(
          "MR-TAP-REFUSED",
          "%s cannot be read with its tap-mongodb.projection: %s"
              .formatted(stream.id(), reason.get()));
    }
  }

  /**
   * A wildcard often gives LOG_BASED to all that discovery lists, so none of that may stop the run.
   */
  private static TapStream withPossibleMethod(TapContext context, TapStream stream) {
    if (stream.method() != TapStream.Method.LOG_BASED) {
      return stream;
    }
    PagedReads.Kind kind = context.pages().kindOf(stream.namespace());
    if (kind == PagedReads.Unpaged.VIEW) {
      throw Failure.fatal(
          "MR-TAP-REFUSED",
          "%s cannot be read with LOG_BASED, because it is a view: set replication-method: FULL_TABLE in the catalog"
              .formatted(stream.namespace()));
    }
    Scope alone = new Scope(stream.namespace().database(), List.of(), Set.of());
    if (kind != PagedReads.Unpaged.TIME_SERIES && alone.includes(stream.namespace())) {
      return stream;
    }
    Warning.of(
            "MR-TAP-FULL-READ",
            "{stream}: each run reads the collection in full, because MongoDB reports no changes of time series, system collections and the database admin",
            stream.id())
        .advice("To read less, set replication-method: INCREMENTAL")
        .about(stream.namespace())
        .log(RunPlan.class);
    return stream.readWith(TapStream.Method.FULL_TABLE);
  }
}
