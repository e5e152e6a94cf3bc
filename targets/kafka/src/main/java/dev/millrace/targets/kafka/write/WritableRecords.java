package dev.millrace.targets.kafka.write;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.CollectionCopy;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.sink.internal.Suspensions;
import dev.millrace.sink.internal.Suspensions.Suspension;
import dev.millrace.targets.kafka.records.Outgoing;
import dev.millrace.targets.kafka.records.Outgoing.CollectionChange;
import dev.millrace.targets.kafka.settings.KafkaSettings;
import dev.millrace.targets.kafka.settings.ValueForm;
import dev.millrace.targets.kafka.topics.OpenTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/**
 * Selects the records of a batch that can be written, and creates their topics. If a collection's
 * topic is unusable, it suspends the collection if possible: its records are left out, and the
 * other collections continue.
 */
final class WritableRecords {
  private final KafkaSettings config;
  private final OpenTopics topics;
  private final Checkpoint through;
  private final Suspensions suspended;
  private final List<Outgoing> records = new ArrayList<>();

  /**
   * @param suspended the suspensions before the batch
   * @param through the checkpoint of the batch
   */
  WritableRecords(
      KafkaSettings config, OpenTopics topics, Suspensions suspended, Checkpoint through) {
    this.suspended = suspended;
    if (suspended.cannotBeRepaired(through)) {
      throw Failure.fatal(
          "MR-KAFKA-SUSPENDED",
          "changes of %s are missing in Kafka, and only a snapshot can replace them: set `snapshot: initial`. If you removed them from `collections`, one run with that setting is enough"
              .formatted(suspended.reasons().keySet()));
    }
    this.config = config;
    this.topics = topics;
    this.through = through;
  }

  List<Outgoing> records() {
    return records;
  }

  /** Returns the collections that are suspended after the batch. */
  Map<Namespace, Suspension> suspended() {
    Map<Namespace, Suspension> after = new HashMap<>(suspended.all());
    after.keySet().removeIf(this::isRemoved);
    return after;
  }

  /**
   * Whether the collection was removed from the pipeline. It then needs no suspension, because it
   * gets a new snapshot if it is added again.
   */
  private boolean isRemoved(Namespace name) {
    CollectionCopy copy = through.copy().collections().get(name);
    return copy != null && copy.status() == CollectionCopy.Status.LEFT;
  }

  void add(Outgoing record) throws ExecutionException, InterruptedException {
    switch (record) {
      case Outgoing.OfDocument it ->
          addIf(accepts(it.document().namespace(), it.topic(), false), it);
      case Outgoing.Rejected it -> addIf(!isLeftOut(it.letter().namespace()), it);
      default -> addAboutCollection(record);
    }
  }

  private void addIf(boolean isWritten, Outgoing record) {
    if (isWritten) {
      records.add(record);
    }
  }

  private void addAboutCollection(Outgoing record) throws ExecutionException, InterruptedException {
    switch (record.collection()) {
      case CollectionChange.None it -> {
        if (it != CollectionChange.None.COMMITTED || !suspended.preventCommitPoint(through)) {
          addAboutPipeline(record);
        }
      }
      case CollectionChange.Dropped it when it.namespace().collection().isEmpty() ->
          addAboutPipeline(record);
      case CollectionChange.Dropped it -> addIf(acceptsDrop(it.namespace()), record);
      case CollectionChange.Reset it -> {
        suspended.snapshotBegins(it.namespace(), it.since());
        addIf(accepts(it.namespace()), record);
      }
      case CollectionChange.Swept it -> addIf(accepts(it.namespace()), record);
      case CollectionChange.Renamed it -> {
        boolean from = acceptsDrop(it.from());
        boolean to = acceptsDrop(it.to());
        addIf(from || to, from && to ? record : onlyFor(from ? it.from() : it.to(), record));
      }
    }
  }

  private void addAboutPipeline(Outgoing record) throws ExecutionException, InterruptedException {
    if (config.topics().isSingleTopic() && config.value() == ValueForm.EVENT) {
      topics.open(config.topics().of(Namespace.NONE), false);
    }
    records.add(record);
  }

  /**
   * Handles a rename of which only the old or only the new name has a usable topic. For that topic,
   * the rename has the effect of a drop.
   */
  private Outgoing onlyFor(Namespace name, Outgoing rename) {
    CollectionChange dropped = new CollectionChange.Dropped(name);
    return rename instanceof Outgoing.OfCollection it
        ? new Outgoing.OfCollection(
            List.of(config.topics().of(name)), it.key(), it.value(), it.headers(), dropped)
        : new Outgoing.Tombstones(dropped);
  }

  /**
   * Whether a drop or rename can be written for this collection name. Also ends the collection's
   * earlier suspension, because its skipped changes no longer matter after a drop or rename.
   */
  private boolean acceptsDrop(Namespace name) throws ExecutionException, InterruptedException {
    suspended.end(name);
    boolean isAccepted = accepts(name);
    if (!isOpen(config.topics().of(name))) {
      suspended.end(name);
    }
    return isAccepted;
  }

  private boolean accepts(Namespace name) throws ExecutionException, InterruptedException {
    return accepts(name, config.topics().of(name), config.value() == ValueForm.DOCUMENT);
  }

  private boolean accepts(Namespace name, String topic, boolean reads)
      throws ExecutionException, InterruptedException {
    if (isLeftOut(name)) {
      return false;
    }
    Optional<MillraceException> topicError = topics.tryToOpen(name, topic, reads);
    topicError.ifPresent(e -> {
      if (!maySuspend()) {
        throw e;
      }
      Reason reason = Reason.ofError(e.failure().code(), e.failure().message());
      suspended.leaveOut(name, reason, through);
    });
    return topicError.isEmpty();
  }

  /**
   * Whether the collection's records are skipped. A suspension applies only with {@code value:
   * document}, because skipped change events could not be recovered.
   */
  private boolean isLeftOut(Namespace name) {
    return config.value() == ValueForm.DOCUMENT && suspended.contains(name);
  }

  /**
   * Whether a later snapshot could replace skipped records. It cannot replace change events, so
   * with {@code value: event} the whole pipeline waits for an unusable topic.
   */
  private boolean maySuspend() {
    return through.copy().active()
        && !config.topics().isSingleTopic()
        && config.value() == ValueForm.DOCUMENT;
  }

  private boolean isOpen(String topic) {
    return topics.all().containsKey(topic);
  }
}
