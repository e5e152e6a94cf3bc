package dev.millrace.source.mongo.protocol;

import dev.millrace.model.Namespace;
import java.util.UUID;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * An event that gives a name to a collection or takes it away, or gives the collection a new UUID.
 *
 * @param type the server's {@code operationType}
 * @param uuid null for a view or a time series
 * @param description the server's {@code operationDescription}; empty if it has none
 */
public record CollectionEvent(
    String type,
    long time,
    Namespace namespace,
    @Nullable UUID uuid,
    @Nullable Namespace renamedTo,
    BsonDocument description) {
  public static final String CREATE = "create";
  public static final String DROP = "drop";
  public static final String RENAME = "rename";

  /** The event of {@code collMod}. */
  public static final String MODIFY = "modify";

  /** MongoDB also reports {@code moveCollection} and {@code unshardCollection} with this type. */
  public static final String RESHARD = "reshardCollection";

  public static CollectionEvent of(EventFields fields) {
    BsonDocument event = fields.raw.toDocument();
    return new CollectionEvent(
        event.getString("operationType").getValue(),
        fields.clusterTime(),
        fields.namespace(fields.nsAt),
        fields.collection(),
        fields.toAt == 0 ? null : fields.namespace(fields.toAt),
        event.getDocument("operationDescription", new BsonDocument()));
  }

  /** Whether this event creates a collection with this name, or renames one to it. */
  public boolean assignsName(Namespace name) {
    return name.equals(type.equals(CREATE) ? namespace : renamedTo);
  }
}
