package dev.millrace.connect.task;

import dev.millrace.connect.offsets.Entry;
import dev.millrace.connect.offsets.KeptSettings;
import dev.millrace.connect.offsets.NamedOffsets;
import dev.millrace.connect.offsets.OffsetName;
import dev.millrace.connect.offsets.Pointer;
import dev.millrace.connect.plan.CapturePlan;
import dev.millrace.connect.plan.PatternReading;
import dev.millrace.internal.log.Warning;
import dev.millrace.source.StartFrom;
import dev.millrace.source.mongo.options.Scope;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;

/**
 * A connector's offsets, and what they change about its plan. The connector and all its tasks get
 * the same result, whether or not the catch-all task has stored the {@link KeptSettings} yet.
 */
public final class ConnectorState {
  private final CapturePlan configured;
  private final OffsetStorageReader offsets;

  /** Empty for a connector with Millrace's own keys. */
  private final Optional<KeptSettings> settings;

  private final boolean areSettingsStored;
  private final boolean hasNewStartTime;
  private final boolean hasNewDerivedName;

  /** Whether this is the first start that reads the lists of release 1.2 as expressions. */
  private final boolean endsPatterns;

  public ConnectorState(CapturePlan configured, OffsetStorageReader all) {
    this.configured = configured;
    OffsetName name =
        configured.predecessor().map(CapturePlan.Predecessor::offsetName).orElse(null);
    if (name == null) {
      offsets = all;
      settings = Optional.empty();
      areSettingsStored = true;
      hasNewStartTime = false;
      hasNewDerivedName = false;
      endsPatterns = false;
      return;
    }
    Map<String, Object> pointer = all.offset(Pointer.partition(Pointer.CATCH_ALL));
    KeptSettings earlier =
        KeptSettings.in(pointer)
            .orElseGet(() -> firstSettings(configured, name, Pointer.parseCatchAll(pointer)));
    boolean isFirstName = name.continues(earlier.firstName());
    offsets = isFirstName ? all : new NamedOffsets(all, name);
    hasNewDerivedName = isFirstName && !name.text().equals(earlier.firstName().text());
    String uneditedLists =
        configured
            .patternReading()
            .map(PatternReading::fingerprint)
            .filter(earlier.patternLists()::equals)
            .orElse("");
    boolean readPatterns =
        KeptSettings.in(pointer)
            .map(it -> !it.patternLists().isEmpty())
            .orElseGet(() -> Pointer.parseCatchAll(pointer) != null);
    endsPatterns = readPatterns && uneditedLists.isEmpty();
    String startTime = startTime(configured);
    Optional<KeptSettings> stored =
        KeptSettings.in(
            isFirstName ? pointer : offsets.offset(Pointer.partition(Pointer.CATCH_ALL)));
    hasNewStartTime =
        !startTime.isEmpty() && stored.filter(it -> !it.startTime().equals(startTime)).isPresent();
    settings =
        Optional.of(
            new KeptSettings(
                isFirstName ? name : earlier.firstName(),
                earlier.textHeartbeatTopic(),
                uneditedLists,
                startTime));
    areSettingsStored = settings.equals(stored);
  }

  /**
   * @param pointer the pointer of release 1.2 or earlier; null if Millrace has not run the
   *     connector
   */
  private static KeptSettings firstSettings(
      CapturePlan plan, OffsetName name, Pointer.@Nullable CatchAll pointer) {
    if (pointer == null) {
      return new KeptSettings(name, "", "", "");
    }
    return new KeptSettings(
        name,
        plan.heartbeat().topic(),
        plan.patternReading()
            .filter(it -> it.explains(pointer.scope()))
            .map(PatternReading::fingerprint)
            .orElse(""),
        "");
  }

  private static String startTime(CapturePlan plan) {
    return plan.first() instanceof StartFrom.At at ? Long.toString(at.time().getValue()) : "";
  }

  /** Returns the offsets of the configured {@link OffsetName}. */
  public OffsetStorageReader offsets() {
    return offsets;
  }

  /** Returns the plan with the lists and heartbeats that the connector keeps from its past. */
  public CapturePlan appliedTo(CapturePlan plan) {
    CapturePlan.Heartbeat heartbeat = plan.heartbeat();
    boolean keepsText =
        settings.filter(it -> it.textHeartbeatTopic().equals(heartbeat.topic())).isPresent();
    return plan.with(
        keptPatterns()
            .map(it -> it.source().with(plan.source().secondaries()))
            .orElse(plan.source()),
        keepsText ? heartbeat.asText() : heartbeat);
  }

  private Optional<PatternReading> keptPatterns() {
    return settings
        .filter(it -> !it.patternLists().isEmpty())
        .flatMap(any -> configured.patternReading());
  }

  /** Returns the collections that count as followed by a catch-all task with this stored scope. */
  Scope followedBy(Scope stored) {
    return keptPatterns()
        .filter(any -> configured.snapshot())
        .map(it -> it.widened(stored))
        .orElse(stored);
  }

  /**
   * Warns of settings that have another effect than the user may expect.
   *
   * @param isTakeover whether the connector starts at the offset of a replaced one
   */
  void warnOfSettings(boolean isTakeover) {
    Optional<PatternReading> former = configured.patternReading().filter(any -> endsPatterns);
    ListWarnings.of(configured.source(), keptPatterns(), former, isTakeover)
        .forEach(it -> it.log(ConnectorState.class));
    if (endsPatterns && former.isEmpty() && !configured.source().scope().expressions().isAll()) {
      ListWarnings.ofEditWithoutReading().log(ConnectorState.class);
    }
    if (hasNewStartTime) {
      Warning.of(
              "MR-CONNECT-OFFSET",
              "the connector resumes from its position, not at its new start time, because that applies only to a start without offsets")
          .advice(
              "To start at that time, stop the connector, send `DELETE /connectors/NAME/offsets`, and resume it")
          .log(ConnectorState.class);
    }
  }

  /**
   * Whether the host, database or collection has changed since the last start. Millrace keeps its
   * position then, but the replaced connector would have no offset under the new name.
   */
  boolean hasNewDerivedName() {
    return hasNewDerivedName;
  }

  /** Whether the catch-all task must store its pointer, even if it continues its run. */
  boolean hasNewSettings() {
    return !areSettingsStored;
  }

  /** Returns what the worker must store for the first entries of a task. */
  List<Entry> toStore(List<Entry> entries) {
    List<Entry> complete = entries.stream().map(this::withSettings).toList();
    return offsets instanceof NamedOffsets named ? named.toStore(complete) : complete;
  }

  private Entry withSettings(Entry entry) {
    return settings
        .filter(any -> entry.partition().equals(Pointer.partition(Pointer.CATCH_ALL)))
        .map(it -> new Entry(entry.partition(), it.addedTo(entry.offset())))
        .orElse(entry);
  }
}
