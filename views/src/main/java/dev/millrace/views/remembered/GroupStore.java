package dev.millrace.views.remembered;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.ExactBson;
import dev.millrace.model.RawValue;
import dev.millrace.table.RowKey;
import dev.millrace.views.plan.Bson;
import dev.millrace.views.plan.DividedStages;
import dev.millrace.views.plan.Tolerance;
import dev.millrace.views.query.ViewMemory;
import dev.millrace.views.query.ViewMemory.Claim;
import dev.millrace.views.query.ViewRules;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;
import org.h2.mvstore.MVMap;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Accumulator}s of each group, and its <em>result</em>: the document that the {@code
 * $group} stage returns for it. Not thread-safe.
 */
final class GroupStore implements AutoCloseable {
  private static final byte[] NOTHING = {};
  private static final int LONGEST_KEY = 100;

  /** A group takes about this many times its stored size while it is restored and saved. */
  private static final int EXPANSION = 8;

  private final BsonDocument fields;
  private final Map<String, Tolerance> tolerances = new HashMap<>();
  private final ViewRules rules;
  private final boolean isPrivate;
  private final ScratchFile file;
  private final MVMap<String, byte[]> states;
  private final MVMap<String, byte[]> results;

  /**
   * The keys of the groups that MongoDB must compute, because {@link Accumulator#value} is empty
   * for one of their fields.
   */
  private final MVMap<String, byte[]> doubtful;

  /**
   * @param isPrivate whether keys and terms can be private values
   */
  GroupStore(DividedStages.Grouping stages, ViewRules rules, boolean isPrivate) {
    this.fields = stages.accumulators();
    fields.keySet().forEach(it -> tolerances.put(it, new Tolerance(it, stages.after())));
    this.rules = rules;
    this.isPrivate = isPrivate;
    this.file = new ScratchFile(rules.memory(), isPrivate);
    this.states = file.newMap();
    this.results = file.newMap();
    this.doubtful = file.newMap();
  }

  /**
   * A group in memory. Its field {@code _id} is the set of its documents' keys, such as 1 and 1.0.
   */
  private final class Group {
    final String key;
    final Map<String, Accumulator> all = new LinkedHashMap<>();

    Group(String key) {
      this(key, states.get(key));
    }

    Group(String key, byte @Nullable [] state) {
      this.key = key;
      all.put("_id", new CountedValues(null, 0));
      fields.forEach((name, it) -> all.put(name, accumulator(name, Bson.operator(it))));
      if (state != null) {
        BsonDocument saved = decoded(state);
        all.forEach((name, it) -> it.restore(saved.getArray(name).iterator()));
      }
    }

    void change(BsonDocument terms, int sign) {
      terms.forEach((name, term) -> Objects.requireNonNull(all.get(name)).change(term, sign));
    }

    int bytes() {
      int bytes = 0;
      for (Accumulator each : all.values()) {
        bytes += each.bytes();
      }
      return bytes;
    }

    /**
     * @param computed has the values that the accumulators cannot tell, if MongoDB was asked
     */
    void save(BsonDocument computed) {
      BsonDocument state = new BsonDocument();
      BsonDocument result = new BsonDocument();
      all.forEach((name, it) -> {
        state.put(name, it.saved());
        it.value()
            .or(() -> Optional.ofNullable(computed.get(name)))
            .ifPresent(value -> result.put(name, value));
      });
      BsonArray ids = result.getArray("_id");
      if (ids.isEmpty()) {
        states.remove(key);
        results.remove(key);
      } else {
        states.put(key, RawValue.of(state).bytes());
        results.put(key, RawValue.of(result.append("_id", ids.getFirst())).bytes());
        if (result.size() < all.size()) {
          doubtful.put(key, NOTHING);
        }
      }
      file.limitMemoryAndFile();
    }
  }

  /** The file repeats its keys in the pages above them, which is slow for long ones. */
  static String keyOf(BsonValue group) {
    String key = CanonicalKey.of(group);
    return key.length() <= LONGEST_KEY ? key : '\1' + RowKey.sha256(key);
  }

  private Accumulator accumulator(String field, String operator) {
    Comparator<BsonValue> ascending = ValueOrder::compare;
    return switch (operator) {
      case "$min" -> new CountedValues(ascending, rules.reserveOfValues());
      case "$max" -> new CountedValues(ascending.reversed(), rules.reserveOfValues());
      case "$addToSet" -> new CountedValues(null, 0);
      default ->
          new ExactSum(operator.equals("$avg"), Objects.requireNonNull(tolerances.get(field)));
    };
  }

  /**
   * Applies terms that arrive in any order. Those whose groups do not fit into memory are sorted in
   * a file first, so that each group is read and written once.
   */
  final class Update implements AutoCloseable {
    private final Map<String, Group> open = new HashMap<>();
    private final Claim ofOpen = rules.memory().claim(ViewMemory.Use.BUFFERS);

