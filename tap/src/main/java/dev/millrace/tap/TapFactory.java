package dev.millrace.tap;

import com.mongodb.MongoException;
import com.mongodb.MongoTimeoutException;
import com.mongodb.client.MongoClient;
import dev.millrace.model.Operation;
import dev.millrace.settings.Secret;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.Subset;
import dev.millrace.source.internal.PagedReads;
import dev.millrace.source.mongo.MongoSourceOpener;
import dev.millrace.source.mongo.connection.MongoClients;
import dev.millrace.source.mongo.connection.MongoFailures;
import dev.millrace.source.mongo.options.MongoSourceOptions;
import dev.millrace.source.mongo.options.Scope;
import dev.millrace.tap.read.MongoTables;
import dev.millrace.tap.read.Tables;
import java.io.OutputStream;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates a tap that reads from MongoDB. */
public final class TapFactory {
  /** Events per reply. Two replies are in memory at a time, and larger ones are no faster. */
  private static final int EVENTS = 4_000;

  private static final int CONNECTIONS = 6;

  private static final Logger LOG = LoggerFactory.getLogger(TapFactory.class);

  private TapFactory() {}

  /**
   * Returns the config with a direct connection, if only its one host answers and the primary does
   * not. tap-mongodb always connects directly, so its users often have a tunnel to one member.
   */
  public static TapConfig reachable(TapConfig config) {
    Secret direct = config.directUri().orElse(null);
    if (direct == null || knowsPrimary(config.uri()) || !knowsPrimary(direct)) {
      return config;
    }
    LOG.info(
        "the tap reads from the host in the config, because it cannot reach the primary of the replica set");
    return config.connectingTo(direct);
  }

  /** A member that knows no primary may be cut off, and its data may be old. */
  private static boolean knowsPrimary(Secret uri) {
    try (MongoClient client =
        MongoFailures.opened("the source", () -> MongoClients.connect(uri.reveal()))) {
      // Unlike hello, every version has this command.
      return client
          .getDatabase("admin")
          .runCommand(new BsonDocument("isMaster", new BsonInt32(1)))
          .containsKey("primary");
    } catch (MongoException e) {
      // The run reports any other error, such as a wrong password.
      return !(e instanceof MongoTimeoutException);
    }
  }

  /** Connects to the source. The caller closes the result after the run. */
  public static Tables tables(TapConfig config) {
    return MongoFailures.opened(
        "the source", () -> new MongoTables(config.uri().reveal(), config.secondaries()));
  }

  /** Creates the tap without starting it. */
  public static Tap tap(
      TapConfig config,
      Tables tables,
      TapState state,
      List<TapStream> streams,
      OutputStream out,
      Tap.SessionPolicy sessionPolicy) {
    if (config.namesDifferInTapMongodb()) {
      streams.forEach(state::assumeNameWithoutDatabase);
    }
    SourceFactory sources =
        (database, names, subset) ->
            new MongoSourceOpener(options(config, new Scope(database, names, Set.of()), subset));
    PagedReads pages =
        new MongoSourceOpener(options(config, new Scope(null, List.of(), Set.of()), Subset.ALL))
            .paging();
    return new Tap(
        tables,
        pages,
        sources,
        state,
        streams,
        config.describing(),
        out,
        sessionPolicy,
        InstantSource.system());
  }

  /**
   * A change stream would look up the documents of up to 64 collections at once. In a short run,
   * the login for each of those connections costs more than it saves.
   */
  private static String withSmallPool(String uri) {
    if (uri.toLowerCase(Locale.ROOT).contains("poolsize=")) {
      return uri;
    }
    boolean hasPath = uri.indexOf('/', uri.indexOf("://") + "://".length()) >= 0;
    return uri + (uri.contains("?") ? "&" : hasPath ? "?" : "/?") + "maxPoolSize=" + CONNECTIONS;
  }

  private static MongoSourceOptions options(TapConfig config, Scope scope, Subset subset) {
    return new MongoSourceOptions(
            withSmallPool(config.uri().reveal()),
            scope,
            subset,
            EnumSet.allOf(Operation.class),
            FullDocument.LOOKUP,
            PreImage.OFF,
            EVENTS)
        .with(config.secondaries());
  }
}
