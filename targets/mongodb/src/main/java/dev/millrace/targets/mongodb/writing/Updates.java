package dev.millrace.targets.mongodb.writing;

import dev.millrace.model.Change;
import dev.millrace.model.ExactBson;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.RawBsonDocument;

/**
 * Converts the {@code updateDescription} of a change event into MongoDB updates. A number in a path
 * can be an array index or a field name. Source and target read it alike, because they have the
 * same document.
 */
final class Updates {
  private static final BsonString UNSET_OPERAND = new BsonString("");

  private Updates() {}

  /**
   * Returns the updates in the order to apply them: arrays are truncated before fields are set.
   *
   * @throws MillraceException {@code MR-MONGODB-PATH} if a field name contains a dot or begins with
   *     a dollar sign, so that no update can name it. Only MongoDB 6.1 and newer report this
   */
  static List<RawBsonDocument> of(Change.Patch patch) {
    BsonDocument description =
        ExactBson.document(patch.event().raw())
            .getDocument("updateDescription", new BsonDocument());
    description
        .getDocument("disambiguatedPaths", new BsonDocument())
        .forEach((path, names) -> requirePlainNames(patch, path, names.asArray()));
    List<RawBsonDocument> updates = new ArrayList<>();
    for (BsonValue each : description.getArray("truncatedArrays", new BsonArray())) {
      BsonDocument cut = each.asDocument();
      BsonDocument slice =
          new BsonDocument("$each", new BsonArray()).append("$slice", cut.get("newSize"));
      updates.add(raw("$push", new BsonDocument(cut.getString("field").getValue(), slice)));
    }
    BsonDocument set = description.getDocument("updatedFields", new BsonDocument());
    BsonDocument unset = new BsonDocument();
    description
        .getArray("removedFields", new BsonArray())
        .forEach(name -> unset.append(name.asString().getValue(), UNSET_OPERAND));
    if (!unset.isEmpty()) {
      updates.add(raw("$unset", unset));
    }
    if (!set.isEmpty()) {
      updates.add(raw("$set", set));
    }
    return updates;
  }

  private static RawBsonDocument raw(String operator, BsonDocument fields) {
    return ExactBson.encode(new BsonDocument(operator, fields));
  }

  private static void requirePlainNames(Change.Patch patch, String path, BsonArray names) {
    for (BsonValue name : names) {
      if (name.isString() && name.asString().getValue().matches(".*\\..*|\\$.*")) {
        throw Failure.fatal(
            "MR-MONGODB-PATH",
            "an update in %s changed field %s, whose name contains a dot or starts with a dollar sign, so Millrace cannot repeat the update. Set `full_document: lookup`"
                .formatted(patch.namespace(), path));
      }
    }
  }
}
