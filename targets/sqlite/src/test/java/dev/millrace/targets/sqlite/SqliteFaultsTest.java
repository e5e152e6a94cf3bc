package dev.millrace.targets.sqlite;

import dev.millrace.json.CanonicalKey;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.sql.ColumnSetup;
import dev.millrace.sql.Reading;
import dev.millrace.sql.SqlCheckpointStore;
import dev.millrace.sql.SqlSink;
import dev.millrace.sql.database.Database;
import dev.millrace.sql.database.Dialect;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetParts;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.faults.Fault;
import dev.millrace.testing.faults.FaultContractTest;
import dev.millrace.testing.faults.FaultTrigger;
import dev.millrace.testing.faults.FaultyTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.bson.BsonDocument;
import org.junit.jupiter.api.io.TempDir;

@GuardsData
class SqliteFaultsTest extends FaultContractTest {
  @TempDir Path folder;

  @Override
  protected List<String> passingErrors() {
    return List.of(
        "BUSY", "LOCKED", "NOMEM", "INTERRUPT", "IOERR", "FULL", "PROTOCOL", "SCHEMA", "ERROR");
  }

  /** A file has no connection to lose, and no program can end the wait for a disk. */
  @Override
  protected List<Fault> otherFaults() {
    return List.of(new Fault.AnswerReplaced("IOERR_FSYNC"));
  }

  /** A file always counts as making progress, so the watchdog ends no wait for it. */
  @Override
  protected Set<Ending> endings() {
    return EnumSet.complementOf(EnumSet.of(Ending.WATCHDOG));
  }

  @Override
  protected FaultyTarget newTarget(String name, FaultTrigger trigger) throws IOException {
    SqliteFolder place = new SqliteFolder(Files.createDirectory(folder.resolve(name)));
    return new FaultyTarget() {
      @Override
      public boolean mergesRenamedRows() {
        return true;
      }

      @Override
      public Target target() {
        return new FaultyFile(place, new JdbcFaults(trigger));
      }

      @Override
      public Collection<BsonDocument> documents(Namespace collection) {
        return new Reading(place).documents(collection).values();
      }

      @Override
      public void close() {}
    };
  }

  private record FaultyFile(SqliteFolder place, JdbcFaults faults)
      implements Target, SqlCheckpointStore.Place {
    @Override
    public String type() {
      return SqliteType.NAME;
    }

    @Override
    public Database open() {
      return SqliteFile.open(place.file(), faults::around);
    }

    @Override
    public Sink open(String pipeline) {
      return open(SinkContext.of(pipeline));
    }

    @Override
    public Sink open(SinkContext context) {
      return new SqlSink(open(), ColumnSetup.settings("{}"), CanonicalKey::of, context);
    }

    @Override
    public TargetParts parts() {
      return TargetParts.NONE
          .withPositions(pipeline -> new SqlCheckpointStore(this, pipeline))
          .withDeadLetters(place::letters);
    }

    @Override
    public Dialect dialect() {
      return place.dialect();
    }

    @Override
    public boolean exists() {
      return place.exists();
    }

    @Override
    public MillraceException closed() {
      return SqliteFile.closed(place.file(), null);
    }
  }
}
