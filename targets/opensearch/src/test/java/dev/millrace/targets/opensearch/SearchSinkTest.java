package dev.millrace.targets.opensearch;

import dev.millrace.lab.PlainValue;
import dev.millrace.lab.SearchServer.Product;
import dev.millrace.model.Namespace;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Repetition;
import dev.millrace.writer.StorageContractTest;
import dev.millrace.writer.TableTarget;
import java.util.Map;
import org.bson.BsonDocument;
import org.junit.jupiter.api.AutoClose;

@OnBothServers
@Repetition(except = "OPENSEARCH")
@GuardsData
class SearchSinkTest extends StorageContractTest {
  @AutoClose private final LiveSearch live;

  SearchSinkTest(Product product) {
    live = new LiveSearch(product);
  }

  @Override
  protected TableTarget target() {
    return live.target();
  }

  @Override
  protected BsonDocument asHeld(BsonDocument document) {
    return PlainValue.of(document);
  }

  @Override
  protected Map<String, BsonDocument> documents(Namespace collection) {
    return documents(target(), PIPELINE, collection, PlainValue::parse);
  }

  @Override
  protected void assertKeptBesideRenamed(BsonDocument kept, BsonDocument renamed) {
    assertHolds(ITEMS, kept, renamed);
  }
}
