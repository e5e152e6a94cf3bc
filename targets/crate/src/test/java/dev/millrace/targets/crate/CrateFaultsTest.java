package dev.millrace.targets.crate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.Target;
import dev.millrace.targets.crate.client.Reply;
import dev.millrace.targets.crate.state.CrateRecords;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.faults.Fault;
import dev.millrace.testing.faults.FaultContractTest;
import dev.millrace.testing.faults.FaultTrigger;
import dev.millrace.testing.faults.FaultyTarget;
import dev.millrace.testing.faults.HttpFaults;
import dev.millrace.writer.storage.TableEntry;
import java.io.IOException;
import java.net.URI;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AfterEach;
import tools.jackson.databind.JsonNode;

@NeedsCrate
@GuardsData
class CrateFaultsTest extends FaultContractTest implements HttpFaults.Protocol {
  private static final Pattern TABLE =
      Pattern.compile("(?:\"\\.\"|information_schema\\.)([a-z_]+)");

  /** A run reuses an earlier one's schema with Millrace's tables, which are slow to create. */
  private final Queue<LiveCrate> idleSchemas = new ConcurrentLinkedQueue<>();

  @AfterEach
  void dropAll() {
    idleSchemas.forEach(LiveCrate::close);
  }

  /** A gateway's statuses, then codes from CrateDB's {@code HttpErrorStatus} with exceptions. */
  @Override
  protected List<String> passingErrors() {
    return List.of(
        "408",
        "429",
        "503",
        "520",
        "4000 SQLParseException",
        "4037 ClusterBlockException",
        "4040 ShardNotFoundException",
        "4045 SchemaUnknownException",
        "5000 CircuitBreakingException",
        "5000 EsRejectedExecutionException",
        "5000 UnheardOfException",
        "5002 UnavailableShardsException",
        "5005 JobKilledException",
        "5031 MasterNotDiscoveredException");
  }

  @Override
  protected List<Fault> otherFaults() {
    return List.of(
        new Fault.AnswerLost(),
        new Fault.Hangs(),
        new Fault.AnswerReplaced("503"),
        new Fault.AnswerReplaced("5000 NodeDisconnectedException"));
  }

  @Override
  public String describe(HttpFaults.Request request) {
    JsonNode body = Reply.JSON.readTree(request.body());
    String statement = body.get("stmt").asString();
    Matcher table = TABLE.matcher(statement);
    return (body.has("bulk_args") ? "bulk " : "")
        + statement.split(" ")[0]
        + (table.find() ? " " + table.group(1) : "");
  }

  /** CrateDB answers a bulk request with status 200, and an error for each row. */
  @Override
  public HttpFaults.Answer refuse(HttpFaults.Request request, String error) {
    int status = Integer.parseInt(error.substring(0, 3));
    String[] parts = error.split(" ");
    if (parts.length == 1) {
      return new HttpFaults.Answer(status, Map.of(), "{\"error\": \"try again later\"}");
    }
    String reason =
        "\"error\": {\"code\": %s, \"message\": \"%s[injected]\"}".formatted(parts[0], parts[1]);
    int rows = Reply.JSON.readTree(request.body()).path("bulk_args").size();
    List<String> results = Collections.nCopies(rows, "{\"rowcount\": -2, %s}".formatted(reason));
    return rows == 0
        ? new HttpFaults.Answer(status, Map.of(), "{%s}".formatted(reason))
        : new HttpFaults.Answer(200, Map.of(), "{\"results\": %s}".formatted(results));
  }

  @Override
  protected FaultyTarget newTarget(String name, FaultTrigger trigger) throws IOException {
    LiveCrate crate = Objects.requireNonNullElseGet(idleSchemas.poll(), LiveCrate::new);
    HttpFaults proxy = new HttpFaults(LiveCrate.node(), trigger, this);
    return new FaultyTarget() {
      @Override
      public Target target() {
        return crate.config(URI.create(proxy.url() + "/"), TableOptions.USUAL);
      }

      @Override
      public Collection<BsonDocument> documents(Namespace collection) {
        String table = crate.quoted(collection.collection());
        crate.run("REFRESH TABLE " + table);
        List<List<String>> rows = crate.query("SELECT data, data_misfit FROM " + table);
        assertThat(rows).as("rows in text form").noneMatch(row -> row.get(1) != null);
        return rows.stream().map(row -> BsonDocument.parse(row.getFirst())).toList();
      }

      @Override
      public void close() {
        proxy.close();
        dropCollections(crate);
        idleSchemas.add(crate);
      }
    };
  }

  private static void dropCollections(LiveCrate crate) {
    for (String table : crate.tables()) {
      if (table.equals(CrateRecords.COLLECTIONS)) {
        crate.run("REFRESH TABLE " + crate.quoted(table));
        crate.run("DELETE FROM " + crate.quoted(table));
      } else if (!TableEntry.isReserved(table)) {
        crate.run("DROP TABLE " + crate.quoted(table));
      }
    }
  }
}
