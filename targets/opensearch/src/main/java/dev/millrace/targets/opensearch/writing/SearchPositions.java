package dev.millrace.targets.opensearch.writing;

import dev.millrace.checkpoint.internal.PositionRecords;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.table.Row;
import dev.millrace.table.RowVersion;
import dev.millrace.targets.opensearch.client.SearchFailures;
import dev.millrace.targets.opensearch.index.Documents;
import dev.millrace.targets.opensearch.index.Indexes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.bson.BsonDocument;
import org.bson.BsonInt32;

/** Stores the records of positions as {@linkplain RecordIndex documents} of the state index. */
public final class SearchPositions implements PositionRecords {
  private final RecordIndex index;

  /** Closing the records closes the client of {@code indexes}. */
  public SearchPositions(Indexes indexes, String name) {
    this.index = new RecordIndex(indexes, name);
  }

  @Override
  public String name() {
    return "index " + index.name();
  }

  @Override
  public void create() {
    index.create();
  }

  @Override
  public Optional<BsonDocument> find(String key) {
    return stored(key).map(SearchPositions::documentOf);
  }

  @Override
  public void change(
      String key, Function<Optional<BsonDocument>, Optional<BsonDocument>> replacement) {
    write(
        key,
        found ->
            replacement.apply(found.map(SearchPositions::documentOf)).map(SearchPositions::rowOf));
  }

  @Override
  public void delete(String key) {
    write(key, found -> found.map(it -> new Row.Gone(versionOf(documentOf(it)))));
  }

  /**
   * Reads the record first. A write without that read could make the server recreate a deleted
   * index, without Millrace's mapping and settings.
   */
  private void write(
      String record, Function<Optional<Documents.Found>, Optional<Row>> replacement) {
    index
        .change(record, () -> stored(record), replacement)
        .ifPresent(reason -> {
          throw Failure.transientFailure(
              SearchFailures.PREFIX,
              "the resume position is too large for a request to index %s (%s). Raise the limit of the server or its proxy, or set `checkpoint: source`"
                  .formatted(index.name(), reason),
              null);
        });
  }

  private Optional<Documents.Found> stored(String record) {
    List<Documents.Found> found = new ArrayList<>();
    try {
      index.documents().get(List.of(record), found::add);
    } catch (MillraceException e) {
      // A missing index causes the error CHANGED. Here it only means that there is no record.
      if (!e.failure().code().equals(SearchFailures.CHANGED) || hasIndex()) {
        throw e;
      }
    }
    return found.stream().findFirst();
  }

  private boolean hasIndex() {
    return !index.indexes().findAll(index.name()).isEmpty();
  }

  @Override
  public List<BsonDocument> findAll(String prefix) {
    if (!hasIndex()) {
      return List.of();
    }
    index.indexes().refresh(index.name());
    List<String> keys = new ArrayList<>();
    index
        .documents()
        .scroll(
            Documents.all(),
            hits ->
                hits.stream()
                    .map(Documents.Hit::id)
                    .filter(it -> it.startsWith(prefix))
                    .forEach(keys::add));
    List<BsonDocument> documents = new ArrayList<>();
    index.documents().get(keys, found -> documents.add(documentOf(found)));
    return documents;
  }

  private static Row rowOf(BsonDocument document) {
    return new Row.Put(versionOf(document), document.toJson().getBytes(StandardCharsets.UTF_8));
  }

  /** An older record of the audit has no term. */
  private static String versionOf(BsonDocument document) {
    return RowVersion.afterAll(document.getNumber("term", new BsonInt32(0)).longValue());
  }

  private static BsonDocument documentOf(Documents.Found found) {
    return BsonDocument.parse(
        new String(found.document().restore(found.key()), StandardCharsets.UTF_8));
  }

  @Override
  public void close() {
    index.indexes().client().close();
  }
}
