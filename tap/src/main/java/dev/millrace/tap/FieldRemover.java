package dev.millrace.tap;

import dev.millrace.model.RawValue;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonValue;

/** Takes fields out of documents. */
final class FieldRemover {
  private FieldRemover() {}

  /** The document without the fields at these paths, also in arrays. */
  static RawValue without(List<List<String>> paths, RawValue document) {
    if (paths.isEmpty()) {
      return document;
    }
    BsonDocument left = document.toDocument();
    paths.forEach(path -> remove(path, left));
    return RawValue.of(left);
  }

  private static void remove(List<String> path, BsonValue from) {
    if (from.isArray()) {
      from.asArray().forEach(element -> remove(path, element));
    } else if (from.isDocument() && path.size() == 1) {
      from.asDocument().remove(path.getFirst());
    } else if (from.isDocument()) {
      BsonValue inner = from.asDocument().get(path.getFirst());
      if (inner != null) {
        remove(path.subList(1, path.size()), inner);
      }
    }
  }
}
