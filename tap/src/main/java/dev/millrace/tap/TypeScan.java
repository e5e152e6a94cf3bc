package dev.millrace.tap;

import dev.millrace.json.SingerColumns;
import dev.millrace.model.MillraceException;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.Tables;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a collection once before a target gets its first schema. Most targets cannot change a
 * column, or lose what it holds, so its type must have room for all values from the beginning.
 */
final class TypeScan {
  private static final Logger LOG = LoggerFactory.getLogger(TypeScan.class);

  private TypeScan() {}

  /**
   * Records the type of each field.
   *
   * @throws MillraceException if the documents cannot be read
   */
  static void into(SingerColumns columns, TapContext context, TapStream stream)
      throws InterruptedException {
    LOG.info("{}: reading the collection to find the type of each field", stream.id());
    TapRetries retries = context.retries();
    while (true) {
      try (Tables.Ordered read =
              context.tables().inOrder(stream.namespace(), "_id", null, true, stream.subset());
          ReadAhead<Optional<Iterable<Row>>> ahead =
              new ReadAhead<>(
                  () -> read.hasNext() ? Optional.of(read.read()) : Optional.empty(),
                  context.keepingAlive(read::keepAlive))) {
        long documents = 0;
        for (var page = ahead.next(); page.isPresent(); page = ahead.next()) {
          for (Row row : page.get()) {
            RawValue document = context.messages().delivered(stream, row.document());
            retries.reached(++documents);
            columns.note(document.bytes(), document.offset());
          }
        }
        return;
      } catch (MillraceException e) {
        retries.failed(e);
      }
    }
  }
}
