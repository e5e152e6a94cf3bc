package dev.millrace.tap;

import dev.millrace.json.SingerColumns;
import dev.millrace.model.MillraceException;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.Tables;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a collection once before a target gets its first schema. Most targets cannot change a
 * column, or lose what it holds, so its type must have room for all values from the beginning.
 */
final class TypeScan {
  private static final Logger LOG = LoggerFactory.getLogger(TypeScan.class);

  private final TapContext context;
  private final TapStream stream;

  TypeScan(TapContext context, TapStream stream) {
    this.context = context;
    this.stream = stream;
  }

  /**
   * Notes the type of each field.
   *
   * @throws MillraceException if the documents cannot be read
   */
  void into(SingerColumns columns) throws InterruptedException {
    LOG.info("{}: reading the collection to find the type of each field", stream.id());
    TapRetries retries = context.retries();
    boolean over = false;
    while (!over) {
      try (Tables.Ordered read =
              context.tables().inOrder(stream.namespace(), "_id", null, true, stream.subset());
          ReadAhead<List<Row>> ahead =
              new ReadAhead<>(() -> page(read), context.keepingAlive(read::keepAlive))) {
        while (!over) {
          List<Row> page = ahead.next();
          retries.succeeded();
          for (Row row : page) {
            RawValue document = FieldRemover.without(stream.fields().omitted(), row.document());
            columns.note(document.bytes(), document.offset());
          }
          over = page.isEmpty();
        }
      } catch (MillraceException e) {
        retries.failed(e);
      }
    }
  }

  /** Returns the next rows; empty only at the end of the collection. */
  private static List<Row> page(Tables.Ordered read) {
    List<Row> rows = new ArrayList<>();
    while (rows.isEmpty() && read.hasNext()) {
      read.read().forEach(rows::add);
    }
    return rows;
  }
}
