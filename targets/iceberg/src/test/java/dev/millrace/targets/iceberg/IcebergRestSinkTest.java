package dev.millrace.targets.iceberg;

import dev.millrace.sink.Sink;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** The same contract with a REST catalog, position deletes, partitions and soft deletes. */
class IcebergRestSinkTest extends IcebergSinkTest {
  private RestServer rest;

  @BeforeEach
  @Override
  void create() throws Exception {
    rest = TestLake.restServer(folder);
    lake = new TestLake(folder, rest);
  }

  @AfterEach
  @Override
  void close() throws IOException {
    lake.close();
    rest.close();
  }

  @Override
  protected Sink openSink() {
    return lake.open(
        "json: relaxed, format_version: 2, soft_deletes: true, layout: {'*': {partition_by: ['bucket(2, id)']}}",
        context(TestLake.PIPELINE));
  }

  @Override
  protected Set<Trait> lacks() {
    return Set.of(Trait.TAKES_PATCHES, Trait.GUARDS_VERSIONS);
  }

  @Override
  protected int largeMebibytes() {
    return 2;
  }

  @Override
  protected void whileStalled(ThrowingCallable body) throws Throwable {
    CompletableFuture<RestServer.Fate> released = new CompletableFuture<>();
    rest.onRequest(request -> released.join());
    try {
      body.call();
    } finally {
      released.complete(RestServer.Fate.FORBIDDEN);
    }
  }
}
