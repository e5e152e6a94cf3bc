package dev.millrace.targets.postgres;

import dev.millrace.lab.Lab;
import dev.millrace.model.Namespace;
import dev.millrace.settings.Secret;
import dev.millrace.sink.Sink;
import dev.millrace.sql.ColumnSetup;
import dev.millrace.sql.Reading;
import dev.millrace.sql.SqlSink;
import dev.millrace.sql.database.Database;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetParts;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.faults.FaultTrigger;
import dev.millrace.testing.faults.FaultyTarget;
import dev.millrace.testing.faults.HeldBatchContractTest;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.Collection;
import java.util.Optional;
import org.bson.BsonDocument;

/**
 * Holds a batch between two statements, while Millrace itself works on it. The connection is free
 * then, although its transaction is open. A proxy cannot cause that state, because the driver locks
 * the connection while it waits for an answer.
 */
@GuardsData
class PostgresHeldBatchTest extends HeldBatchContractTest {
  @Override
  protected int heldBatchesInBuild() {
    return 8;
  }

  @Override
  protected FaultyTarget newTarget(String name, FaultTrigger trigger) {
    PostgresSchema schema = new PostgresSchema();
    Secret url = new Secret(Lab.postgres().uri("postgres"));
    return new FaultyTarget() {
      @Override
      public Target target() {
        return new InSteps(
            new PostgresTarget(url, Optional.empty(), schema.name(), ColumnSetup.settings("{}")),
            trigger);
      }

      @Override
      public Collection<BsonDocument> documents(Namespace collection) {
        return new Reading(schema)
            .documents(collection).values().stream()
                .map(it -> BsonDocument.parse(it.toJson()))
                .toList();
      }

      @Override
      public void close() {
        schema.lose();
      }
    };
  }

  /** Makes each use of the connection by a batch a step. */
  private record InSteps(PostgresTarget real, FaultTrigger trigger) implements Target {
    @Override
    public String type() {
      return real.type();
    }

    @Override
    public TargetParts parts() {
      return real.parts();
    }

    @Override
    public Sink open(String pipeline) {
      return open(SinkContext.of(pipeline));
    }

    @Override
    public Sink open(SinkContext context) {
      PostgresDatabase database = PostgresDatabase.openForSink(real, context.pipeline());
      Database inSteps =
          around(
              Database.class,
              database,
              (method, arguments) -> {
                if (method.getName().equals("writeBatch")) {
                  arguments[2] = inSteps((Database.Work<?>) arguments[2]);
                }
              });
      return new SqlSink(inSteps, real.tables(), database.rowKey(), context);
    }

    private Database.Work<?> inSteps(Database.Work<?> batch) {
      return connection ->
          batch.on(
              around(
                  Connection.class,
                  connection,
                  (method, arguments) -> trigger.next(method.getName())));
    }
  }

  private interface BeforeCall {
    void run(Method method, Object[] arguments);
  }

  private static <T> T around(Class<T> type, Object real, BeforeCall before) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              before.run(method, arguments);
              try {
                return method.invoke(real, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }
}
