package dev.millrace.targets.iceberg;

import dev.millrace.lab.S3Server;
import dev.millrace.testing.SystemTest;
import dev.millrace.testing.faults.Fault;
import dev.millrace.testing.faults.FaultContractTest;
import dev.millrace.testing.faults.FaultTrigger;
import dev.millrace.testing.faults.FaultyTarget;
import dev.millrace.testing.faults.HttpFaults;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bson.Document;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Fails each request to S3. */
@SystemTest
class IcebergStorageFaultsTest extends FaultContractTest implements HttpFaults.Protocol {
  private static S3Server s3;
  @TempDir Path folders;

  @BeforeAll
  static void startStorage() throws IOException {
    System.setProperty("aws.disableEc2Metadata", "true");
    s3 = S3Server.start();
  }

  @AfterAll
  static void stopStorage() {
    s3.close();
  }

  @Override
  protected List<String> passingErrors() {
    return List.of(
        "400 RequestTimeout",
        "400 ExpiredToken",
        "404 NoSuchKey",
        "409 OperationAborted",
        "418 Unknown",
        "500 InternalError",
        "503 SlowDown");
  }

  @Override
  protected List<Fault> otherFaults() {
    return List.of(
        new Fault.AnswerLost(), new Fault.Hangs(), new Fault.AnswerReplaced("500 InternalError"));
  }

  @Override
  public String describe(HttpFaults.Request request) {
    String path = request.path();
    return "%s %s of %s"
        .formatted(
            request.method(),
            path.replaceFirst(".*[./]", ""),
            path.contains("millrace_state") ? "the state" : "a table");
  }

  @Override
  public HttpFaults.Answer refuse(HttpFaults.Request request, String error) {
    return new HttpFaults.Answer(
        Integer.parseInt(error.substring(0, 3)),
        Map.of(),
        "<Error><Code>%s</Code><Message>not now</Message></Error>".formatted(error.substring(4)));
  }

  @Override
  protected FaultyTarget newTarget(String name, FaultTrigger trigger) throws Exception {
    Path folder = Files.createDirectory(folders.resolve(name));
    String warehouse = S3Server.BUCKET + "/" + name;
    RestServer catalog = new RestServer(folder, warehouse, s3.icebergProperties());
    HttpFaults proxy = new HttpFaults(URI.create(s3.endpoint()), trigger, this);
    Map<String, String> properties = new HashMap<>(s3.icebergProperties());
    properties.putAll(Map.of("type", "rest", "uri", catalog.uri(), "s3.endpoint", proxy.url()));
    String place =
        "warehouse: '%s', catalog: %s".formatted(warehouse, new Document(properties).toJson());
    return new FaultyLake(new TestLake(folder, place), catalog, proxy);
  }
}
