package dev.millrace.source.mongo.stream;

import com.mongodb.client.MongoClient;
import com.mongodb.client.model.Filters;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Namespace;
import dev.millrace.source.FullDocument;
import dev.millrace.source.internal.exact.DocumentTimes;
import dev.millrace.source.mongo.connection.ConcurrentRequests;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.connection.MongoRefusals;
import dev.millrace.source.mongo.connection.ServerFacts;
import dev.millrace.source.mongo.lookup.DocumentLookup;
import dev.millrace.source.mongo.options.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the engine choose and learn the times of a replica set's lookups.
 *
 * @param useImages makes the stream ask for post-images
 */
record LookupTimes(MongoSource.Context context, DocumentLookup lookup, Runnable useImages)
    implements DocumentTimes {
  @Override
  public void begin(long newest) {
    if (newest == ClusterTime.NONE) {
      skipToPresent();
    } else if (ClusterTime.isAfter(newest, context.facts().now().getValue())) {
      // A source that was restored may not have reached that time, and would reject each read.
      long present = present();
      lookup.readPastFrom(ClusterTime.isAfter(newest, present) ? present : newest);
    } else {
      lookup.readPastFrom(newest);
    }
    // Asking for post-images is work for the server at each update, so do it only if some exist.
    if (context.options().fullDocument() == FullDocument.LOOKUP
        && MongoFailures.translating(
            "looking for collections with post-images", this::anyStoresImages)) {
      useImages.run();
    }
  }

  @Override
  public void skipToPresent() {
    lookup.readPastFrom(present());
  }

  @Override
  public long newest() {
    return lookup.newest();
  }

  @Override
  public boolean isNewestNear() {
    return lookup.isNewestNear();
  }

  private long present() {
    return MongoFailures.translating(
            "reading the cluster time", () -> ServerFacts.newest(context.client()))
        .getValue();
  }

  private boolean anyStoresImages() {
    MongoClient client = context.client();
    Scope scope = context.options().scope();
    String only = scope.database();
    List<String> databases =
        only != null
            ? List.of(only)
            : names("listDatabases", () -> client.listDatabaseNames().into(new ArrayList<>()))
                .stream()
                .filter(scope::includesDatabase)
                .toList();
    return new ConcurrentRequests(client, context.options().uri())
        .map(databases, this::anyStoresImagesIn)
        .contains(true);
  }

  private boolean anyStoresImagesIn(String database) {
    List<String> withImages =
        names(
            "listCollections",
            () ->
                context
                    .client()
                    .getDatabase(database)
                    .listCollections()
                    .filter(Filters.eq("options.changeStreamPreAndPostImages.enabled", true))
                    .map(info -> info.getString("name"))
                    .into(new ArrayList<>()));
    return withImages.stream()
        .anyMatch(name -> context.options().scope().includes(new Namespace(database, name)));
  }

  private static List<String> names(String command, Supplier<@Nullable List<String>> list) {
    return MongoRefusals.<List<String>>preferred(
            command, "updates are looked up even if they have post-images", list)
        .orElse(List.of());
  }
}
