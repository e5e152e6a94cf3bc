package dev.millrace.tap;

import dev.millrace.model.RawValue;
import java.util.List;
import java.util.function.Consumer;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/** Removes deselected fields from documents. */
final class FieldRemover {
  private FieldRemover() {}

  /** The document without the fields that are not selected, also in arrays. */
  static RawValue without(TapStream.Fields fields, RawValue document) {
    if (fields.omitted().isEmpty() && fields.only().isEmpty() && fields.excluded().isEmpty()) {
      return document;
    }
    BsonDocument left = document.toDocument();
    for (List<String> path : fields.omitted()) {
      at(path.subList(0, path.size() - 1), left, object -> object.remove(path.getLast()));
    }
    fields
        .only()
        .forEach((path, names) -> at(path, left, object -> object.keySet().retainAll(names)));
    fields.excluded().removeFrom(left);
    return RawValue.of(left);
  }

  private static void at(List<String> path, BsonValue value, Consumer<BsonDocument> edit) {
    if (value.isArray()) {
      value.asArray().forEach(element -> at(path, element, edit));
    } else if (value.isDocument() && path.isEmpty()) {
      edit.accept(value.asDocument());
    } else if (value instanceof BsonDocument object && object.containsKey(path.getFirst())) {
      at(path.subList(1, path.size()), object.get(path.getFirst()), edit);
    }
  }
}
