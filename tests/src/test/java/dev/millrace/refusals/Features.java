package dev.millrace.refusals;

import java.util.Set;
import java.util.TreeSet;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonString;
import org.bson.BsonValue;

/** Names what a server could refuse in a request: its command, options and stages. */
final class Features {
  /**
   * A timer sends this request, so any slow trial has it. A feature is refused only where it first
   * appears, so under one name it would hide the {@code $collStats} that replaces {@code dataSize}.
   */
  static final String OPLOG_SIZE = "$collStats of the oplog";

  /** The driver adds these fields to every command. */
  private static final Set<String> OF_DRIVER =
      Set.of("$db", "$clusterTime", "$readPreference", "lsid");

  /** Without these fields a command has no meaning, so they count as the command itself. */
  private static final Set<String> OPERANDS =
      Set.of(
          "pipeline",
          "cursor",
          "cursors",
          "collection",
          "filter",
          "query",
          "update",
          "updates",
          "deletes",
          "documents",
          "indexes",
          "ops",
          "nsInfo",
          "autocommit");

  /** The driver cannot connect without these. */
  private static final Set<String> HANDSHAKE = Set.of("hello", "isMaster", "ismaster");

  private Features() {}

  /** For example {@code find}, {@code find.hint}, {@code $sample} and {@code local.oplog.rs}. */
  static Set<String> of(BsonDocument request) {
    Set<String> features = new TreeSet<>();
    String command = request.getFirstKey();
    if (HANDSHAKE.contains(command)) {
      return features;
    }
    request.keySet().stream()
        .filter(field ->
            field.equals(command) || !(OF_DRIVER.contains(field) || OPERANDS.contains(field)))
        .forEach(field -> features.add(field.equals(command) ? command : command + "." + field));
    if (request.get("readConcern") instanceof BsonDocument concern
        && concern.get("level") instanceof BsonString level) {
      features.add("readConcern." + level.getValue());
    }
    for (BsonValue stage : request.getArray("pipeline", new BsonArray())) {
      features.add(nameOfStage(stage.asDocument(), request));
      if (stage.asDocument().get("$changeStream") instanceof BsonDocument options) {
        options.keySet().forEach(option -> features.add("$changeStream." + option));
      }
    }
    String database = request.getString("$db").getValue();
    if (Set.of("local", "config").contains(database)
        && request.get(command) instanceof BsonString collection) {
      features.add(database + "." + collection.getValue());
    }
    return features;
  }

  private static String nameOfStage(BsonDocument stage, BsonDocument request) {
    boolean isOnOplog = new BsonString("oplog.rs").equals(request.get("aggregate"));
    return isOnOplog && stage.containsKey("$collStats") ? OPLOG_SIZE : stage.getFirstKey();
  }
}
