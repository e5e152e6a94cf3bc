package dev.millrace.tap;

import dev.millrace.model.Operation;
import dev.millrace.source.FullDocument;
import dev.millrace.source.PreImage;
import dev.millrace.source.Tables;
import dev.millrace.source.mongo.MongoSourceOpener;
import dev.millrace.source.mongo.MongoSourceOptions;
import dev.millrace.source.mongo.MongoTables;
import dev.millrace.source.mongo.Scope;
import dev.millrace.source.mongo.internal.connection.MongoFailures;
import java.io.OutputStream;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Creates a tap that reads from MongoDB. */
public final class TapFactory {
  /** Events per reply. Two replies are in memory at a time, and larger ones are no faster. */
  private static final int EVENTS = 4_000;

  private TapFactory() {}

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
    SourceFactory sources =
        (database, names, subset) ->
            new MongoSourceOpener(
                new MongoSourceOptions(
                        config.uri().reveal(),
                        new Scope(database, names, Set.of()),
                        subset,
                        EnumSet.allOf(Operation.class),
                        FullDocument.LOOKUP,
                        PreImage.OFF,
                        EVENTS)
                    .with(config.secondaries()));
    return new Tap(tables, sources, state, streams, out, sessionPolicy, InstantSource.system());
  }
}
