package dev.millrace.targets.crate;

import dev.millrace.json.BsonBytes;
import dev.millrace.json.JsonBuffer;
import dev.millrace.model.MissingField;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.targets.crate.tables.RowReader;
import dev.millrace.targets.crate.values.Column;
import dev.millrace.targets.crate.values.TableForm;
import dev.millrace.targets.crate.writing.CrateStorage;
import dev.millrace.writer.StorageView;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** Compares documents in the form that their table's columns give them. */
final class CrateTableView extends StorageView {
  private static final byte[] ID = "_id".getBytes(StandardCharsets.UTF_8);

  private final CrateTarget target;
  private final CrateStorage storage;
  private final RowReader reader;

  CrateTableView(CrateTarget target, CrateStorage storage, String pipeline) {
    super(target, storage, pipeline);
    this.target = target;
    this.storage = storage;
    this.reader = storage.reader();
  }

  @Override
  public void spell(Namespace namespace, RawValue document, JsonBuffer out) {
    JsonBuffer json = new JsonBuffer();
    super.spell(namespace, document, json);
    TableForm form =
        table(namespace)
            .flatMap(reader::form)
            .orElseGet(
                () -> new TableForm(Column.NEW, json(), target.nativeSetting().orElse(true)));
    out.raw(form.comparable(json.toByteArray()).json());
  }

  @Override
  public void rows(Namespace namespace, Collection<String> keys, Shown shown) {
    reader.lacking().clear();
    super.rows(namespace, keys, shown);
  }

  /** Returns the fields that the document's row lacked in the last call of {@link #rows}. */
  @Override
  public List<MissingField> missingValues(Namespace namespace, RawValue document) {
    byte[] bson = document.bytes();
    int at = BsonBytes.findField(bson, document.offset(), ID);
    if (at < 0) {
      return List.of();
    }
    int start = at + ID.length + 2;
    RawValue id =
        new RawValue(bson[at], bson, start, BsonBytes.skipValue(bson[at], bson, start) - start);
    return reader.lacking().getOrDefault(key(id), List.of());
  }

  @Override
  public void forgetColumns(Namespace namespace) {
    table(namespace).ifPresent(reader::forgetColumns);
    super.forgetColumns(namespace);
  }

  @Override
  public List<String> unexpectedNames(Predicate<Namespace> collections) {
    List<Namespace> own = collections().stream().filter(collections).toList();
    return CrateCheck.names(storage.client(), target.settings(), own, entries()).lines();
  }

  /** Counts the rows as of the table's last refresh. */
  @Override
  public OptionalLong count(Namespace namespace, long limit) {
    return OptionalLong.of(table(namespace).map(reader::count).orElse(0L));
  }
}
