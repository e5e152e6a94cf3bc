package dev.millrace.targets.kafka.records;

import dev.millrace.json.BsonJson;
import dev.millrace.json.CopyJson;
import dev.millrace.model.Change;
import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.targets.kafka.records.Outgoing.CollectionChange;
import dev.millrace.targets.kafka.settings.KafkaSettings;
import java.util.List;

/**
 * Creates the records for {@code value: document}. The last record of each key is the current
 * document.
 */
final class DocumentRecords extends RecordMaker {
  DocumentRecords(KafkaSettings config, String pipeline) {
    super(config, pipeline, config.stateTopic());
  }

  @Override
  public List<Outgoing> make(Change change) {
    json.clear();
    return switch (change) {
      case Change.Created it -> List.of();
      case Change.Upsert it -> {
        document(it.document());
        yield List.of(streamed(it, it.event(), true));
      }
      case Change.Delete it -> List.of(streamed(it, it.event(), false));
      case Change.Patch it ->
          throw Failure.fatal(
              "MR-SINK-PATCH",
              "a change in %s contains only the changed fields, but records with `value: document` need the whole document: set `full_document: lookup`"
                  .formatted(it.namespace()));
      case Change.Read it -> {
        document(it.document());
        yield List.of(read(it, "read", it.copiedAt(), true));
      }
      case Change.Renewed it -> {
        RawValue document = it.document();
        if (document != null) {
          document(document);
        }
        yield List.of(
            read(it, document == null ? "delete" : "read", it.copiedAt(), document != null));
      }
      case Change.Dropped it -> tombstones(new CollectionChange.Dropped(it.namespace()));
      case Change.Renamed it -> tombstones(new CollectionChange.Renamed(it.namespace(), it.to()));
      // No record is needed: each collection of the database has already had its own drop event.
      case Change.DatabaseDropped it -> List.of();
      case Change.Reset it ->
          List.of(
              new Outgoing.Unwritten(
                  new CollectionChange.Reset(it.namespace(), it.generation().since())));
      case Change.Swept it ->
          tombstones(new CollectionChange.Swept(it.namespace(), it.generation().since()));
      case Change.Committed it -> {
        CopyJson.write(it, mode, json);
        long time = it.point().time();
        yield List.of(
            collection("commit", Namespace.NONE, time, CollectionChange.None.of(it.point())));
      }
    };
  }

  private static List<Outgoing> tombstones(CollectionChange change) {
    return List.of(new Outgoing.Tombstones(change));
  }

  private void document(RawValue document) {
    BsonJson.document(document.bytes(), document.offset(), mode, json);
  }
}
