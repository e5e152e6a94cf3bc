package dev.millrace.writer.records;

import static dev.millrace.writer.records.RecordTable.text;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.DeadLetterFilter;
import dev.millrace.deadletters.DeadLetterId;
import dev.millrace.deadletters.internal.DeadLetterTable;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.table.DocumentKey;
import dev.millrace.writer.storage.DeadLetterRecords;
import dev.millrace.writer.storage.StorageCalls;
import dev.millrace.writer.storage.TableStorage;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.bson.BsonNull;
import org.bson.BsonString;

/**
 * Stores dead letters as rows of {@code millrace_dead_letters}.
 *
 * <p>Each row has the version of the rejected change, so the dead letter of an older change cannot
 * replace the row.
 */
final class RowDeadLetters extends ListedDeadLetters implements DeadLetterRecords {
  private final TableStorage storage;
  private final RecordTable table;
  private final String pipeline;

  /** Throws if a newer version of Millrace stored the pipeline's state in an unknown format. */
  private final Runnable requireKnownFormat;

  RowDeadLetters(StorageCalls calls, String pipeline, Runnable requireKnownFormat) {
    this.requireKnownFormat = requireKnownFormat;
    this.storage = calls.storage();
    this.table = new RecordTable(calls, DeadLetterTable.NAME);
    this.pipeline = pipeline;
  }

  private String key(DeadLetterId address) {
    return RecordTable.key(pipeline, address.namespace().toString(), address.id());
  }

  private Stream<String> keys() {
    requireKnownFormat.run();
    return table.keys(RecordTable.key(pipeline));
  }

  @Override
  protected Stream<DeadLetter> all() {
    return readWithoutDocuments(keys()).stream();
  }

  private List<DeadLetter> readWithoutDocuments(Stream<String> keys) {
    return table.read(keys.toList(), it -> deadLetter(it).withoutDocument());
  }

  private static DeadLetter deadLetter(BsonDocument it) {
    String id = text(it, "id");
    String document = it.isString("document") ? text(it, "document") : null;
    return DeadLetter.ofRow(
        new DeadLetterId(RecordTable.collectionOf(it), id),
        DocumentKey.of(id, document),
        text(it, "version"),
        text(it, "code"),
        text(it, "reason"),
        document);
  }

  @Override
  public long count(DeadLetterFilter filter) {
    return filter.equals(DeadLetterFilter.ALL) ? keys().count() : super.count(filter);
  }

  @Override
  public Optional<DeadLetter> find(DeadLetterId address) {
    return table.find(key(address)).map(RowDeadLetters::deadLetter);
  }

  /**
   * Returns the version of the dead letter of each document that has one.
   *
   * @param keys the ids of the documents, not the keys of this table's rows
   */
  @Override
  public Map<String, String> versions(Namespace collection, Collection<String> keys) {
    return readWithoutDocuments(keys.stream().map(it -> key(new DeadLetterId(collection, it))))
        .stream()
        .collect(Collectors.toMap(DeadLetter::id, DeadLetter::version));
  }

  @Override
  public void put(DeadLetter deadLetter) {
    write(deadLetter, deadLetter.version());
  }

  /** Replaces the error and document of a dead letter that is still stored. Keeps its version. */
  @Override
  public void updateReason(DeadLetter deadLetter) {
    find(deadLetter.address()).ifPresent(stored -> write(deadLetter, stored.version()));
  }

  private void write(DeadLetter deadLetter, String version) {
    try {
      writeRecord(deadLetter, version);
    } catch (MillraceException e) {
      if (!e.failure().code().equals(RecordTable.REJECTED)) {
        throw e;
      }
      // The table of dead letters has rejected the document too, perhaps for its size. Store the
      // dead letter without the document.
      writeRecord(deadLetter.withoutDocument(), version);
    }
  }

  private void writeRecord(DeadLetter deadLetter, String version) {
    String document = deadLetter.document();
    table.write(
        key(deadLetter.address()),
        version,
        RecordTable.about(pipeline, deadLetter.namespace())
            .append("id", new BsonString(deadLetter.id()))
            .append("version", new BsonString(version))
            .append("code", new BsonString(deadLetter.code()))
            .append("reason", new BsonString(deadLetter.reason()))
            .append("document", document == null ? BsonNull.VALUE : new BsonString(document)));
  }

  @Override
  public void delete(DeadLetterId address) {
    // Writing null deletes the row.
    find(address).ifPresent(stored -> table.write(key(address), stored.version(), null));
  }

  /**
   * Deletes these dead letters at a user's request, and returns how many it has deleted. Skips a
   * dead letter whose version has changed since the caller read it.
   */
  @Override
  public int discard(List<DeadLetter> deadLetters) {
    List<DeadLetter> unchanged =
        deadLetters.stream()
            .filter(
                it -> find(it.address()).map(DeadLetter::version).equals(Optional.of(it.version())))
            .toList();
    unchanged.forEach(it -> table.write(key(it.address()), it.version(), null));
    return unchanged.size();
  }

  @Override
  public void close() {
    storage.close();
  }
}
