package dev.millrace.targets.opensearch;

import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.lab.SearchServer.Product;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.testing.DeadLetterStoreCases;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.Repetition;
import org.junit.jupiter.api.AutoClose;

@OnBothServers
@Repetition(except = "OPENSEARCH")
@GuardsData
class SearchDeadLettersTest extends DeadLetterStoreCases {
  @AutoClose private final LiveSearch live;

  SearchDeadLettersTest(Product product) {
    live = new LiveSearch(product);
  }

  @Override
  protected Sink openSink(String pipeline) {
    return live.target().open(pipeline);
  }

  @Override
  protected DeadLetterStore openBox(String pipeline) {
    return live.target().parts().deadLetters().orElseThrow().open(pipeline);
  }

  @Override
  protected void rejectBad(Namespace collection) {
    live.call(
        "PUT ~" + collection.collection(),
        "{mappings: {properties: {value: {type: 'keyword', copy_to: 'checked'}, checked: {type: 'date', format: \"'good'\"}}}}");
  }

  @Override
  protected int newestFormat() {
    return 1;
  }

  @Override
  protected void storeFormat(int format) {
    live.call(
        "POST ~millrace_state/_update/" + live.ids("millrace_state").getFirst(),
        "{doc: {format: %d}}".formatted(format));
  }

  @Override
  protected String code() {
    return "MR-SEARCH-MISFIT";
  }

  @Override
  protected String reason() {
    return "in field checked";
  }
}
