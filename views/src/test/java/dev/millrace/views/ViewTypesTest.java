package dev.millrace.views;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.table.DeclaredTypes;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ViewTypesTest {
  @Test
  void aTargetDoesNotWaitForASampleThatNeverComes() {
    CompletableFuture<ViewSnapshots> never = new CompletableFuture<>();
    try (ViewTypes types = new ViewTypes(DeclaredTypes.NONE, never::join)) {
      assertThat(types.sample(new Namespace("shop", "slow"))).isEmpty();
    } finally {
      never.cancel(false);
    }
  }
}
