package dev.millrace.engine.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResourceStackTest {
  private final List<String> closed = new ArrayList<>();
  private final ResourceStack resources = new ResourceStack();

  private AutoCloseable named(String name) {
    return () -> {
      closed.add(name);
      throw new IllegalStateException(name + " does not close well");
    };
  }

  @Test
  void closesEverythingInReverseOrderDespiteErrors() {
    resources.keep(named("store"));
    resources.keep(named("sink"));
    resources.keep(named("source"));
    resources.close();
    assertThat(closed).containsExactly("source", "sink", "store");
    resources.close();
    assertThat(closed).hasSize(3);
  }

  @Test
  void closesAResourceThatIsOpenedTooLate() {
    resources.close();
    assertThatThrownBy(() -> resources.keep(named("source")))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("after the pipeline was closed");
    assertThat(closed).containsExactly("source");
  }
}
