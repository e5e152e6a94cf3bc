package dev.millrace.tap;

import dev.millrace.internal.log.Warning;
import dev.millrace.model.MillraceException;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource.Row;
import dev.millrace.source.internal.PagedReads;
import dev.millrace.tap.read.Tables;
import dev.millrace.tap.singer.SingerColumns;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads a collection once before a target gets its first schema. Most targets cannot change a
 * column, or lose what it holds, so its type must have room for all values from the beginning.
 */
final class TypeScan {
  private static final Logger LOG = LoggerFactory.getLogger(TypeScan.class);

  private static final int SAMPLE_DOCUMENTS = 100_000;
  private static final long SAMPLE_BYTES = 16L << 20;
  private static final int FIELDS_SHOWN = 20;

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
      try (Tables.Ordered read = open(context, stream);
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

  /** The order of the documents decides that of the columns. Only an index makes it cheap. */
  private static Tables.Ordered open(TapContext context, TapStream stream) {
    return hasIndexOfIds(context, stream)
        ? context.tables().inOrder(stream.namespace(), "_id", null, true, stream.subset())
        : context.tables().inAnyOrder(stream.namespace(), stream.subset());
  }

  private static boolean hasIndexOfIds(TapContext context, TapStream stream) {
    return context.pages().kindOf(stream.namespace()) instanceof PagedReads.Paged;
  }

  /**
   * Finds in the first documents the fields that the catalog's schema lacks. Otherwise the rows
   * before a field's first fraction would get no value in its column.
   */
  static FoundFields sample(TapContext context, TapStream stream) throws InterruptedException {
    FoundFields found = new FoundFields(stream, JsonMapper.shared().missingNode());
    context.retries().answer(() -> readSample(context, stream, found));
    boolean keepsRows =
        stream.method() != TapStream.Method.FULL_TABLE
            && context.state().version(stream).isPresent();
    if (keepsRows && !found.kinds().isEmpty()) {
      Warning.of(
              "MR-TAP-FIELDS",
              "{stream}: rows that were loaded earlier can have missing or outdated values in these fields, because the catalog's schema lacks them, and earlier runs have not recorded them: {field}",
              stream.id(),
              String.join(", ", found.kinds().keySet().stream().limit(FIELDS_SHOWN).toList()))
          .advice(
              "If you use columns of such fields, declare them in the catalog, and run a full refresh once")
          .about(stream.namespace())
          .log(TypeScan.class);
    }
    return found;
  }

  /** Returns the number of documents. A view gets no sample, which would compute it twice. */
  private static long readSample(TapContext context, TapStream stream, FoundFields found) {
    if (context.pages().kindOf(stream.namespace()) == PagedReads.Unpaged.VIEW) {
      return 0;
    }
    long documents = 0;
    long bytes = 0;
    try (Tables.Ordered read = context.tables().inAnyOrder(stream.namespace(), stream.subset())) {
      while (read.hasNext() && documents < SAMPLE_DOCUMENTS && bytes < SAMPLE_BYTES) {
        for (Row row : read.read()) {
          found.addSample(FieldRemover.without(stream.fields(), row.document()));
          documents++;
          bytes += row.document().length();
        }
      }
    }
    return documents;
  }
}
