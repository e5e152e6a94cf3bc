package dev.millrace.engine.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.engine.CopyRequest;
import dev.millrace.model.CopyState;
import dev.millrace.model.Namespace;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.bson.BsonInt32;
import org.junit.jupiter.api.Test;

class DocumentRefreshesTest {
  @Test
  void closesWhileAnotherRequestArrives() {
    SnapshotContext context = CatalogFixture.startingFrom(CopyState.NONE, any -> true).context();
    DocumentRefreshes refreshes =
        new DocumentRefreshes(context, new ReadRequests(() -> {}, null), any -> true, answer -> {});
    CopyRequest.Renew request =
        new CopyRequest.Renew(new Namespace("shop", "users"), List.of(new BsonInt32(1)));
    CompletableFuture<Void> first = new CompletableFuture<>();
    CompletableFuture<Void> second = new CompletableFuture<>();
    refreshes.submit(request, first);
    // The callback runs in the middle of close(), as the delivering thread can.
    CompletableFuture<Void> arrival =
        first.whenComplete((result, error) -> refreshes.submit(request, second));

    refreshes.close();

    assertThat(arrival).isCompletedExceptionally();
    assertThat(second).isCompletedExceptionally();
  }
}
