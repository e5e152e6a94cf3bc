package dev.millrace.targets.iceberg;

import dev.millrace.targets.iceberg.table.TableLabel;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.faults.Fault;
import dev.millrace.testing.faults.FaultContractTest;
import dev.millrace.testing.faults.FaultTrigger;
import dev.millrace.testing.faults.FaultyTarget;
import dev.millrace.testing.faults.HttpFaults;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;

/** Fails each request to a REST catalog. */
@GuardsData
class IcebergFaultsTest extends FaultContractTest implements HttpFaults.Protocol {
  @TempDir Path folders;

  @Override
  protected List<String> passingErrors() {
    return List.of(
        "throttled", "no route", "400", "401", "403", "419", "429", "500", "502", "503", "504");
  }

  @Override
  protected List<Fault> otherFaults() {
    return List.of(
        new Fault.AnswerLost(),
        new Fault.Hangs(),
        new Fault.AnswerReplaced("500"),
        new Fault.AnswerReplaced("503"),
        new Fault.AnswerReplaced("504"));
  }

  @Override
  protected List<String> regressions() {
    return List.of(
        "ARCHIVE, Refused[error=throttled] at request 2, commit rows to orders",
        "MIRROR, AnswerReplaced[error=503] at request 1, commit rows to orders");
  }

  @Override
  public String describe(HttpFaults.Request request) {
    String subject =
        request.path().replaceFirst(".*/", "").replaceFirst("(millrace_[a-z]+).*", "$1");
    return (request.body().contains(TableLabel.CHECKSUM.key())
            ? "commit rows to"
            : request.method())
        + " "
        + subject;
  }

  @Override
  public HttpFaults.Answer refuse(HttpFaults.Request request, String error) {
    return switch (error) {
      // As AWS Glue sends it.
      case "throttled" -> new HttpFaults.Answer(400, Map.of(), "{\"message\": \"Rate exceeded\"}");
      case "no route" -> new HttpFaults.Answer(404, Map.of(), "the gateway has no such page");
      default ->
          new HttpFaults.Answer(
              Integer.parseInt(error),
              Map.of("Retry-After", List.of("1")),
              "{\"error\": {\"code\": %s, \"type\": \"Trouble\", \"message\": \"not now\"}}"
                  .formatted(error));
    };
  }

  @Override
  protected FaultyTarget newTarget(String name, FaultTrigger trigger) throws Exception {
    Path folder = Files.createDirectory(folders.resolve(name));
    RestServer catalog = TestLake.restServer(folder);
    HttpFaults proxy = new HttpFaults(URI.create(catalog.uri()), trigger, this);
    String place =
        "warehouse: '%s', catalog: {type: rest, uri: '%s'}"
            .formatted(folder.resolve("lake"), proxy.url());
    return new FaultyLake(new TestLake(folder, place), catalog, proxy);
  }
}
