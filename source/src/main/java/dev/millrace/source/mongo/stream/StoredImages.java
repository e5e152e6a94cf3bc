package dev.millrace.source.mongo.stream;

import com.mongodb.client.MongoClient;
import com.mongodb.client.model.Filters;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import dev.millrace.source.mongo.connection.ConcurrentRequests;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.lookup.PositionCollections;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.source.mongo.protocol.CollectionEvent;
import dev.millrace.source.mongo.protocol.EventFields;
import dev.millrace.source.mongo.protocol.RawReply;
import dev.millrace.source.mongo.protocol.ReplyOffsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether collections of a pipeline store post-images. Asking for post-images doubles the
 * server's work for each update event (measured on 8.0), so a stream asks only if some exist.
 *
 * @param assumed the answer if the server does not list its collections
 */
record StoredImages(MongoSource.Context context, boolean assumed) {

  /** Whether a collection stores them at present. */
  boolean exist() {
    MongoClient client = context.client();
    Scope scope = context.options().scope();
    String only = scope.database();
    if (only != null) {
      return existIn(only);
    }
    return names("listDatabases", () -> client.listDatabaseNames().into(new ArrayList<>()))
        .map(all -> all.stream().filter(scope::includesDatabase).toList())
        .map(it ->
            new ConcurrentRequests(client, context.options().uri())
                .map(it, this::existIn)
                .contains(true))
        .orElse(assumed);
  }

  /** Whether an event of this reply enables them, or renames a collection that has them. */
  boolean beginIn(RawReply reply) {
    Scope scope = context.options().scope();
    Set<String> withRenames = new HashSet<>();
    for (ReplyOffsets at = new ReplyOffsets(reply); at.hasNext(); ) {
      EventFields fields = new EventFields(reply.bytes, at.next());
      Operation operation = fields.operation();
      if (fields.splitAt != 0 || (operation != null && operation.isOnDocument())) {
        continue;
      }
      CollectionEvent event = CollectionEvent.of(fields);
      if (enablesImages(event) && scope.includes(event.namespace())) {
        return true;
      }
      Namespace renamedTo = event.renamedTo();
      if (renamedTo != null && scope.includes(renamedTo)) {
        withRenames.add(renamedTo.database());
      }
    }
    return withRenames.stream().anyMatch(this::existIn);
  }

  /** Events of {@code create} and {@code collMod} have the options of their command. */
  private static boolean enablesImages(CollectionEvent event) {
    return PositionCollections.storesImages(new BsonDocument("options", event.description()));
  }

  private boolean existIn(String database) {
    Scope scope = context.options().scope();
    return names(
            "listCollections",
            () ->
                context
                    .client()
                    .getDatabase(database)
                    .listCollections()
                    .filter(Filters.eq("options.changeStreamPreAndPostImages.enabled", true))
                    .map(info -> info.getString("name"))
                    .into(new ArrayList<>()))
        .map(all -> all.stream().anyMatch(name -> scope.includes(new Namespace(database, name))))
        .orElse(assumed);
  }

  private Optional<List<String>> names(String command, Supplier<@Nullable List<String>> list) {
    return MongoRefusals.<List<String>>preferred(
        command,
        assumed
            ? "MongoDB looks for a post-image of each update, which is slower"
            : "updates are looked up even if they have post-images",
        list);
  }
}
