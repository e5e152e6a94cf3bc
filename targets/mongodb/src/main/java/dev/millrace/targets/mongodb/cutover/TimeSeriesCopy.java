package dev.millrace.targets.mongodb.cutover;

import com.mongodb.MongoCommandException;
import com.mongodb.client.FindIterable;
import com.mongodb.client.MongoCursor;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Sorts;
import dev.millrace.model.Namespace;
import dev.millrace.source.Subset;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.targets.Cutover;
import dev.millrace.targets.mongodb.client.DroppedCollections;
import dev.millrace.targets.mongodb.client.TargetClient;
import dev.millrace.targets.mongodb.definitions.Definition;
import dev.millrace.targets.mongodb.definitions.DefinitionPlan;
import dev.millrace.targets.mongodb.definitions.DefinitionWriter;
import dev.millrace.targets.mongodb.definitions.DocumentCopy;
import dev.millrace.targets.mongodb.definitions.IndexSpec;
import dev.millrace.targets.mongodb.definitions.SourceDefinitions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.bson.BsonDateTime;
import org.bson.BsonDocument;
import org.bson.RawBsonDocument;
import org.bson.conversions.Bson;

/** Copies time series, which have no change stream, while nothing writes to the source. */
final class TimeSeriesCopy {
  /** Counts omit measurements that expire within this time, to stay stable during the cut-over. */
  private static final Duration EXPIRY_MARGIN = Duration.ofHours(1);

  private static final long REPORT_EVERY = 100_000;
  private static final int NO_LIMIT = 0;

  private final SourceDefinitions source;
  private final TargetClient target;
  private final DefinitionWriter writer;
  private final Subset subset;
  private final Cutover.Followed followed;
  private final Consumer<String> progress;

  /**
   * The number of measurements that a time series had at a given time.
   *
   * @param newest the time of its newest measurement in milliseconds; empty if that is unknown
   */
  record Count(long measurements, Instant at, Optional<Long> newest) {}

  TimeSeriesCopy(
      SourceDefinitions source,
      TargetClient target,
      DefinitionWriter writer,
      Subset subset,
      Cutover.Followed followed,
      Consumer<String> progress) {
    this.source = source;
    this.target = target;
    this.writer = writer;
    this.subset = subset;
    this.followed = followed;
    this.progress = progress;
  }

  /** Copies a time series from scratch, because measurements have no key to resume from. */
  List<String> copy(Namespace name, Definition wanted, Optional<Definition> present) {
    List<String> problems = new ArrayList<>(writer.replace(name, wanted, present));
    if (!problems.isEmpty()) {
      return problems;
    }
    Definition empty =
        writer
            .catalog()
            .read(wanted.name())
            .orElseThrow(() -> DroppedCollections.afterCreation(wanted.name(), target.name()));
    problems.addAll(
        writer.apply(empty, writer.plan(wanted, empty, DefinitionPlan.Phase.REPLICATING).steps()));
    problems.addAll(writer.checkReady(empty, wanted.ttlSeconds().isPresent()));
    problems.addAll(
        writer.attempt(wanted, "copy the measurements", () -> fill(name, wanted, NO_LIMIT)));
    return problems;
  }

  /** Tests with a sample whether the target accepts measurements after projection and masking. */
  List<String> copySample(Namespace name, Definition into) {
    return writer.attempt(
        into, "copy the measurements", () -> fill(name, into, DocumentCopy.MAX_DOCUMENTS));
  }

  private void fill(Namespace name, Definition wanted, int limit) {
    String what = "time series " + name;
    FindIterable<RawBsonDocument> measurements =
        source
            .collection(name)
            .withDocumentClass(RawBsonDocument.class)
            .find(subset.of(name).filter())
            .projection(subset.of(name).projection())
            .limit(limit)
            .batchSize(DocumentCopy.MAX_DOCUMENTS);
    DocumentCopy copy = new DocumentCopy(target, wanted);
    try (MongoCursor<RawBsonDocument> all = read(what, measurements::iterator)) {
      for (long copied = 1; read(what, all::hasNext); copied++) {
        copy.add(followed.hiding().apply(name, DocumentCopy.bytesOf(all.next())));
        if (copied % REPORT_EVERY == 0) {
          progress.accept("%s: %,d measurements are copied".formatted(wanted, copied));
        }
      }
    }
    copy.flush();
  }

  /** Reads from the source. Omits the text of a filter's error, which can quote a private value. */
  private <T> T read(String what, Supplier<T> read) {
    return SourceDefinitions.readSource(
        what,
        () -> {
          try {
            return read.get();
          } catch (MongoCommandException e) {
            throw subset.filtersAny() ? MongoFailures.withoutText(e) : e;
          }
        });
  }

  /** Counts the source's measurements that cannot expire soon after this moment. */
  long countInSource(Definition series, Instant at) {
    return read(
        series.toString(),
        () ->
            source
                .collection(series.name())
                .countDocuments(
                    Filters.and(subset.of(series.name()).filter(), notExpiringSoon(series, at))));
  }

  long countInCopy(Definition series, Namespace copy, Instant at) {
    return target.collection(copy).countDocuments(notExpiringSoon(series, at));
  }

  /** Returns the time of the source's newest measurement; the smallest long if there is none. */
  long newestInSource(Definition series) {
    String time = timeField(series);
    FindIterable<BsonDocument> newestFirst =
        source
            .collection(series.name())
            .find(subset.of(series.name()).filter())
            .sort(Sorts.descending(time));
    return read(series.toString(), () -> Optional.ofNullable(newestFirst.first()))
        .map(it -> it.getDateTime(time).getValue())
        .orElse(Long.MIN_VALUE);
  }

  private static String timeField(Definition series) {
    return series.options().getDocument(Definition.TIME_SERIES).getString("timeField").getValue();
  }

  private static Bson notExpiringSoon(Definition series, Instant at) {
    // Use the shortest TTL, even that of a partial index, because masking can change what its
    // filter matches.
    Optional<Long> shortest =
        Stream.concat(
                Stream.of(series.ttlSeconds()),
                series.indexes().stream().map(IndexSpec::ttlSeconds))
            .flatMap(Optional::stream)
            .min(Long::compare);
    // Use at most half of the TTL as the margin, or a short TTL would leave nothing to count.
    return shortest
        .map(ttl -> at.minusSeconds(ttl).plusSeconds(Math.min(EXPIRY_MARGIN.toSeconds(), ttl / 2)))
        .map(oldest -> Filters.gt(timeField(series), new BsonDateTime(oldest.toEpochMilli())))
        .orElseGet(BsonDocument::new);
  }
}
