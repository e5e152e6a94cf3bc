package dev.millrace.verify;

import dev.millrace.internal.log.Phrase;
import dev.millrace.internal.log.Remark;
import dev.millrace.model.MissingField;
import dev.millrace.model.MissingField.Cause;
import dev.millrace.model.Namespace;
import dev.millrace.table.ColumnAdvice;
import dev.millrace.table.MissingValues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Presents the values that columns lack, in the same way for every command and for the API.
 *
 * @param counts as {@link dev.millrace.table.MissingValues#counts} returns them
 */
public record MissingValueReport(Map<Namespace, Map<MissingField, Long>> counts) {
  /** One field, as the API and {@code verify --json} show it. */
  public record Entry(String collection, String field, long count, String message) {}

  /** One remark for each field. */
  public List<Remark> remarks() {
    return fields().map(Field::remark).toList();
  }

  public List<Entry> entries() {
    return fields()
        .map(it ->
            new Entry(it.collection().toString(), it.path(), it.count(), it.remark().toString()))
        .toList();
  }

  public Stream<Field> fields() {
    List<Field> all = new ArrayList<>();
    counts.forEach((name, byCause) ->
        MissingValues.byField(byCause)
            .forEach(
                (path, count) -> all.add(new Field(name, path, firstCause(path, byCause), count))));
    return all.stream();
  }

  private static Cause firstCause(String path, Map<MissingField, Long> byCause) {
    return Stream.of(Cause.values())
        .filter(it -> byCause.containsKey(it.in(path)))
        .findFirst()
        .orElseThrow();
  }

  /** One field, with the first of its causes. */
  public record Field(Namespace collection, String path, Cause cause, long count) {
    Remark remark() {

      return new Remark(
          Phrase.of(
              pattern(),
              collection,
              MissingValues.inSentence(path),
              Phrase.counted(count, "value")),
          ColumnAdvice.phrase(collection, cause.in(path)));
    }

    private String pattern() {
      if (cause == Cause.ROUNDED) {
        return "{collection}: the column of field {field} has rounded {}";
      }
      return cause.isOfIndex()
          ? "{collection}: searches in field {field} miss {} that the mapping cannot hold exactly"
          : "{collection}: the column of field {field} lacks {}, stored there as NULL or as text";
    }
  }
}
