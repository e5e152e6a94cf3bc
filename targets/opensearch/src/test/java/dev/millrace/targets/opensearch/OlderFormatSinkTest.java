package dev.millrace.targets.opensearch;

import dev.millrace.lab.SearchServer.Product;
import dev.millrace.testing.Repetition;
import dev.millrace.writer.TableTarget;
import java.util.Optional;

/** The contract for indexes that are not native. */
@OnBothServers
@Repetition
class OlderFormatSinkTest extends SearchSinkTest {
  OlderFormatSinkTest(Product product) {
    super(product);
  }

  @Override
  protected TableTarget target() {
    SearchTarget usual = (SearchTarget) super.target();
    return new SearchTarget(
        usual.cluster(), usual.names(), usual.ids(), usual.tables(), Optional.of(false));
  }
}