    /** One group must be in memory, however large it is. */
    private final Claim ofLargest = rules.memory().claim(ViewMemory.Use.ROUNDS);

    private @Nullable ScratchFile spill;
    private @Nullable SortedLoad deferred;
    private long bytes;
    private final long limit = Math.min(rules.bytesOfOpenGroups(), ofOpen.room());
    private long sequence;

    /**
     * @param terms of one document, with the key of its group as {@code _id}
     */
    void change(BsonDocument terms, int sign) {
      String key = keyOf(Bson.id(terms));
      Group group = open.get(key);
      // Half of the memory is left for the growth of the open groups.
      if (ofOpen.hold(bytes) && bytes < limit / (group == null ? 2 : 1)) {
        bytes -= group == null ? 0 : group.bytes();
        group = open.computeIfAbsent(key, this::restored);
        group.change(terms, sign);
        bytes += group.bytes();
        return;
      }
      if (deferred == null) {
        spill = new ScratchFile(rules.memory(), isPrivate);
        deferred = new SortedLoad(spill, rules.memory());
      }
      String place = key + '\0' + HexFormat.of().toHexDigits(sequence++) + (sign > 0 ? '+' : '-');
      deferred.put(place, RawValue.of(terms).bytes());
    }

    private Group restored(String key) {
      byte[] state = states.get(key);
      ofLargest.await(state == null ? 0 : (long) EXPANSION * state.length);
      return new Group(key, state);
    }

    void commit() {
      Optional<Group> last = Optional.empty();
      Map<String, byte[]> sorted = deferred == null ? Map.of() : deferred.finish();
      for (Map.Entry<String, byte[]> each : sorted.entrySet()) {
        String key = each.getKey().substring(0, each.getKey().indexOf('\0'));
        if (last.isEmpty() || !last.get().key.equals(key)) {
          last.ifPresent(it -> it.save(new BsonDocument()));
          last = Optional.of(Objects.requireNonNullElseGet(open.remove(key), () -> restored(key)));
        }
        last.get().change(decoded(each.getValue()), each.getKey().endsWith("+") ? 1 : -1);
        ofLargest.await(last.get().bytes());
      }
      Stream.concat(last.stream(), open.values().stream())
          .forEach(it -> it.save(new BsonDocument()));
    }

    @Override
    public void close() {
      ofOpen.close();
      ofLargest.close();
      try {
        Optional.ofNullable(deferred).ifPresent(SortedLoad::close);
      } finally {
        Optional.ofNullable(spill).ifPresent(ScratchFile::close);
      }
    }
  }

  Set<String> doubtfulKeys() {
    return doubtful.keySet();
  }

  /** Completes a group from a result of {@link TotalQueries#wholeGroups}, if its key is wanted. */
  void settle(RawValue result, Collection<String> wanted) {
    BsonDocument computed = ExactBson.document(result);
    String key = keyOf(Bson.id(computed));
    if (wanted.contains(key) && doubtful.remove(key) != null) {
      Group group = new Group(key);
      group.all.forEach((name, it) -> {
        if (it instanceof CountedValues values && it.value().isEmpty()) {
          values.refill(computed.getArray(name), refillSize());
        }
      });
      group.save(computed);
    }
  }

  int refillSize() {
    return rules.reserveAfterRefill(size());
  }

  /** Whether the groups on both sides of a cut tie in a sum whose last digit is uncertain. */
  boolean mayRankOtherwise(List<BsonValue> ranked, int cut) {
    if (ranked.size() <= cut) {
      return false;
    }
    Group last = new Group(keyOf(ranked.get(cut - 1)));
    Group next = new Group(keyOf(ranked.get(cut)));
    return fields.keySet().stream()
        .anyMatch(field ->
            last.all.get(field) instanceof ExactSum sum
                && sum.isNear(next.all.get(field))
                && ranked.stream()
                    .anyMatch(id ->
                        new Group(keyOf(id)).all.get(field) instanceof ExactSum it
                            && sum.isNear(it)
                            && it.dependsOnOrder()));
  }

  long size() {
    return results.sizeAsLong();
  }

  Stream<RawBsonDocument> results() {
    return results.values().stream().map(RawBsonDocument::new);
  }

  /** Leaves out the groups that have no document. */
  Stream<RawBsonDocument> results(Collection<BsonValue> ids) {
    return ids.stream()
        .map(it -> results.get(keyOf(it)))
        .filter(Objects::nonNull)
        .map(RawBsonDocument::new);
  }

  void beginIdling() {
    file.beginIdling();
  }

  private static BsonDocument decoded(byte[] bytes) {
    return ExactBson.document(RawValue.document(bytes, 0, bytes.length));
  }

  @Override
  public void close() {
    file.close();
  }
}
