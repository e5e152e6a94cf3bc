package dev.millrace.source.mongo.internal.views;

import dev.millrace.model.ExactBson;
import dev.millrace.model.RawValue;
import dev.millrace.source.mongo.internal.protocol.ReadCommands;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.jspecify.annotations.Nullable;

/** The queries of a view that is read by ranges. They throw the driver's exceptions. */
final class RangeQueries {
  /** A sample with several ids for each bound gives ranges of similar sizes. */
  private static final int SAMPLES_PER_RANGE = 8;

  /** Keeps MongoDB from moving a later filter to the front, where it could choose another index. */
  private static final BsonDocument BARRIER = Bson.of("$limit", new BsonInt64(1L << 53));

  private static final List<BsonDocument> UNPACKING =
      Bson.stages(BsonArray.parse("[{$unwind: '$rows'}, {$replaceWith: '$rows'}]"));

  private final View view;
  private final RangeStages stages;
  private final Aggregations aggregations;
  private final ViewRules rules;

  /** The rows of a partial result, packed into one document. It is equal only to itself. */
  static final class Partial {
    static final Partial EMPTY = new Partial(RawValue.of(new BsonDocument()));

    final int bytes;
    private final RawBsonDocument packed;

    private Partial(RawValue document) {
      bytes = document.length();
      packed = new RawBsonDocument(document.copy());
    }
  }

  RangeQueries(View view, RangeStages stages, Aggregations aggregations, ViewRules rules) {
    this.view = view;
    this.stages = stages;
    this.aggregations = aggregations;
    this.rules = rules;
  }

  /**
   * Returns the filter for a range. A plain comparison is faster, but finds only ids of its own
   * type.
   *
   * @param to the first id after the range; null if there is none
   */
  BsonDocument filter(BsonValue from, @Nullable BsonValue to) {
    if (to != null && rules.hasOneType(from, to)) {
      return Bson.of("_id", Bson.of("$gte", from).append("$lt", to));
    }
    BsonArray limits = Bson.array(comparingId("$gte", from));
    if (to != null) {
      limits.add(comparingId("$lt", to));
    }
    return Bson.of("$expr", Bson.of("$and", limits));
  }

  private static BsonDocument comparingId(String operator, BsonValue bound) {
    return Bson.of(operator, Bson.array(Bson.reference("_id"), Bson.of("$literal", bound)));
  }

  /** Whether the view's filters keep some inserts from being reported as changes. */
  boolean hidesInserts() {
    return !view.inputs().getFirst().filters.isEmpty();
  }

  /** Returns ascending ids that divide the matching documents into ranges of about this size. */
  List<BsonValue> bounds(BsonDocument filter, long size, long at) {
    long step = Math.min(size, SAMPLES_PER_RANGE);
    List<BsonDocument> pipeline =
        List.of(
            Bson.of("$match", filter),
            Bson.of("$sort", Bson.of("_id", Bson.ONE)),
            BARRIER,
            Bson.of("$match", Bson.of("$sampleRate", new BsonDouble((double) step / size))),
            Bson.of("$project", Bson.of("_id", Bson.ONE)));
    List<BsonValue> sample = new ArrayList<>();
    aggregations.run(
        view,
        pipeline,
        ReadCommands.concern(at, true),
        it -> sample.add(ExactBson.document(it).get("_id", BsonNull.VALUE)));
    sample.removeIf(it -> !IdBounds.canBeBound(it));
    return IntStream.range(1, sample.size())
        .filter(i -> i % step == 0)
        .mapToObj(sample::get)
        .toList();
  }

  /** Returns the partial result of each range, or none if they exceed {@code maxBytes} together. */
  List<Partial> partials(List<BsonDocument> filters, long at, long maxBytes) {
    List<BsonDocument> pipeline = ofRange(filters.getFirst(), 0);
    for (int i = 1; i < filters.size(); i++) {
      BsonDocument union =
          Bson.of("coll", new BsonString(view.root().collection()))
              .append("pipeline", new BsonArray(ofRange(filters.get(i), i)));
      pipeline.add(Bson.of("$unionWith", union));
    }
    List<Partial> partials = new ArrayList<>(Collections.nCopies(filters.size(), Partial.EMPTY));
    AtomicLong bytes = new AtomicLong();
    aggregations.run(
        view,
        pipeline,
        rules.concernOfRanges(at),
        result -> {
          if (bytes.addAndGet(result.length()) <= maxBytes) {
            Partial it = new Partial(result);
            partials.set(it.packed.getInt32("_id").getValue(), it);
          }
        });
    return bytes.get() <= maxBytes ? partials : List.of();
  }

  private List<BsonDocument> ofRange(BsonDocument filter, int number) {
    List<BsonDocument> pipeline = new ArrayList<>(List.of(Bson.of("$match", filter), BARRIER));
    pipeline.addAll(stages.partial());
    pipeline.add(packing(number));
    return pipeline;
  }

  private static BsonDocument packing(int number) {
    return Bson.of(
        "$group",
        Bson.of("_id", new BsonInt32(number))
            .append("rows", Bson.of("$push", new BsonString("$$ROOT"))));
  }

  Partial merged(List<Partial> partials) {
    List<Partial> result = new ArrayList<>();
    merge(partials, List.of(packing(0)), new BsonDocument(), it -> result.add(new Partial(it)));
    return result.isEmpty() ? Partial.EMPTY : result.getFirst();
  }

  /** Computes the view's results from partial results that cover all ranges. */
  void finish(List<Partial> partials, long at, Consumer<RawValue> each) {
    merge(partials, stages.finish(), rules.concernOfRanges(at), each);
  }

  /** Computes the view's results without any partial result. */
  void whole(long at, Consumer<RawValue> each) {
    aggregations.run(view, view.query().pipeline(), rules.concernOfRanges(at), each);
  }

  private void merge(
      List<Partial> partials,
      List<BsonDocument> then,
      BsonDocument concern,
      Consumer<RawValue> each) {
    aggregations.onDocuments(
        new BsonArray(partials.stream().map(it -> it.packed).toList()),
        Stream.of(UNPACKING, stages.merge(), then).flatMap(List::stream).toList(),
        concern,
        each);
  }
}
