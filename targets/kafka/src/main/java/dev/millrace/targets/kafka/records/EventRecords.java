package dev.millrace.targets.kafka.records;

import dev.millrace.json.CopyJson;
import dev.millrace.json.EventJson;
import dev.millrace.model.Change;
import dev.millrace.model.Event;
import dev.millrace.model.Namespace;
import dev.millrace.targets.kafka.records.Outgoing.CollectionChange;
import dev.millrace.targets.kafka.settings.KafkaSettings;
import java.util.List;

/** Creates the records for {@code value: event}, which form a log of all changes. */
final class EventRecords extends RecordMaker {
  private final boolean tombstones;

  EventRecords(KafkaSettings config, String pipeline) {
    super(
        config,
        pipeline,
        config.topics().isSingleTopic() ? config.topics().of(Namespace.NONE) : config.stateTopic());
    this.tombstones = config.tombstones();
  }

  @Override
  public List<Outgoing> make(Change change) {
    json.clear();
    return switch (change) {
      case Change.Created it -> List.of();
      case Change.Upsert it -> List.of(event(it, it.event()));
      case Change.Patch it -> List.of(event(it, it.event()));
      case Change.Delete it -> deleted(event(it, it.event()));
      case Change.Read it -> {
        CopyJson.write(it, mode, json);
        yield List.of(read(it, "read", it.copiedAt(), true));
      }
      case Change.Renewed it -> {
        CopyJson.write(it, mode, json);
        yield it.document() == null
            ? deleted(read(it, "delete", it.copiedAt(), true))
            : List.of(read(it, "read", it.copiedAt(), true));
      }
      case Change.Dropped it -> event(it, new CollectionChange.Dropped(it.namespace()));
      case Change.DatabaseDropped it -> event(it, new CollectionChange.Dropped(it.namespace()));
      case Change.Renamed it -> event(it, new CollectionChange.Renamed(it.namespace(), it.to()));
      case Change.Reset it -> {
        CopyJson.write(it, mode, json);
        long since = it.generation().since();
        CollectionChange reset = new CollectionChange.Reset(it.namespace(), since);
        yield List.of(collection("reset", it.namespace(), since, reset));
      }
      case Change.Swept it -> {
        CopyJson.write(it, json);
        long since = it.generation().since();
        CollectionChange swept = new CollectionChange.Swept(it.namespace(), since);
        yield List.of(collection("swept", it.namespace(), since, swept));
      }
      case Change.Committed it -> {
        CopyJson.write(it, mode, json);
        long time = it.point().time();
        yield List.of(
            collection("commit", Namespace.NONE, time, CollectionChange.None.of(it.point())));
      }
    };
  }

  private Outgoing.OfDocument event(Change.OnDocument change, Event event) {
    EventJson.write(event, mode, json);
    return streamed(change, event, true);
  }

  private List<Outgoing> event(Change.Streamed streamed, CollectionChange change) {
    Event event = streamed.event();
    EventJson.write(event, mode, json);
    return List.of(
        collection(event.operation().wireName(), event.namespace(), event.clusterTime(), change));
  }

  /** Adds a tombstone if configured, so that compaction removes the document's older records. */
  private List<Outgoing> deleted(Outgoing.OfDocument event) {
    return tombstones
        ? List.of(
            event,
            new Outgoing.OfDocument(event.topic(), event.key(), null, List.of(), event.document()))
        : List.of(event);
  }
}
