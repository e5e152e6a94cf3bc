package dev.millrace.verify;

import dev.millrace.model.Failure;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Listing;
import dev.millrace.source.CopySource.Outcome;
import dev.millrace.table.Cell;
import dev.millrace.table.CellReader;
import dev.millrace.table.ColumnRules;
import dev.millrace.table.FieldRules;
import dev.millrace.table.Item;
import java.util.List;
import java.util.function.Consumer;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;

/**
 * Reads a field's values, with their types, from all documents of a collection, as the pipeline
 * delivers them: a number that is hashed is text.
 */
public final class FieldTypes {
  private final CopySource source;
  private final Listing listing;
  private final CellReader cells = new CellReader(ColumnRules.USUAL);

  /** The caller closes the source. */
  public FieldTypes(CopySource source) {
    this.source = source;
    this.listing = source.list(source.now());
  }

  /** The pipeline's collections, by name. */
  public List<Namespace> collections() {
    return listing.collections().keySet().stream().sorted().toList();
  }

  /**
   * Reads the whole collection, and passes on each value except null.
   *
   * @param field its path, as in {@link FieldRules}
   */
  public void read(Namespace namespace, String field, Consumer<Cell> values) {
    if (!(listing.collections().get(namespace) instanceof Entry.Copyable collection)) {
      return;
    }
    List<String> steps = FieldRules.steps(field);
    SourcePages pages = new SourcePages(source, namespace, collection.uuid(), listing.time());
    while (pages.hasNext()) {
      switch (pages.next()) {
        case Outcome.Rows page ->
            page.rows()
                .forEach(row -> visit(parsed(row.document()), steps, value -> add(value, values)));
        case Outcome.Gone gone ->
            throw Failure.fatal(
                "MR-VERIFY-REFUSED",
                "%s was dropped or renamed while Millrace read it: run the command again"
                    .formatted(namespace));
        case Outcome.Refused refused -> throw Failure.fatal("MR-VERIFY-REFUSED", refused.reason());
        case Outcome.NotAtThatTime behind -> throw Lookup.sourceIsBehind();
      }
    }
  }

  private static BsonDocument parsed(RawValue document) {
    return new RawBsonDocument(document.bytes(), document.offset(), document.length());
  }

  /** A path leads through arrays, as that of a child table's column does. */
  private static void visit(BsonValue value, List<String> steps, Consumer<BsonValue> found) {
    if (steps.isEmpty()) {
      found.accept(value);
    } else if (value instanceof BsonDocument object) {
      BsonValue inner = object.get(steps.getFirst());
      if (inner != null) {
        visit(inner, steps.subList(1, steps.size()), found);
      }
    } else if (value instanceof BsonArray array) {
      for (BsonValue element : array) {
        visit(element.isDocument() ? element : new BsonDocument(Item.VALUE, element), steps, found);
      }
    }
  }

  private void add(BsonValue value, Consumer<Cell> values) {
    RawValue alone = RawValue.of(new BsonDocument(Item.VALUE, value));
    cells.read(Namespace.NONE, alone.bytes(), alone.offset()).cells().forEach(values);
  }
}
