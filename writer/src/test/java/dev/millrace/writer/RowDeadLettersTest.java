package dev.millrace.writer;

import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.testing.DeadLetterStoreCases;

class RowDeadLettersTest extends DeadLetterStoreCases {
  private final MemoryTarget target = new MemoryTarget();

  @Override
  protected Sink openSink(String pipeline) {
    return target.open(pipeline);
  }

  @Override
  protected DeadLetterStore openBox(String pipeline) {
    return target.parts().deadLetters().orElseThrow().open(pipeline);
  }

  @Override
  protected void rejectBad(Namespace collection) {
    target.strict.add(collection.collection());
  }

  @Override
  protected int newestFormat() {
    return 1;
  }

  @Override
  protected void storeFormat(int format) {
    target
        .stored
        .get("millrace_state")
        .replaceAll((key, row) ->
            new MemoryTarget.Stored(
                row.version(),
                row.json().replace("\"format\": 1", "\"format\": " + format),
                false));
  }

  @Override
  protected String code() {
    return "MR-TABLES-MISFIT";
  }

  @Override
  protected String reason() {
    return "constraint";
  }
}
