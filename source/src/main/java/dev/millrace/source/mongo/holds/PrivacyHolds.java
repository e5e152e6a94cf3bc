package dev.millrace.source.mongo.holds;

import dev.millrace.checkpoint.internal.scope.FormerNames;
import dev.millrace.checkpoint.internal.scope.StoredScope;
import dev.millrace.internal.log.LogContext;
import dev.millrace.internal.log.Warning;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.CopyState;
import dev.millrace.model.Event;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.source.internal.holds.Holds;
import dev.millrace.source.mongo.fields.FieldSample;
import dev.millrace.source.mongo.fields.SourceSamples;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.protocol.EventFields;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a collection back if one of its values meets a {@link Doubt}.
 *
 * <p>{@link #inspect} sees each document before the target does, so it is the guarantee, also for
 * collections and fields that appear later. Samples only let a hold begin earlier. The exception is
 * a view, which can show a field under any name: only the samples of its collections reveal that.
 */
public final class PrivacyHolds implements Holds {
  private static final Logger LOG = LoggerFactory.getLogger(PrivacyHolds.class);

  /** A start can wait for the samples. */
  private static final Duration TIME_OF_SAMPLES = Duration.ofSeconds(10);

  /** An application may create new collections endlessly. */
  private static final int MAX_TREES = 20_000;

  private final HidingRules rules;
  private final Sampling sampling;
  private final Predicate<Namespace> needsEveryChange;
  private final LongSupplier nanoClock;

  private final Map<Namespace, Warning> held = new ConcurrentHashMap<>();

  /** The rules that seem misspelt, for the collections that they hold back. */
  private final Map<Namespace, Doubt.Rule> heldBy = new ConcurrentHashMap<>();

  /** The rules that are known to hide something. It only grows. */
  private final Set<Doubt.Rule> effective = ConcurrentHashMap.newKeySet();

  /** The rules for which the source was asked, and has shown nothing to hide. */
  private final Set<Doubt.Rule> asked = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean hasSampled = new AtomicBoolean();

  /**
   * Only a thread that holds this object's monitor may use an inspection. The map is concurrent,
   * because a start or a release removes entries without that monitor.
   */
  private final Map<Namespace, Inspection> inspections = new ConcurrentHashMap<>();

  /** Connects to the source for one question. */
  public interface Sampling {
    <T> T ask(CopyState.Edits edits, Function<SourceSamples, T> question);
  }

  /**
   * A collection's tree, and what it was built for.
   *
   * @param effectiveRules how many rules were known to hide something
   * @param harmlessKeys the fields of shard keys that hide nothing; null if every key is harmless
   */
  private record Inspection(
      FieldTree tree,
      Set<Namespace> formerNames,
      CopyState.Edits edits,
      int effectiveRules,
      @Nullable Set<List<String>> harmlessKeys) {}

  public PrivacyHolds(
      MongoSourceOptions options,
      Bypass bypass,
      Sampling sampling,
      Predicate<Namespace> needsEveryChange,
      LongSupplier nanoClock) {
    this.rules = new HidingRules(options, bypass);
    this.sampling = sampling;
    this.needsEveryChange = needsEveryChange;
    this.nanoClock = nanoClock;
  }

  /**
   * A failover, or a restart with the same rules, does not wait for the samples. It does wait if a
   * collection was held before, because its snapshot would otherwise begin, and empty some tables.
   */
  @Override
  public void begin(Optional<Checkpoint> stored, Checkpoint first) {
    // A view may have been redefined since the previous start.
    inspections.clear();
    if (rules.isEmpty() || hasSampled.getAndSet(true)) {
      return;
    }
    Set<Namespace> heldBefore = stored.map(PrivacyHolds::heldIn).orElse(Set.of());
    Runnable sample = () -> sample(Optional.of(first), heldBefore, SourceSamples::collections);
    boolean mayRunBeside =
        stored.filter(it -> it.scope().equals(first.scope())).isPresent()
            && heldBefore.isEmpty()
            && !StoredScope.of(first).hasViews();
    if (mayRunBeside) {
      Thread.ofVirtual().name("millrace-holds").start(LogContext.inherited(() -> beside(sample)));
    } else {
      sample.run();
    }
  }

  private static void beside(Runnable sample) {
    try {
      sample.run();
    } catch (RuntimeException e) {
      LOG.debug("cannot compare the private fields with the documents: {}", e.getMessage());
    }
  }

  @Override
  public List<Warning> predict(Optional<Checkpoint> stored) {
    if (!rules.isEmpty()) {
      sample(stored, stored.map(PrivacyHolds::heldIn).orElse(Set.of()), SourceSamples::all);
    }
    return held.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .toList();
  }

  private static Set<Namespace> heldIn(Checkpoint stored) {
    return stored.copy().collections().entrySet().stream()
        .filter(it -> it.getValue().reason().is(Reason.Kind.PRIVATE_HELD))
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  private void sample(
      Optional<Checkpoint> checkpoint,
      Set<Namespace> first,
      Function<SourceSamples, Map<Namespace, FieldSample>> places) {
    FormerNames formerNames = checkpoint.map(FormerNames::in).orElse(FormerNames.NONE);
    CopyState.Edits edits = checkpoint.map(Checkpoint::copy).orElse(CopyState.NONE).edits();
    boolean hasEnded = false;
    try {
      hasEnded =
          sampling.ask(
              edits,
              samples -> {
                search(samples, places.apply(samples), first, formerNames, edits);
                return true;
              });
    } finally {
      // After an error, the next start tries again.
      hasSampled.set(hasEnded);
    }
  }

  private void search(
      SourceSamples samples,
      Map<Namespace, FieldSample> places,
      Set<Namespace> first,
      FormerNames formerNames,
      CopyState.Edits edits) {
    RuleEvidence evidence = new RuleEvidence(samples, rules::nameOf, nanoClock);
    long begun = nanoClock.getAsLong();
    places.entrySet().stream()
        .sorted(
            Map.Entry.comparingByKey(
                Comparator.comparing((Namespace it) -> !first.contains(it))
                    .thenComparing(Comparator.naturalOrder())))
        .takeWhile(it ->
            first.contains(it.getKey())
                || !samples.views().isEmpty()
                || nanoClock.getAsLong() - begun < TIME_OF_SAMPLES.toNanos())
        .forEach(place -> {
          Namespace name = place.getKey();
          Set<Namespace> readers = samples.readers().apply(name);
          List<Doubt> doubts = rules.doubtsAbout(name, formerNames.of(name));
          treeOf(name, doubts, readers, evidence::hidesAnything).search(place.getValue());
          if (rules.guardsShardKeyOf(name)) {
            holdIfRevealing(name, samples.shardKey().apply(name));
          }
          if (rules.guardsView(name, edits)) {
            samples
                .scannedView()
                .apply(name)
                .ifPresent(view ->
                    treeOf(name, rules.aboutView(view), readers, evidence::hidesAnything)
                        .searchRows(view.rows()));
          }
        });
  }

  /** Holds the collection back and returns true if a hidden field is part of its shard key. */
  private boolean holdIfRevealing(Namespace name, Collection<String> shardKey) {
    Optional<Doubt> doubt = rules.aboutShardKey(name, shardKey);
    doubt.ifPresent(it -> hold(Set.of(name), it, it.explain(rules.nameOf(name), it.path())));
    return doubt.isPresent();
  }

  private static List<String> keyFieldsOf(Event event) {
    List<String> fields = new ArrayList<>(event.removedKeyFields());
    fields.addAll(new EventFields(event.raw().bytes(), event.raw().offset()).keyFields());
    return fields;
  }

  @Override
  public Optional<Warning> inspect(
      Change.OnDocument change, Set<Namespace> formerNames, CopyState.Edits edits) {
    if (rules.isEmpty()) {
      return Optional.empty();
    }
    Warning hold = held.get(change.namespace());
    return Optional.ofNullable(hold != null ? hold : search(change, formerNames, edits));
  }

  private synchronized @Nullable Warning search(
      Change.OnDocument change, Set<Namespace> formerNames, CopyState.Edits edits) {
    Namespace name = change.namespace();
    Inspection it = inspections.get(name);
    if (it == null
        || it.effectiveRules() != effective.size()
        || !it.formerNames().equals(formerNames)
        || !it.edits().equals(edits)) {
      if (inspections.size() == MAX_TREES) {
        inspections.clear();
      }
      int effectiveRules = effective.size();
      Predicate<Doubt.Rule> hidesAnything =
          rule ->
              sampling.ask(
                  edits,
                  samples ->
                      new RuleEvidence(samples, rules::nameOf, nanoClock).hidesAnything(rule));
      List<Doubt> doubts = new ArrayList<>(rules.doubtsAbout(name, formerNames));
      if (rules.guardsView(name, edits)) {
        sampling
            .ask(edits, samples -> samples.scannedView().apply(name))
            .ifPresent(view -> doubts.addAll(rules.aboutView(view)));
      }
      FieldTree tree = treeOf(name, doubts, Set.of(name), hidesAnything);
      Set<List<String>> harmlessKeys = rules.guardsShardKeyOf(name) ? new HashSet<>() : null;
      it = new Inspection(tree, formerNames, edits, effectiveRules, harmlessKeys);
      inspections.put(name, it);
    }
    Set<List<String>> harmlessKeys = it.harmlessKeys();
    if (harmlessKeys != null && change instanceof Change.Streamed streamed) {
      List<String> key = keyFieldsOf(streamed.event());
      if (!harmlessKeys.contains(key) && holdIfRevealing(name, key)) {
        return held.get(name);
      }
      harmlessKeys.add(key);
    }
    // The hold is missing only if its rule has meanwhile proven to hide something. The document may
    // still meet another doubt.
    while (it.tree().search(change)) {
      Warning hold = held.get(name);
      if (hold != null) {
        return hold;
      }
    }
    return null;
  }

  /**
   * @param readers what to hold back if a value meets a doubt
   * @param hidesAnything asks the source
   */
  private FieldTree treeOf(
      Namespace collection,
      List<Doubt> possible,
      Set<Namespace> readers,
      Predicate<Doubt.Rule> hidesAnything) {
    rules.matching(collection).forEach(this::noteEffective);
    List<Doubt> doubts =
        possible.stream().filter(it -> it.rule().filter(effective::contains).isEmpty()).toList();
    return new FieldTree(
        doubts,
        rules.hiddenIn(collection),
        new FieldTree.Findings() {
          @Override
          public void applies(Doubt.Rule rule) {
            noteEffective(rule);
          }

          @Override
          public boolean shows(Doubt doubt, List<String> field) {
            doubt.rule().ifPresent(it -> askOnce(it, hidesAnything));
            return hold(readers, doubt, doubt.explain(rules.nameOf(collection), field));
          }
        });
  }

  private void askOnce(Doubt.Rule rule, Predicate<Doubt.Rule> hidesAnything) {
    if (!effective.contains(rule) && !asked.contains(rule)) {
      if (hidesAnything.test(rule)) {
        noteEffective(rule);
      }
      asked.add(rule);
    }
  }

  /** Returns false if the doubt has ended, because its rule hides something. */
  private boolean hold(Set<Namespace> collections, Doubt doubt, Doubt.Explanation explanation) {
    synchronized (heldBy) {
      if (doubt.rule().filter(effective::contains).isPresent()) {
        return false;
      }
      for (Namespace name : collections) {
        if (held.putIfAbsent(name, explanation.about(name)) == null) {
          doubt.rule().ifPresent(it -> heldBy.put(name, it));
        }
      }
      return true;
    }
  }

  /** Ends the holds that this rule has caused while its field or collection did not exist yet. */
  private void noteEffective(Doubt.Rule rule) {
    synchronized (heldBy) {
      if (effective.add(rule)) {
        heldBy.forEach((name, cause) -> {
          if (cause.equals(rule)) {
            release(name);
          }
        });
      }
    }
  }

  @Override
  public void release(Namespace collection) {
    synchronized (heldBy) {
      held.remove(collection);
      heldBy.remove(collection);
      inspections.remove(collection);
    }
  }

  @Override
  public Map<Namespace, Warning> held() {
    return held;
  }

  @Override
  public boolean dependOnNames() {
    return rules.dependOnNames();
  }

  @Override
  public List<String> shownAfterRename(Namespace former, Namespace present) {
    return rules.lostByRename(former, present).stream()
        .map(it -> String.join(".", it.path()))
        .toList();
  }

  @Override
  public boolean needsEveryChange(Namespace collection) {
    return needsEveryChange.test(collection);
  }
}
