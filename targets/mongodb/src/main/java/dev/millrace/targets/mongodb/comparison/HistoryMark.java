package dev.millrace.targets.mongodb.comparison;

import dev.millrace.model.Namespace;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonString;

/**
 * Identifies a collection of the source or the target at one cluster time, so that a later
 * comparison can read the changes since then.
 *
 * @param uuid empty if the collection does not exist
 * @param time a cluster time
 */
public record HistoryMark(Namespace name, String uuid, long time, Servers servers) {
  /**
   * Identifies the server processes, to detect changes that the change stream does not show. A
   * restored backup has the original UUIDs, and a change stream accepts any cluster time. But a
   * restore, or a write without an oplog, requires a new process, whose id every user may read.
   *
   * @param layout the version of the replica set's configuration, or the list of shards. A forced
   *     reconfiguration can lose writes, and the oplog of a removed shard is lost
   * @param serving the process ids of the primary, or of the routers
   * @param known the process ids of all known servers
   */
  public record Servers(String layout, List<String> serving, List<String> known) {}

  /**
   * Returns why the change stream may not show all that has happened since an earlier mark.
   *
   * @param side "the source" or "the target"
   */
  public Optional<String> gapSince(HistoryMark earlier, String side) {
    if (!name.equals(earlier.name)) {
      return Optional.of("`sink.namespaces` has changed");
    }
    if (Collections.disjoint(servers.serving(), earlier.servers.known())) {
      return Optional.of(side + " was restarted or restored, or is another server");
    }
    if (!servers.layout().equals(earlier.servers.layout())) {
      return Optional.of("the members or shards of %s have changed".formatted(side));
    }
    return uuid.isEmpty() || !uuid.equals(earlier.uuid)
        ? Optional.of(replaced(side))
        : Optional.empty();
  }

  public static String replaced(String side) {
    return "the collection was created, dropped, renamed or replaced in " + side;
  }

  BsonDocument toDocument() {
    return new BsonDocument("name", new BsonString(name.toString()))
        .append("uuid", new BsonString(uuid))
        .append("time", new BsonInt64(time))
        .append("layout", new BsonString(servers.layout()))
        .append("serving", array(servers.serving()))
        .append("known", array(servers.known()));
  }

  /**
   * @throws org.bson.BsonInvalidOperationException if the document is damaged
   */
  static HistoryMark of(BsonDocument stored) {
    return new HistoryMark(
        Namespace.parse(stored.getString("name").getValue()),
        stored.getString("uuid").getValue(),
        stored.getInt64("time").getValue(),
        new Servers(
            stored.getString("layout").getValue(),
            texts(stored.getArray("serving")),
            texts(stored.getArray("known"))));
  }

  private static BsonArray array(List<String> texts) {
    return new BsonArray(texts.stream().map(BsonString::new).toList());
  }

  private static List<String> texts(BsonArray array) {
    return array.stream().map(it -> it.asString().getValue()).toList();
  }
}
