package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.millrace.model.CopyState;
import dev.millrace.sink.internal.Diagnosis;
import dev.millrace.sink.internal.Escalation;
import dev.millrace.targets.iceberg.RestServer.Fate;
import dev.millrace.targets.iceberg.catalog.AnswerLimit;
import dev.millrace.targets.iceberg.catalog.IcebergFailures;
import dev.millrace.targets.iceberg.storage.CheckedFileIO;
import dev.millrace.testing.GuardsData;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.SeekableInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Errors that last longer than one request, and waits. */
@GuardsData
class IcebergRecoveryTest extends LakeFixture {
  private void fail(String requests, Fate fate) {
    rest.onRequest(
        it -> (it.getMethod() + it.getRequestURI()).matches(requests) ? fate : Fate.SERVED);
  }

  @Test
  void keepsTheFilesOfEachCommitThatConflictsWithItself() {
    start("");
    commit(orders(3, "a"));
    fail("POST.*", Fate.SERVED_BUT_REPORTED_AS_CONFLICT);

    commit(delete(0));

    assertThat(lake.table("orders").currentSnapshot().operation())
        .as("the compaction")
        .isEqualTo("replace");
    assertThat(lake.values("orders")).containsExactly("1 a", "2 a");
    assertThat(lake.state().pending()).isNull();
  }

  @Test
  void keepsTheFilesOfACommitThatItCannotLookUp() {
    start("");
    commit(put(ORDERS, 1, "a"));
    rest.beforeCommitOf(
        "orders",
        () -> {
          fail(".*", Fate.FORBIDDEN);
          return Fate.SERVED_BUT_REPORTED_AS_CONFLICT;
        });
    assertThatThrownBy(() -> commit(put(ORDERS, 1, "b"))).hasMessageContaining("MR-ICEBERG-ACCESS");

    assertRecovers();
  }

  @ParameterizedTest
  @EnumSource(names = {"THROTTLED", "NO_ROUTE"})
  void neverBlamesATableForAnAnswerThatIsNotAboutIt(Fate fate) {
    start("");
    commit(put(ORDERS, 1, "a"));
    rest.beforeCommitOf(
        "orders",
        () -> {
          fail(".*/orders", fate);
          return fate;
        });
    assertKeepsRetrying();
    assertRecovers();
  }

  @Test
  void doesNotStopForAnUnknownErrorWithoutSnapshots() {
    snapshots = CopyState.NONE;
    start("");
    commit(put(ORDERS, 1, "a"));
    fail("POST.*/orders", Fate.FAILED);
    assertKeepsRetrying();
    assertRecovers();
  }

  private void assertKeepsRetrying() {
    assertThatThrownBy(() -> commit(put(ORDERS, 1, "b")))
        .hasMessageContaining("MR-ICEBERG-UNAVAILABLE");
    lake.advance(Escalation.PATIENCE);
    assertThatThrownBy(() -> start("")).hasMessageContaining("MR-ICEBERG-UNAVAILABLE");
  }

  private void assertRecovers() {
    rest.onRequest(it -> Fate.SERVED);
    start("");
    assertThat(sink.parts().suspended()).isEmpty();
    assertThat(lake.values("orders")).containsExactly("1 b");
  }

  @Test
  void suspendsAllTablesWhoseErrorsPersistAfterOneRestart() {
    start("");
    commit(put(ORDERS, 1, "a"), put(ITEMS, 1, "a"));
    fail("POST.*/(orders|items)", Fate.FAILED);
    assertThatThrownBy(() -> commit(put(ORDERS, 1, "b"), put(ITEMS, 1, "b")))
        .hasMessageContaining("MR-ICEBERG-UNAVAILABLE");

    lake.advance(Escalation.PATIENCE);
    start("");

    assertThat(sink.parts().suspended()).containsOnlyKeys(ORDERS, ITEMS);
    assertThat(lake.values("orders")).containsExactly("1 a");
  }

  @Test
  void looksForTheAnswerOfS3InsideAnIoError() {
    assertThat(diagnoseUpload(403)).isEqualTo(new Diagnosis.Unexplained(ORDERS));
    assertThat(diagnoseUpload(503)).isEqualTo(Diagnosis.PASSING);
  }

  private static Diagnosis diagnoseUpload(int status) {
    return IcebergFailures.diagnose(
        new UncheckedIOException(new IOException(S3Exception.builder().statusCode(status).build())),
        ORDERS);
  }

  @Test
  void failsADownloadThatEndsEarly() throws IOException {
    Path path = Files.write(folder.resolve("manifest"), new byte[100]);
    InputFile file =
        CheckedFileIO.around(new LocalFileIO(), () -> {}).newInputFile(path.toString());
    try (SeekableInputStream download = file.newStream()) {
      // The open stream keeps the shorter file.
      Files.delete(path);
      Files.write(path, new byte[200]);
      assertThatThrownBy(download::readAllBytes)
          .hasMessageContaining("ends after 100 of 200 bytes");
    }
  }

  @Test
  void endsTheWaitOfTheStoreWhenItClosesWhileConnecting() {
    CompletableFuture<Fate> released = new CompletableFuture<>();
    AtomicBoolean arrived = new AtomicBoolean();
    rest.onRequest(it -> {
      arrived.set(true);
      return released.join();
    });
    TestLake patient =
        new TestLake(
            folder,
            "warehouse: '%s', catalog: {type: rest, uri: '%s', rest.client.socket-timeout-ms: 0}"
                .formatted(folder, rest.uri()));
    IcebergCheckpointStore store = new IcebergCheckpointStore(patient.lake());
    try {
      CompletableFuture<?> read = CompletableFuture.runAsync(store::read);
      await().untilTrue(arrived);
      store.close();
      await().until(read::isDone);
      assertThatThrownBy(read::join).hasMessageContaining("was closed");
    } finally {
      released.complete(Fate.SERVED);
    }
  }

  @Test
  void waitsLongerAfterEachTimeout() {
    AnswerLimit first = AnswerLimit.of(rest.uri());
    first.reached();
    AnswerLimit.of(rest.uri()).reached();
    first.reached();
    assertThat(AnswerLimit.of(rest.uri()).duration()).hasMinutes(4);
  }
}
